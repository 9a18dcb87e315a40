// The type check runs these. Nothing connects, because the loops are never called.
import type { AepEvent } from '@aepkit/envelope';
import type { PayloadOf } from '@aepkit/taxonomy';
import { expectTypeOf, it } from 'vitest';

import type { connect as connectHttp } from '../src/http/index.js';
import type { SocketClient } from '../src/index.js';

type HttpClient = ReturnType<typeof connectHttp>;

it('a filter on one type gives its Events the type of that payload', () => {
  expectTypeOf(async (socket: SocketClient, http: HttpClient) => {
    for await (const event of socket.subscribe({ filter: { type: 'tool.failed', agent: 'a' } })) {
      expectTypeOf(event.data?.tool.name).toEqualTypeOf<string | undefined>();
      expectTypeOf(event.id).toEqualTypeOf<string>();
      await http.send(event);
    }
    for await (const event of http.subscribe({ filter: { type: 'run.failed' }, live: false })) {
      expectTypeOf(event.data?.reason).toEqualTypeOf<string | undefined>();
    }
  }).toBeFunction();
});

it('a list or a pattern gives a union that event.type narrows', () => {
  expectTypeOf(async (client: SocketClient) => {
    for await (const event of client.subscribe({ filter: { type: ['tool.*', 'run.failed'] } })) {
      if (event.type === 'tool.denied') {
        expectTypeOf(event.data?.by).toEqualTypeOf<PayloadOf<'tool.denied'>['by'] | undefined>();
      }
      // @ts-expect-error The filter excludes this type.
      if (event.type === 'run.started') break;
    }
  }).toBeFunction();
});

it("aepkit's messages are typed, unless the pattern also matches other vendor types", () => {
  expectTypeOf(async (client: SocketClient) => {
    for await (const event of client.subscribe({ filter: { type: 'x.aepkit.message.*' } })) {
      expectTypeOf(event.data?.text).toEqualTypeOf<string | undefined>();
      if (event.type === 'x.aepkit.message.replied') {
        expectTypeOf(event.data?.message_id).toEqualTypeOf<string | undefined>();
      }
    }
    for await (const event of client.subscribe({ filter: { type: 'x.aepkit.*' } })) {
      expectTypeOf(event).toEqualTypeOf<AepEvent>();
    }
  }).toBeFunction();
});

it('other filters leave the payload as it was', () => {
  expectTypeOf(async (client: SocketClient, type: string) => {
    for await (const event of client.subscribe({ filter: { type } })) {
      expectTypeOf(event.data).toEqualTypeOf<AepEvent['data']>();
    }
    for await (const event of client.subscribe({ filter: { type: 'x.acme.*' } })) {
      expectTypeOf(event.data).toEqualTypeOf<AepEvent['data']>();
    }
    for await (const event of client.subscribe({ filter: '{"type":"run.failed"}' })) {
      expectTypeOf(event).toEqualTypeOf<AepEvent>();
    }
  }).toBeFunction();
});

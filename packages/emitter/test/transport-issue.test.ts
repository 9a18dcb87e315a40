import { describe, expect, it, vi } from 'vitest';

import { httpTransport } from '../src/http.js';
import { type Transport, TransportError } from '../src/index.js';
import { toTransportIssue } from '../src/transport.js';
import { collect } from './support.js';

describe('the error of a flush', () => {
  it.each([
    [new Error('down'), 'failed', 'down'],
    [new TransportError('full', { retryable: true, code: 'spool-full' }), 'spool-full', 'full'],
    [
      new TransportError('no answer', {
        retryable: true,
        cause: Object.assign(new Error('x'), {
          code: 'network',
          cause: Object.assign(new Error('y'), { code: 'ECONNREFUSED' }),
        }),
      }),
      'network',
      'no answer (ECONNREFUSED)',
    ],
    [
      new Error('no answer', {
        cause: new TypeError('fetch failed', { cause: new Error('bad port') }),
      }),
      'failed',
      'no answer (fetch refuses this port, as browsers do. Run the server on another one)',
    ],
    ['text', 'failed', 'text'],
    [undefined, 'failed', 'the transport failed'],
    [new Error('a\u001b[31m\nb\u202e'), 'failed', 'a [31m b '],
    [new Error('x'.repeat(1000)), 'failed', 'x'.repeat(300)],
    [
      new Proxy(new Error('x'), {
        get: () => {
          throw new Error('trap');
        },
      }),
      'failed',
      'the transport failed',
    ],
  ])('the error of a flush can be printed, whatever the error is (%#)', (error, code, detail) => {
    expect(toTransportIssue(error)).toEqual({ code, detail });
  });

  it('toTransportIssue ends if causes form a loop', () => {
    const error = new Error('round');
    error.cause = error;
    expect(toTransportIssue(error)).toEqual({ code: 'failed', detail: 'round' });
  });

  it.each([
    [401, 'unauthorized'],
    [403, 'forbidden'],
    [404, 'not-found'],
    [503, 'unavailable'],
  ])(
    'the error of a flush names what is wrong with the address or the token: %d',
    async (status, code) => {
      let fine = false;
      const transport = httpTransport({
        url: 'http://127.0.0.1:1/wrong',
        token: 'secret-token-of-some-length',
        fetch: () => Promise.resolve(new Response('', { status: fine ? 202 : status })),
      });
      const onError = vi.fn();
      const { emitter } = collect({ transport, onError, minBackoffMs: 1, maxBackoffMs: 1 });
      const session = await emitter.session();
      session.emit('progress.status');
      await expect.poll(() => onError).toHaveBeenCalled();
      const outcome = await emitter.flush({ timeoutMs: 0 });
      expect(outcome).toMatchObject({
        done: false,
        left: 1,
        issue: {
          code,
          detail: expect.stringContaining(
            `the endpoint responded with ${String(status)}`,
          ) as string,
        },
      });
      expect(JSON.stringify(outcome)).not.toContain('secret');
      fine = true;
      expect(await emitter.flush()).not.toHaveProperty('issue');
    },
  );

  it('flush reports the error that has lost an Event', async () => {
    const transport: Transport = {
      send: () => Promise.reject(new TransportError('not this one', { retryable: false })),
    };
    const { emitter } = collect({ transport });
    (await emitter.session()).emit('progress.status');
    expect(await emitter.close()).toMatchObject({
      done: true,
      lost: 1,
      issue: { code: 'failed', detail: 'not this one' },
    });
  });

  it('flush reports a timeout if there was no other error', async () => {
    const transport: Transport = {
      send: (_batch, { signal }) =>
        new Promise((_resolve, reject) => {
          signal.addEventListener('abort', () => {
            reject(new Error('given up'));
          });
        }),
    };
    const { emitter } = collect({ transport });
    (await emitter.session()).emit('progress.status');
    expect(await emitter.close({ timeoutMs: 5 })).toMatchObject({
      done: false,
      lost: 1,
      issue: { code: 'timeout', detail: 'not everything was delivered in time' },
    });
  });
});

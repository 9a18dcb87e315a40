import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';

import { startPlugins } from '@aepkit/endpoint/testing';
import type { AepEvent } from '@aepkit/envelope';
import { historyStore } from '@aepkit/history/storage';
import { createClient } from '@aepkit/model/api/client';
import type { Logger } from '@aepkit/plugin';
import { buildWire } from '@aepkit/testkit';

import { apiPlugin, historyApiPlugin, retentionPlugin } from '../../src/core/index.js';
import { decodeTraces, type Span } from '../../src/otlp/index.js';
import { otlpExportPlugin } from '../../src/otlp-export/index.js';

export type Settings = Readonly<Record<string, unknown>>;

/** Starts the plugin on a real history. */
export async function startExport(settings: Settings, logger?: Logger) {
  const plugins = [apiPlugin, historyApiPlugin, retentionPlugin, otlpExportPlugin];
  const endpoint = await startPlugins(plugins, { settings, logger, store: historyStore });
  const { authorization = '' } = await endpoint.authorize('owner');
  const monitor = { url: endpoint.url, token: authorization.slice('Bearer '.length) };
  return {
    ...endpoint,
    api: createClient(monitor),
    doctor: () => Array.fromAsync(otlpExportPlugin.doctor!({} as never, { monitor })),
  };
}

/** A request that a receiver has got. */
interface Received {
  readonly request: IncomingMessage;
  readonly body: Buffer;
  readonly spans: readonly Span[];
}

/** Starts a receiver that notes each request. Replace `respond` to let it misbehave. */
export async function startReceiver() {
  const server = createServer((request, response) => {
    void buffer(request).then((body) => {
      const spans = request.url === '/v1/traces' ? decodeTraces(body, 'protobuf').spans : [];
      receiver.received.push({ request, body, spans });
      receiver.respond(response, spans);
      if (response.writableEnded && response.statusCode === 200) receiver.accepted.push(...spans);
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const receiver = {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    received: [] as Received[],
    accepted: [] as Span[],
    respond: (response: ServerResponse, _spans: readonly Span[]): unknown => response.end(),
    [Symbol.dispose]() {
      server.close();
      server.closeAllConnections();
    },
  };
  return receiver;
}

/** Returns the Events of a turn that happens now. It gives three spans. */
export function buildTurn(session: string, { tool = 'Bash', text = 'some text' } = {}): AepEvent[] {
  const call = { name: tool, call_id: 'c1' };
  const events = [
    ['run.started', 'redacted', { trigger: 'user', prompt: text }],
    ['tool.requested', 'redacted', { tool: call, args_redacted: { command: text } }],
    ['tool.failed', 'redacted', { tool: call, error: { message: text } }],
    ['x.a1.run.usage', 'metadata', { models: [{ model: 'gpt-5', input: 100, output: 7 }] }],
    ['run.finished', 'redacted', { summary: text }],
  ] as const;
  const time = new Date().toISOString();
  return events.map(
    ([type, capture, data], seq) =>
      buildWire({ id: `${session}-${seq}`, session, run: 'r1', time, type, capture, data, seq })
        .event,
  );
}

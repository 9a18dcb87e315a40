import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';

import { buildWire } from '@aepkit/testkit';
import { describe, expect, it, vi } from 'vitest';
import { WebSocket } from 'ws';

const readme = readFileSync(new URL('../README.md', import.meta.url), 'utf8');

describe('the README', () => {
  it('README shows a server that works', async () => {
    const program = readFileSync(new URL('./example-server.ts', import.meta.url), 'utf8').replace(
      '../src/index.js',
      '@aepkit/binding-ws',
    );
    expect(readme).toContain(`\`\`\`ts\n${program}\`\`\``);
    vi.stubEnv('PORT', '0');
    const { hub, binding, server: http } = await import('./example-server.js');
    vi.unstubAllEnvs();
    if (!http.listening) await once(http, 'listening');
    const ws = new WebSocket(
      `ws://127.0.0.1:${String((http.address() as AddressInfo).port)}/socket`,
    );
    await once(ws, 'open');
    const wire = buildWire();
    for (const text of [
      '{"type":"hello","versions":["0.1"],"role":"both","identity":{"agent":"a1"}}',
      '{"type":"subscribe","id":"s"}',
      wire.json,
    ]) {
      ws.send(text);
    }
    const texts: string[] = [];
    ws.on('message', (data: Buffer) => texts.push(data.toString()));
    const closed = once(ws, 'close');
    while (!texts.includes(wire.json)) await once(ws, 'message');
    await hub.close();
    await binding.close();
    http.close();
    await closed;
    expect(JSON.parse(texts.at(-1) ?? '')).toMatchObject({ type: 'closing', reason: 'shutdown' });
  });
});

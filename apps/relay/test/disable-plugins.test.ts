import { buildWire } from '@aepkit/testkit';
import { expect, it, onTestFinished } from 'vitest';

import { startRelay } from '../src/index.js';
import { RELAY } from '../src/relay.js';
import { post, stream } from './support.js';

const BARE = { port: 0, 'disable-plugins': RELAY.optional };

it('with redact disabled, a reader of redacted Events gets no text at all', async () => {
  const relay = await startRelay({ ...BARE, 'local-read': 'full' });
  onTestFinished(() => relay.close());
  const reader = await stream(relay.url, { capture: 'redacted' });
  const data = { tool: { name: 'shell', call_id: 'c1' }, args: { command: 'deploy' } };
  await post(relay.url, [buildWire({ type: 'tool.requested', capture: 'full', data })]);

  const [line] = await reader.until((lines) => lines.length > 0);
  await reader.close();
  expect(line).toContain('shell');
  expect(line).not.toContain('deploy');
});

it.each([
  { 'redact-at': 'ingest' as const },
  { 'identity-required': ['deploy-bot'] },
  { upstream: ['http://127.0.0.1:8787'] },
])('a relay does not start with %j if that plugin is disabled', async (settings) => {
  await expect(startRelay({ ...BARE, ...settings })).rejects.toThrow('must be unset');
});

import '@aepkit/testkit/home-guard';

import { InMemoryTransport } from '@modelcontextprotocol/server';
import { expect, it, onTestFinished } from 'vitest';

import { createHistoryServer } from '../../src/mcp/index.js';

it.for([
  ['is running', true, () => Promise.resolve({ import: { state: 'running', remainingMs: null } })],
  ['is done', false, () => Promise.resolve({ import: { state: 'done' } })],
  ["can't be asked about", false, () => Promise.reject(new Error('forbidden'))],
] as const)('if an import %s, a result is marked incomplete: %s', async ([, isMarked, respond]) => {
  const call = (route: string) =>
    route === 'GET /api/import' ? respond() : Promise.resolve({ sessions: [] });
  const server = createHistoryServer({ client: { call } as never, folder: '/shop', version: '1' });
  onTestFinished(() => server.close());
  const [agent, ours] = InMemoryTransport.createLinkedPair();
  await server.connect(ours);

  const response = new Promise((resolve) => (agent.onmessage = resolve));
  const params = { name: 'list_sessions', arguments: {} };
  await agent.send({ jsonrpc: '2.0', id: 1, method: 'tools/call', params });
  const text = JSON.stringify(await response);
  expect(text).toContain(String.raw`\"sessions\":[]`);
  expect(text.includes('totals are still incomplete')).toBe(isMarked);
});

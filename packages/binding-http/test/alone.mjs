// Runs in a project that has only this package installed: see tools/packaging/README.md.
import { once } from 'node:events';

import { createHub } from '@aepkit/hub';

const event = (seq) => ({
  aep: '0.1',
  id: `e${seq}`,
  type: 'tool.requested',
  time: '2026-01-01T00:00:00Z',
  source: 'aep://h/agent/a',
  agent: 'a',
  session: 's',
  seq,
});

export const expected = { accepted: 1 };

export async function run({ programs: [{ listen }] }) {
  const hub = createHub();
  const server = listen(hub, 0);
  await once(server, 'listening');
  const response = await fetch(`http://127.0.0.1:${server.address().port}/events`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', 'aep-version': '0.1' },
    body: JSON.stringify(event(0)),
  });
  const receipt = await response.json();
  server.closeAllConnections();
  server.close();
  await hub.close();
  return receipt;
}

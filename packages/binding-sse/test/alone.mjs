// Runs in a project that has only this package installed: see tools/packaging/README.md.
import { once } from 'node:events';

process.env.PORT = '0';

const json =
  '{"aep":"0.1","id":"e0","type":"tool.requested","time":"2026-01-01T00:00:00Z","source":"aep://h/agent/a","agent":"a","session":"s","seq":0}';

export const expected = [`data: ${json}`];

export async function run({ programs: [{ hub, server }] }) {
  if (!server.listening) await once(server, 'listening');
  const principal = { name: 'test', scopes: new Set(['emit']), authenticated: false };
  await hub.ingest([{ json, event: JSON.parse(json) }], { principal, via: 'post' });
  const response = await fetch(`http://127.0.0.1:${server.address().port}/stream?from=all&live=0`);
  const lines = (await response.text()).split('\n');
  await hub.close();
  server.closeAllConnections();
  server.close();
  return lines.filter((line) => line.startsWith('data:'));
}

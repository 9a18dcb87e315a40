// Runs in a project that has only this package installed: see tools/packaging/README.md.
import { once } from 'node:events';

const line = (seq) =>
  `{"aep":"0.1","id":"e${seq}","type":"tool.requested","time":"2026-01-01T00:00:00Z","source":"aep://h/agent/a","agent":"a","session":"s","seq":${seq}}`;

export const expected = ['e0', 'e1'];

export async function run({ programs: [{ server, queue }, { report }] }) {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const events = [0, 1].map((seq) => JSON.parse(line(seq)));
  await report(`ws://127.0.0.1:${server.address().port}`, events);
  server.close();
  return queue.map(({ event }) => event.id);
}

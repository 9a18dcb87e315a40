// Runs in a project that has only this package installed: see tools/packaging/README.md.
import { parseEvent } from '@aepkit/envelope';

const event = (seq) =>
  parseEvent(
    `{"aep":"0.1","id":"e${seq}","type":"tool.requested","time":"2026-01-01T00:00:00Z","source":"aep://h/agent/a","agent":"a","session":"s","seq":${seq}}`,
  );

export const expected = ['live', 'e0', 'e1', 'all', 'e2'];

export function run({ programs: [{ requests, connected, receive }] }) {
  const seen = [];
  const handle = ({ event: { id } }) => void seen.push(id);
  const ask = (resuming) => {
    const [best] = requests(resuming);
    connected(best);
    seen.push(best.resume);
  };
  ask(false);
  for (const seq of [0, 1]) receive(event(seq), handle);
  ask(true);
  for (const seq of [0, 1, 2, 1]) receive(event(seq), handle);
  return seen;
}

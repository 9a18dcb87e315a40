// Runs where the package is installed alone: see tools/packaging/README.md.
import { existsSync } from 'node:fs';

import { openHistory } from '@aepkit/history';

const line = (seq) =>
  `{"aep":"0.1","id":"e${seq}","type":"tool.requested","time":"2026-01-01T00:00:00Z","source":"aep://h/agent/a","agent":"a","session":"s","seq":${seq}}`;

export const expected = [[line(1)], [line(0), line(1)], true];

async function storeEvent(json, session) {
  const history = await openHistory({ path: 'data/history.db' });
  await history.append([{ json, event: JSON.parse(json) }]);
  const events = await Array.fromAsync(history.events({ session }), (event) => event.json);
  await history.close();
  return events;
}

export const run = async () => [
  await storeEvent(line(1), 's'),
  await storeEvent(line(0), 's'),
  existsSync('data/history.db'),
];

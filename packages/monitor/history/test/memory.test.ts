import { buildWire } from '@aepkit/testkit';
import { expect, it, vi } from 'vitest';

import { openMemoryHistory } from '../src/memory.js';

it('a history in memory searches, marks and deletes sessions, and reports each change', async () => {
  const history = openMemoryHistory();
  const onChange = vi.fn();
  history.onChange(onChange);
  const data = { prompt: 'Feed the zebra' };
  await history.append([buildWire({ type: 'run.started', session: 's', run: 'r', seq: 0, data })]);
  expect((await history.search({ text: 'zebra' })).hits).toHaveLength(1);

  const sessionId = (await history.sessions())[0]!.sessionId;
  await history.mark(sessionId, { pinned: true });
  expect(await history.sessions()).toMatchObject([{ marks: { pinned: true } }]);

  expect(await history.delete([sessionId])).toEqual({ sessions: 1, events: 1 });
  expect((await history.search({ text: 'zebra' })).hits).toEqual([]);
  expect(onChange).toHaveBeenCalledTimes(3);
});

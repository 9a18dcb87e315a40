import { DatabaseSync } from 'node:sqlite';

import { historyFile } from '@aepkit/history/storage/data-folder';
import { buildWire, tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { listRoute } from '../../../../src/core/history/sessions/list-route.js';
import { askData } from '../../../../src/core/index.js';
import { ndjson, post, startHistory } from '../../../core/support.js';

it('the API shows each acknowledged Event, and so does a data folder in which nothing was derived yet', async () => {
  await using dir = await tempDir();
  const monitor = await startHistory({ data: dir.path });
  const get = async (path: string): Promise<unknown> =>
    (await fetch(`${monitor.url}/api/sessions/1/${path}`)).json();
  const tool = { name: 'Bash', call_id: 'c' };
  const steps = [
    ['run.started', { prompt: 'Paint it' }, []],
    ['tool.requested', { tool }, ['running']],
    ['tool.completed', { tool, status: 'unknown' }, ['completed']],
    ['tool.completed', { tool: { name: 'Read' } }, ['completed', 'completed']],
    ['x.codex.tool.status', { tool, status: 'error' }, ['failed', 'completed']],
  ] as const;
  // In a session that has long been silent, no call is shown as running.
  const time = new Date().toISOString();
  for (const [seq, [type, data, outcomes]] of steps.entries()) {
    await post(
      monitor.url,
      ndjson([buildWire({ seq, type, time, data, run: 'r', capture: 'redacted' })]),
    );
    expect(await get('calls')).toMatchObject({ rows: outcomes.map((outcome) => ({ outcome })) });
  }
  expect([await get('turns?turn=1'), await get('turns?turn=0')]).toMatchObject([
    { rows: [{ calls: 2 }] },
    { rows: [] },
  ]);
  await monitor.close();

  const db = new DatabaseSync(historyFile(dir.path));
  db.exec(
    "DELETE FROM activities; DELETE FROM turns; DELETE FROM calls; INSERT INTO texts (texts) VALUES ('delete-all'); UPDATE state SET activities = 0, texts = 0",
  );
  db.close();
  expect(await (await askData(dir.path, '/api/sessions')).json()).toMatchObject({
    sessions: [{ calls: 2, failedCalls: 1 }],
  });
  // This is how an upgrade leaves a session from long ago.
  const upgraded = new DatabaseSync(historyFile(dir.path));
  upgraded.exec('DELETE FROM activities; INSERT INTO outdated VALUES (1, 0)');
  upgraded.close();
  expect(await (await askData(dir.path, '/api/sessions')).json()).toMatchObject({
    sessions: [{ calls: 2 }],
  });
  expect(await (await askData(dir.path, '/api/search?text=paint')).json()).toMatchObject({
    results: [{ hits: [{ place: 'prompt' }] }],
  });
});

it('the conversation shows a background command that fails after later calls', async () => {
  await using monitor = await startHistory();
  const tool = { name: 'Bash', call_id: 'c' };
  const steps = [
    ['run.started', {}, 0],
    ['tool.requested', { tool, args: { command: 'make' } }, 0],
    ['tool.completed', { tool, result: { stdout: '', backgroundTaskId: 'b1' } }, 0],
    ['tool.completed', { tool: { name: 'Read' } }, 0],
    ['x.a.tool.exited', { task: 'b1', exit_code: 1 }, 1],
  ] as const;
  for (const [seq, [type, data, failed]] of steps.entries()) {
    await post(monitor.url, ndjson([buildWire({ seq, type, data, run: 'r', capture: 'full' })]));
    const response = await fetch(`${monitor.url}/api/sessions/1/conversation`);
    expect((await response.text()).split('"outcome":"failed"')).toHaveLength(failed + 1);
  }
});

it('the list says how many sessions an upgrade has yet to add', async () => {
  let listed: readonly object[] = [];
  const history = {
    revision: () => 0,
    sessions: () => [],
    senders: () => [{ sessions: 2 }],
    catalog: { entries: () => listed, costs: () => new Map() },
  };
  const handlers: ((input: object, caller: object) => Promise<object>)[] = [];
  listRoute(
    (_contract, handler) => handlers.push(handler as never),
    history as never,
    undefined as never,
  );
  const list = () => handlers[0]!({ sort: 'latest', limit: 1 }, {});
  expect(await list()).toMatchObject({ rebuilding: 2 });
  listed = [{ session: 'a' }, { session: 'b' }];
  expect(await list()).toMatchObject({ rebuilding: undefined });
});

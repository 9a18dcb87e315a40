import { execFile, spawnSync } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { promisify } from 'node:util';

import { buildWire, tempDir } from '@aepkit/testkit';
import { skipUnless } from '@aepkit/testkit/system';
import { expect, it } from 'vitest';

import { post, start } from '../support.js';

const QUERIES = new URL('../../../../docs/examples/on-call/failures.sql', import.meta.url);

it("the on-call page's DuckDB queries count each Event once, and no heartbeat", async () => {
  const hasDuckDb = spawnSync('duckdb', ['-version']).status === 0;
  skipUnless(hasDuckDb, 'needs DuckDB. Install it with: pip install duckdb-cli');
  await using dir = await tempDir();
  const { url } = await start({ data: dir.path });
  const time = new Date(Date.now() - 3_600_000).toISOString();
  const data = { tool: { name: 'deploy', call_id: 'c1' }, error: { message: 'timeout' } };
  const failure = buildWire({ type: 'tool.failed', session: 'cust-7/a', seq: 0, time, data });
  await post(url, [
    failure,
    buildWire({ type: 'session.ended', session: 'cust-8/a', seq: 0, time }),
    buildWire({ type: 'agent.heartbeat', session: undefined, seq: undefined, time }),
  ]);
  // A crash can leave a line that's then resent, and a torn one.
  await writeFile(dir.file('events', 'crashed.jsonl'), `${failure.json}\n{"aep":"0.`);

  const sql = await readFile(QUERIES, 'utf8');
  const args = ['-csv', '-noheader', '-c', `${sql} SELECT count(*) FROM events`];
  const { stdout } = await promisify(execFile)('duckdb', args, { cwd: dir.path });
  expect(stdout.trim().split(/\r?\n/)).toEqual([
    'deploy,timeout,1',
    expect.stringMatching(/^\d{4}-.*,1$/),
    'cust-7,1',
    expect.stringMatching(/^cust-7\/a,tool.failed,/),
    '2',
  ]);
});

// Calls that hook commands have left on disk while no monitor ran.
import { cp, mkdir, writeFile } from 'node:fs/promises';

import { adapter as claudeCode } from '@aepkit/adapters/claude-code';
import { openSpool } from '@aepkit/spool';
import { hasLines } from '@aepkit/spool/internal';
import { reservePort, tempDir, watchLogger } from '@aepkit/testkit';
import { expect, it, onTestFinished } from 'vitest';

import { readCalls, startLive } from '../../../live/support.js';

const reader = claudeCode.create({ host: 'shim' });
/** The Events of a call take the ids that follow its key, so keys must be far apart. */
const keyOf = (index: number): string => `01JAAA0000000${String(index + 1).padStart(11, '0')}00`;
const records = readCalls('claude-code').map(({ payload }, index) =>
  reader.read(payload, { idempotencyKey: keyOf(index) }),
);
const toLines = (list: typeof records) => list.map((each) => ({ text: JSON.stringify(each) }));

/** Prepares the folders of a monitor, and the spool of the hooks that know its port. */
async function prepare() {
  const dir = await tempDir();
  onTestFinished(() => dir.remove());
  const port = await reservePort();
  return {
    port,
    settings: { port, data: dir.file('data'), spool: dir.file('spool') },
    spoolOf: (of = port) => dir.file('spool', 'hooks', `local-${of}`),
    ownSpool: dir.file('data', 'hook', 'spool'),
  };
}

it('a monitor that starts stores the waiting calls in order, each once', async () => {
  const { settings, spoolOf } = await prepare();
  const spool = await openSpool({ path: spoolOf() });
  // If the response is late, the hook command also writes its call to the spool.
  await spool.append(toLines(records.flatMap((record) => [record, record])));
  await using live = await startLive(settings);
  await expect.poll(() => hasLines(spoolOf())).toBe(false);

  const adapter = claudeCode.create({ host: 'elsewhere' });
  const expected = records.flatMap((record) => adapter.place(record));
  const stored = await live.stored();
  expect(stored).toMatchObject(
    expected.map(({ event: { session, seq, type } }) => ({ session, seq, type })),
  );
  expect(stored[0]?.id).toBe(records[0]?.key);
});

it('a monitor accepts the calls in a spool that an earlier release wrote', async () => {
  const { settings, spoolOf } = await prepare();
  await cp(new URL('../../../live/hooks/earlier-spool', import.meta.url), spoolOf(), {
    recursive: true,
  });
  await using live = await startLive(settings);
  await expect.poll(() => hasLines(spoolOf())).toBe(false);

  const stored = await live.stored();
  expect(stored.map(({ seq, type, capture }) => [seq, type, capture])).toEqual([
    [0, 'session.started', 'redacted'],
    [1, 'run.started', 'metadata'],
    [2, 'tool.requested', 'metadata'],
    [3, 'tool.completed', 'metadata'],
    [4, 'x.claude-code.session.message_display', 'metadata'],
    [5, 'run.finished', 'metadata'],
    [6, 'session.ended', 'metadata'],
  ]);
  expect(stored[3]).toMatchObject({
    cause: stored[2]?.id,
    data: {
      tool: { name: 'Bash', call_id: 'toolu_mock0001' },
      duration_ms: 23,
      result_digest: '7e85917546d61ad391594855d31d42f0',
    },
  });
});

it.for(['json', 'x-ndjson'])('a new call in %s is stored after those that wait', async (type) => {
  const { settings, ownSpool } = await prepare();
  await using live = await startLive(settings);
  await (await openSpool({ path: ownSpool })).append(toLines(records.slice(0, 5)));

  const end = records.find(({ hook }) => hook === 'SessionEnd');
  const body = type === 'json' ? { session_id: end?.session, hook_event_name: 'SessionEnd' } : end;
  const headers = { 'content-type': `application/${type}`, 'idempotency-key': end?.key ?? '' };
  const { status } = await live.post('claude-code', body, { headers });
  const types = (await live.stored()).map((event) => event.type);
  expect([status, types[0], types.at(-1)]).toEqual([202, 'session.started', 'session.ended']);
});

it('a monitor reports for each agent how many of its calls wait', async () => {
  const { settings, ownSpool } = await prepare();
  const spool = await openSpool({ path: ownSpool });
  for (const agent of ['codex', 'pi', 'codex']) await spool.append([{ text: '{}' }], agent);
  // The monitor cannot take the calls during this delivery.
  await spool.drain(async () => {
    await using live = await startLive(settings);
    const { body } = await live.call<{ agents: { agent: string; hooks: { waiting: number } }[] }>(
      'GET /api/agents',
    );
    const waiting = body.agents.map(({ agent, hooks }) => [agent, hooks.waiting]);
    expect(Object.fromEntries(waiting)).toMatchObject({ 'claude-code': 0, codex: 2, pi: 1 });
  });
});

it('a monitor runs although its spool is unusable, and leaves other spools alone', async () => {
  const { port, settings, spoolOf } = await prepare();
  await mkdir(spoolOf(), { recursive: true });
  for (const name of ['0000000000001-aaaaaaaaaaaa-k-1-2.lines', 'x']) {
    await writeFile(`${spoolOf()}/${name}`, 'not a spool');
  }
  const other = await openSpool({ path: spoolOf(port - 1) });
  await other.append(toLines(records.slice(0, 1)));

  const { logger, until } = watchLogger();
  await using live = await startLive(settings, { logger });
  await until(/cannot drain the spool/);
  expect((await live.call('GET /healthz')).status).toBe(200);
  expect((await other.stats()).lines).toBe(1);
});

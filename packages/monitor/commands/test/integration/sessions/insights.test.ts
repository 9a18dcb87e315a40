import { tempDir } from '@aepkit/testkit';
import { afterAll, expect, it } from 'vitest';

import { aepIn, postEvents, startMonitor } from '../../support.js';

const home = await tempDir();
const aep = aepIn(home.path);
const monitor = await startMonitor(aep);
afterAll(async () => {
  await monitor.close();
  await home.remove();
});

const tool = { name: 'Bash' };
const failure = {
  tool,
  args_redacted: { command: 'cd web && npm run e2e' },
  duration_ms: 90_000,
  error: { message: `Exit code 1\nError: \u202edatabase is down ${'again and '.repeat(20)}` },
};

async function addSession(session: string, daysAgo: number, call: object) {
  const time = new Date(Date.now() - daysAgo * 86_400_000 - 1000).toISOString();
  const events = [
    { type: 'session.started', data: { cwd: `~/${session.replace(/\d$/, '')}` } },
    { type: 'run.started', data: { prompt: `Task of ${session}` } },
    { type: 'tool.failed', data: call },
  ];
  await postEvents(
    monitor,
    events.map((event) => ({ ...event, session, time })),
  );
}
for (const session of ['shop1', 'shop2', 'shop3']) await addSession(session, 0, failure);
await addSession('shop4', 40, failure);
await addSession('blog', 70, { tool });

const run = async (line: string, env = {}) => (await aep.run(line.split(' '), { env })).stdout;

it('insights name each cause, and end with a command that lists its sessions', async () => {
  const text = await run('insights --project shop');
  expect(text).toContain('One error accounts for 3 of 3 failed tool calls.');
  expect(text).toMatch(/npm run e2e +Error: \\u202edatabase is down .* shop +3 +3/);
  expect(text).not.toMatch(/\bu[0-9a-f]{7}\b/);

  const listed = await run(/aep (sessions --finding .*--project shop)/.exec(text)?.[1] ?? '');
  expect(listed.match(/shop\d/g)?.sort()).toEqual(['shop1', 'shop2', 'shop3']);
});

it('insights lead from a failure to its calls, and from there to the turn', async () => {
  const calls = await run(/aep (insights --finding .*)/.exec(await run('insights'))?.[1] ?? '');
  expect(calls.match(/Task of shop\d +cd web && npm run e2e/g)).toHaveLength(3);
  expect(await run(/aep (show .*)/.exec(calls)?.[1] ?? '')).toContain('database is down');

  const { code, stderr } = await aep.run(['insights', '--finding', 'f0000000']);
  expect([code, stderr]).toEqual([1, expect.stringContaining('no recurring failure has this id')]);
});

it('sessions refuses a finding that is no id, and says where to get one', async () => {
  const { code, stderr } = await aep.run(['sessions', '--finding', 'npm']);
  expect([code, stderr]).toEqual([2, expect.stringContaining('aep insights prints')]);
});

it('insights keep their tables within a narrow terminal', async () => {
  const rows = (await run('insights', { COLUMNS: '60' })).match(/^ {2}.*/gm) ?? [];
  expect(Math.max(...rows.map(({ length }) => length))).toBeLessThanOrEqual(60);
  expect(rows.join('\n')).toMatch(/npm run e2e +Error/);
});

it('insights say what missing text leaves out', async () => {
  const text = await run('insights --since all');
  expect(text).toContain('Recurring failures leave out 1 session');
});

it('insights say so if no session fits', async () => {
  expect(await run('insights --project blog --since 2d')).toMatch(/^No recurring failures/);
});

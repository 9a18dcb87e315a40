// `aep tail --name`, `aep consumers` and `aep erase`, against the user's own collector.
import { buildWire, tempDir } from '@aepkit/testkit';
import { afterAll, expect, it, onTestFinished } from 'vitest';

import { aepIn } from './support.js';

const home = await tempDir();
const aep = aepIn(home.path);
const collector = aep.start(['collector', '--port', '0', '--synchronous', 'normal']);
await collector.output(/ready at/);
afterAll(async () => {
  await collector.stop();
  await home.remove();
});

async function emit(...sessions: string[]): Promise<void> {
  const lines = sessions.map(
    (session) =>
      buildWire({ session, capture: 'full', data: { phase: `text of ${session}` } }).json,
  );
  expect(await aep.call(['emit', '-'], { input: `${lines.join('\n')}\n` })).toMatchObject({
    code: 0,
  });
}

async function tail(...flags: string[]): Promise<string[]> {
  const { stdout, stderr } = await aep.call(['tail', '--no-follow', '--json', ...flags]);
  expect(stderr).toBe('');
  return stdout.match(/(?<=text of )[^"]+/g) ?? [];
}

it('a name continues after --count, is listed with its filter, and can be deleted', async () => {
  await emit('jobs/a', 'jobs/b', 'jobs/c');
  const flags = ['--name', 'mail/0', '--session', 'jobs/'];
  expect(await tail(...flags, '--count', '1')).toEqual(['jobs/a']);
  expect(await tail(...flags)).toEqual(['jobs/b', 'jobs/c']);

  expect((await aep.call(['consumers'])).stdout).toMatch(
    /^NAME +LAG +STATE +LAST SEEN +TOKEN +READS\nmail\/0 +\d+ s +free +[\d: -]+ +owner +all Events under jobs\/\n$/,
  );
  const { stdout } = await aep.call(['consumers', '--json']);
  expect(JSON.parse(stdout)).toMatchObject({ name: 'mail/0', hasGap: false });
  expect(await aep.call(['tail', '--name', 'mail/0'])).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/aep consumers delete mail\/0\n$/),
  });

  expect(await aep.call(['consumers', 'delete', 'mail/0'])).toMatchObject({ code: 0 });
  expect(await aep.call(['consumers', 'delete', 'mail/0'])).toMatchObject({ code: 1 });
  expect((await aep.call(['consumers'])).stderr).toContain('there are no named consumers');
});

it('a closed pipe frees the name, and leaves its place', async () => {
  await emit('piped/a', 'piped/b');
  const flags = ['--name', 'piped', '--session', 'piped/'];
  const program = aep.start(['tail', '--no-follow', ...flags]);
  program.child.stdout?.destroy();
  const { code, stderr } = await program.exit;
  expect([code, stderr.replace(/^waiting for .*\n/, '')]).toEqual([141, '']);
  expect(await tail(...flags)).toEqual(['piped/a', 'piped/b']);
  await aep.call(['consumers', 'delete', 'piped']);
});

it('a name starts at a time, and a reset asks before it skips Events', async () => {
  const flags = ['--name', 'moved', '--session', 'moved/'];
  const reset = (...args: string[]) =>
    aep.call(['consumers', 'reset', 'moved', '--since', ...args]);
  await emit('moved/a');
  expect(await tail(...flags, '--live')).toEqual([]);
  await emit('moved/b');
  // The Events' own time is long ago, and an existing name ignores the flag.
  expect(await tail(...flags, '--since', '0s')).toEqual(['moved/b']);
  expect(await reset('now')).toMatchObject({ code: 0 });
  expect(await reset('1h')).toMatchObject({ code: 0 });
  expect(await reset('now')).toMatchObject({
    code: 2,
    stderr: expect.stringMatching(/skips Events that moved has yet to handle.*--yes/s),
  });
  expect(await tail(...flags)).toEqual(['moved/a', 'moved/b']);
  await reset('start');
  expect(await reset('now', '--yes')).toMatchObject({ code: 0 });
  expect(await tail(...flags)).toEqual([]);
  await aep.call(['consumers', 'delete', 'moved']);
});

it.each([
  '--state s.json',
  '--until 1h',
  '--delivery replayable',
  'a.jsonl',
  '--session a/ --session b',
])('--name is refused with %s', async (flags) => {
  const result = await aep.call(['tail', '--name', 'w', ...flags.split(' ')]);
  expect(result).toMatchObject({ code: 2, stderr: expect.stringContaining('--name') });
});

it("a token can't be limited to a prefix, and says so", async () => {
  const args = ['access', 'create-token', 'c7', '--scope', 'observe', '--session', 'cust-7/'];
  expect(await aep.call(args)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('full ids'),
  });
});

it('erase says how much it will erase, and needs a yes', async () => {
  await emit('cust-7', 'cust-7/a', 'cust-70/a');
  const read = () => tail('--session', 'cust-7/', '--session', 'cust-70/');
  const answer = (input: string) => aep.call(['erase', 'cust-7'], { input, terminal: true });

  expect(await aep.call(['erase', 'cust-7'])).toMatchObject({ code: 2 });
  for (const input of ['', '\n', 'no\n']) expect(await answer(input)).toMatchObject({ code: 1 });
  expect(await read()).toHaveLength(3);

  expect(await answer('y\n')).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('2 Events in 2 sessions'),
    stdout: 'Erased the data of 2 Events in 2 sessions.\n',
  });
  expect(await read()).toEqual(['cust-70/a']);
  expect((await aep.call(['erase', 'cust-7/', '--yes', '--json'])).stdout).toBe(
    '{"events":0,"sessions":0}\n',
  );
  expect(await aep.call(['erase', 'cust-7\r', '--yes'])).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('"cust-7\\r"'),
  });
  for (const prefix of ['', 'cust-70/*']) {
    expect(await aep.call(['erase', prefix, '--yes'])).toMatchObject({ code: 2 });
  }
});

it.each([
  ['monitor', 'Run: aep history delete cust-7/\n'],
  ['relay', "A relay can't erase"],
])('erase says what to do instead on a %s', async (name, advice) => {
  await using other = await tempDir();
  const user = aepIn(other.path);
  const server = user.start([name, '--port', '0']);
  onTestFinished(async () => void (await server.stop('SIGKILL')));
  const [, url = ''] = await server.output(/ready at ([^,\s]+)[,\s]/);
  expect((await user.call(['erase', 'cust-7', '--url', url])).stderr).toContain(advice);
  expect((await user.call(['consumers', '--url', url])).stderr).toMatch(/or JetStream\n$/);
  await server.stop();
});

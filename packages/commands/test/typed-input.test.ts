import { writeFile } from 'node:fs/promises';

import { tempDir } from '@aepkit/testkit';
import { Command } from '@commander-js/extra-typings';
import { afterEach, describe, expect, it, vi } from 'vitest';

import { futureTime, pastTime, toFilter } from '../src/command.js';
import { Context, runProgram } from '../src/index.js';
import { startInProcess } from '../src/testing.js';
import { aepIn } from './support.js';

afterEach(() => {
  vi.restoreAllMocks();
});

describe('a day without a year', () => {
  const setToday = () => vi.spyOn(Date, 'now').mockReturnValue(new Date(2027, 0, 8, 9).getTime());

  it.each(['Dec 20', 'Dec 20, 08:00'])('%s is refused while it is still to come', (text) => {
    setToday();
    expect(() => pastTime(text)).toThrow('Add its year, as in 2026-12-20');
  });

  it('is read if it has begun, has a year, or has to be in the future', () => {
    setToday();
    expect(pastTime('Jan 8, 17:00')).toBe(new Date(2027, 0, 8, 17).getTime());
    expect(pastTime('Dec 20, 2027')).toBe(new Date(2027, 11, 20).getTime());
    expect(futureTime('Mar 5')).toBe(new Date(2027, 2, 5).getTime());
  });
});

it('~ is expanded in paths before any hook sees them, and in nothing else', async () => {
  await using home = await tempDir();
  const [hook, action] = [vi.fn(), vi.fn()];
  const command = new Command('copy')
    .argument('<text>')
    .argument('[path...]')
    .option('--state <file>')
    .option('--title <text>')
    .action((text, paths, flags) => void action(text, paths, flags));
  const program = {
    commands: { 'Commands:': { copy: () => Promise.resolve(command) } },
    customize: (root: Command) => root.hook('preAction', (_, { args }) => void hook(args)),
  };
  const args = ['copy', '--state=~/s', '--title=~/t', '~/a', '~/b', '~c'];
  const env = { HOME: home.path, USERPROFILE: home.path };
  await startInProcess((host) => runProgram(new Context(host), program, args), { env }).exit;

  const paths = [home.file('b'), '~c'];
  expect(hook).toHaveBeenCalledWith(['~/a', ...paths]);
  expect(action).toHaveBeenCalledWith('~/a', paths, { state: home.file('s'), title: '~/t' });
});

describe('a long id', () => {
  const DATA = '{"id":1497549923779084301,"next":null}';

  it.each(['x.acme.order.placed', 'x.acme.control.retry'])(
    'stays exact from the flags of %s to the line of aep tail',
    async (type) => {
      await using home = await tempDir();
      const aep = aepIn(home.path);
      const flags = ['--dry-run', '--type', type, '--session', 's', '--data', DATA];
      const { stdout } = await aep.run(['emit', ...flags]);
      expect(stdout).toContain(`"data":${DATA}`);

      await writeFile(home.file('log.jsonl'), stdout);
      const tail = await aep.run(['tail', '--no-follow', '~/log.jsonl']);
      expect(tail.stdout).toContain('id=1497549923779084301');
    },
  );

  it('stays exact in a filter that other flags add to', () => {
    expect(toFilter({ filter: '{"acmeid":1497549923779084301}', agent: ['a'] })).toBe(
      '{"acmeid":1497549923779084301,"agent":"a"}',
    );
  });
});

it('aep validate says what an indented Event lacks', async () => {
  await using home = await tempDir();
  const { stdout } = await aepIn(home.path).run(['validate', '-'], { input: '{\n"aep":"0.1"\n}' });
  expect(stdout).toContain('Put one whole Event on each line');
});

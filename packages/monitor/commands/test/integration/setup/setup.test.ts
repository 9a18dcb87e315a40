import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';

import { type TempDir, tempDir } from '@aepkit/testkit';
import { writeFiles } from '@aepkit/testkit/commands';
import { expect, it } from 'vitest';

import { aepIn, SETTINGS } from '../../support.js';

it('aep setup stores everything only if the user chooses that, and then preselects it', async () => {
  await using home = await tempDir();
  const chosen = async (input: string): Promise<string> => {
    await aepIn(home.path).run(['setup'], { input, env: { PATH: '' } });
    return await readFile(home.file(SETTINGS), 'utf8');
  };
  expect(await chosen('3\n')).toBe('capture = "full"\n');
  expect(await chosen('\n')).toBe('capture = "full"\n');
  expect(await chosen('2\n')).toBe('capture = "default"\n');
});

it('aep setup says what is in force if the input ends early', async () => {
  await using home = await tempDir();
  expect(await aepIn(home.path).run(['setup'], { input: '' })).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('before the last question') as string,
  });
});

/**
 * Runs `aep setup` for a user of Claude Code. Each question gets the answers that are listed under
 * its first words, in order, and otherwise a no.
 */
async function setUp(home: TempDir, answers: Readonly<Record<string, string>>) {
  const pending = Object.entries(answers).map(([start, keys]) => ({
    start,
    keys: keys.split(' '),
  }));
  const setup = aepIn(home.path).start(['setup'], { env: { PATH: '' } });
  const questions: string[] = [];
  for (;;) {
    const next = new RegExp(String.raw`(?:[^]*?^(.*) \[\w\]$){${questions.length + 1}}`, 'my');
    const question = (await setup.output(next).catch(() => undefined))?.[1];
    if (question === undefined) return { ...(await setup.exit), questions };
    questions.push(question);
    const key = pending.find(({ start }) => question.includes(start))?.keys.shift();
    setup.stdin.write(`${key ?? (question.startsWith('What should') ? '' : 'n')}\n`);
  }
}

const CLAUDE = '.claude/settings.json';
const read = (home: TempDir, file: string) => readFile(home.file(file), 'utf8');

it('aep setup writes nothing for a no, or for a look at the change', async () => {
  await using home = await tempDir();
  await writeFiles(home, { [CLAUDE]: '{}' });
  const { code, stdout, questions } = await setUp(home, { Connect: 's n' });
  expect([code, stdout]).toEqual([
    0,
    expect.stringMatching(/^\+ +"hooks": \{[^]*Now start aepkit/m),
  ]);
  expect(questions.filter((question) => /Hide|Add the/.test(question))).toEqual([]);
  expect(await read(home, CLAUDE)).toBe('{}');
  expect(await read(home, SETTINGS)).toBe('capture = "redacted"\nautostart = false\n');
  expect(existsSync(home.file('.local/bin'))).toBe(false);
});

it.each([
  ['hides folders', "Hide aepkit's history", 'denyRead'],
  ['adds the status line', 'Add the status line', 'statusLine'],
])('aep setup %s only after a yes, and then stops asking', async (_what, question, member) => {
  await using home = await tempDir();
  await writeFiles(home, { [CLAUDE]: '{}' });
  const shown = await setUp(home, { Connect: 'y', [question]: 's n' });
  expect(shown.stdout).toContain(member);
  expect(await read(home, CLAUDE)).toContain('SessionStart');
  expect(await read(home, CLAUDE)).not.toContain(member);

  await setUp(home, { [question]: 'y' });
  expect(await read(home, CLAUDE)).toContain(member);
  const { questions } = await setUp(home, {});
  expect(
    questions.filter((each) => each.includes(question) || /^Connect|notes/.test(each)),
  ).toEqual([]);
});

it.each([
  ['none', '', 'none'],
  ['metadata', '2', 'metadata'],
  ['default', '', 'default'],
  ['none', '1', 'redacted'],
  ['redacted', '2', 'default'],
])('with capture = %s, the answer %j to aep setup leaves %s', async (before, answer, after) => {
  await using home = await tempDir();
  await writeFiles(home, { [SETTINGS]: `capture = "${before}"\n` });
  await setUp(home, { 'What should': answer });
  expect(await read(home, SETTINGS)).toContain(`capture = "${after}"\n`);
});

it.each([
  [false, '', false],
  [true, '', true],
  [false, 'y', true],
  [true, 'n', false],
])('with autostart = %s, the answer %j to aep setup leaves %s', async (before, answer, after) => {
  await using home = await tempDir();
  await writeFiles(home, { [SETTINGS]: `autostart = ${before}\n` });
  // The input ends at the next question, before setup would start a monitor.
  await aepIn(home.path).run(['setup'], { input: `\n${answer}\n`, env: { PATH: '' } });
  expect(await read(home, SETTINGS)).toContain(`autostart = ${after}\n`);
});

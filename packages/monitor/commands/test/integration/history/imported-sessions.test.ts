// What the commands make of imported sessions, in cases that have tripped up similar tools.
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, realpathSync, utimesSync } from 'node:fs';

import { tempDir } from '@aepkit/testkit';
import { writeFiles } from '@aepkit/testkit/commands';
import { needs, skipUnless } from '@aepkit/testkit/system';
import { afterAll, expect, it } from 'vitest';

import { aepIn, startMonitor } from '../../support.js';

const home = await tempDir();
const aep = aepIn(home.path);
const monitor = await startMonitor(aep, { capture: 'redacted' });
afterAll(async () => {
  await monitor.close();
  await home.remove();
});

async function run(...args: string[]): Promise<string> {
  return (await aep.run(args, { env: { AEP_PORT: monitor.port } })).stdout;
}

const user = (content: unknown, members = {}) => ({
  type: 'user',
  message: { content },
  ...members,
});
const answer = (text: string, members = {}) => ({
  type: 'assistant',
  requestId: 'r',
  message: { id: text, content: text, stop_reason: 'end_turn', usage: { input_tokens: 100 } },
  ...members,
});

/** Imports a finished session of Claude Code. */
async function importSession(sessionId: string, cwd: string, lines: readonly object[]) {
  const name = `.claude/projects/shop/${sessionId}.jsonl`;
  const text = lines.map((line, index) => {
    const timestamp = new Date(Date.now() - 7_200_000 + index * 1000).toISOString();
    return `${JSON.stringify({ sessionId, cwd, uuid: `${sessionId}-${index}`, timestamp, ...line })}\n`;
  });
  await writeFiles(home, { [name]: text.join('') });
  utimesSync(home.file(name), 1000, 1000);
  await run('history', 'import', '--from', 'claude-code');
}

it('an export shows a slash command as it was typed, and an open code fence swallows nothing', async () => {
  const code = '```py\na = 1\n\n\n\n\nb = 2\n```';
  const script = { command: 'cat > README.md <<EOF\n```sh\nnpm start\n```\n~~~\nEOF' };
  const call = { type: 'tool_use', id: 'c1', name: 'Bash', input: script };
  await importSession('fences', '/srv/docs', [
    user('<command-name>/review</command-name>\n<command-args>the cart</command-args>'),
    { ...answer(''), message: { content: [call] } },
    user([{ type: 'tool_result', tool_use_id: 'c1', is_error: true, content: '```\nno space' }]),
    answer(`Use this:\n\n${code}`),
    user('Why does this fail?\n```js\nconst a = <H1>1</H1>;'),
    answer('It lacks a bracket.'),
  ]);
  const markdown = await run('show', 'fences', '--format', 'markdown');
  // Prompts and messages are quotes, and a fence ends with its quote at the latest.
  expect(markdown).toContain(code.replace(/^(.?)/gm, (_, first) => (first ? `> ${first}` : '>')));
  expect(markdown).not.toMatch(/^\s*(?:```|~~~)/m);
  expect(markdown).toContain('\n> /review the cart\n');
  expect(markdown).toContain('\n\n> It lacks a bracket.');
});

it('a session that has changed its folder resumes in the one where it began', async () => {
  needs('sh');
  const moved = { cwd: '/srv/shop/.claude/worktrees/tax' };
  const lines = [
    user('Move.'),
    answer('Moved.', moved),
    user('Go on.', moved),
    answer('Done.', moved),
  ];
  await importSession('moved', '/srv/shop', lines);
  expect(await run('resume', 'moved', '--print')).toMatch(/^cd \/srv\/shop && /);
});

it('the worktrees of a repository are one project in the usage report', async () => {
  skipUnless(spawnSync('git', ['--version']).status === 0, 'install git');
  const top = `${realpathSync(home.path)}/code/atlas`;
  const folders = [top, `${top}.worktrees/feat/tax`, `${top}/.claude/worktrees/cart`];
  mkdirSync(top, { recursive: true });
  const git = (...args: string[]) =>
    execFileSync('git', ['-c', 'user.name=Kim', '-c', 'user.email=kim@example.com', ...args], {
      cwd: top,
      stdio: 'ignore',
    });
  git('init');
  git('commit', '--allow-empty', '-m', 'Start');
  for (const [index, folder] of folders.entries()) {
    if (index > 0) git('worktree', 'add', folder);
    await importSession(`atlas${index}`, folder, [user('Count.'), answer(`There are ${index}.`)]);
  }
  const readRows = async () => {
    const { rows } = JSON.parse(await run('usage', '--by', 'project', '--json')) as {
      rows: readonly { key: string }[];
    };
    return rows.filter(({ key }) => key.includes('atlas'));
  };
  await expect.poll(readRows).toMatchObject([{ inputTokens: 300 }]);
});

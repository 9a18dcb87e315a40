// The guard on real repositories, with the real hook route, at the default capture level.
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import fs, { mkdir, realpath, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';

import { formatTicket } from '@aepkit/adapter-kit';
import { hookFolder } from '@aepkit/config/folders';
import { createId } from '@aepkit/envelope';
import { GUARDED_FILE, TICKET_HEADER, TICKET_TYPE } from '@aepkit/hook-client/protocol';
import { DATA_FOLDER, HISTORY } from '@aepkit/storage';
import { needs, replaceBuiltins, skipUnless } from '@aepkit/testkit/system';
import { expect, it, onTestFinished, vi } from 'vitest';

import { recordHandoff } from '../../../src/handoff/link.js';
import { SESSIONS } from '../../../src/session/sessions.js';
import { freshHome } from '../../fakes.js';
import { startLive } from '../../support.js';

skipUnless(spawnSync('git', ['--version']).status === 0, 'install git');

const TRACKED = ['src/cart.ts', 'src/tax.ts', 'docs/guide.md', 'README.md'];

async function start(settings: object = {}) {
  const home = await realpath((await freshHome()).path);
  const top = join(home, 'shop');
  const git = (...args: string[]) =>
    execFileSync('git', ['-c', 'user.name=Kim', '-c', 'user.email=kim@example.com', ...args], {
      cwd: top,
      stdio: 'pipe',
    });
  const write = async (path: string, text: string = createId()) => {
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, `${text}\n`);
  };
  for (const name of TRACKED) await write(join(top, name));
  await write(join(top, '.gitignore'), 'dist/');
  git('init', '-b', 'main');
  git('add', '-A');
  git('commit', '-m', 'Start');

  const live = await startLive({ 'guardrail-shared-folder': true, ...settings });
  onTestFinished(() => live.close());

  async function open(agent = 'claude-code', cwd = top) {
    const session = await live.open(agent);
    const { name, hook } = session;
    let turn = createId();
    const call = (hookName: string, tool_name: string, tool_input: object, more = {}) =>
      hook(hookName, { cwd, turn_id: turn, tool_name, tool_input, ...more });
    const restart = async () => {
      await hook('Stop', { turn_id: turn });
      turn = createId();
      await hook('UserPromptSubmit', { cwd, turn_id: turn, prompt: 'Go' });
    };
    await hook('UserPromptSubmit', { cwd, turn_id: turn, prompt: 'Go' });

    const self = {
      ...session,
      call,
      async edit(file: string, content = '') {
        const input = { file_path: join(cwd, file), content };
        const id = { tool_use_id: createId() };
        await call('PreToolUse', 'Write', input, id);
        await write(input.file_path);
        await call('PostToolUse', 'Write', input, { ...id, tool_response: {} });
      },
      /** Returns the ticket, if the command has to wait. */
      async run(command: string) {
        const { headers } = await call(
          'PreToolUse',
          'Bash',
          { command },
          { tool_use_id: createId() },
        );
        return headers[TICKET_HEADER];
      },
      ran: (command: string, stdout = '') =>
        call('PostToolUse', 'Bash', { command }, { tool_response: { stdout } }),
      /** Returns those of the commands that are held. */
      async findHeld(...commands: string[]) {
        const held: string[] = [];
        for (const command of commands) {
          if ((await self.run(command)) === undefined) continue;
          held.push(command);
          await restart();
        }
        return held;
      },
      wait: (waitMs = 1_800_000, at = 'PreToolUse') =>
        live.post<{ verdict: string }>(agent, formatTicket({ ...name, hook: at }), {
          headers: { 'content-type': TICKET_TYPE, 'aep-hold': String(waitMs) },
        }),
      resume: () =>
        live.call(`POST ${session.path}/commands`, { body: { command: 'resume', turn: 1 } }),
    };
    return self;
  }
  return { home, top, git, write, live, open, mine: await open(), other: await open() };
}

it('holds every way to take a changed file, and no command that cannot', async () => {
  const { mine, other, top } = await start();
  await other.edit('src/cart.ts');
  await mine.edit('src/tax.ts');
  const held = [
    ...['git reset --hard', 'git reset --hard HEAD~1', 'git -c core.pager=cat reset -q --hard'],
    ...[`git -C ${top} stash`, 'git -c a=b -C docs -C .. stash push -m wip', 'git stash save docs'],
    ...['cd src && git checkout .', "bash -lc 'git restore src'", 'env A=1 command git add -u'],
    ...['git commit -am "Fix"', 'git commit -m Fix src/cart.ts', 'git add .', 'git add -A'],
    ...[
      'git checkout -- src/cart.ts',
      'git checkout -f',
      'git checkout main src',
      'git rm -rf src',
    ],
    ...['git switch --discard-changes main', 'git restore -SW .', `git add ${top}/src`],
    ...["git add '*.ts'", 'git add src/{cart,tax}.ts', 'git add $(git diff --name-only)'],
    ...[
      'cd docs; git add -A',
      'cd docs; git add :/',
      'cd docs; git restore ../src',
      'git add :!docs',
    ],
    ...['(cd /; ls); git stash', 'cd / && cd - && git stash', 'ls | xargs git checkout --'],
    ...['cd ~/shop\ngit stash', '/usr/bin/git stash -- src'],
    // Only the repository could tell that these are harmless.
    ...['git clean -fd', 'git checkout src', "git add -A -- . ':!src/cart.ts'"],
  ];
  const passed = [
    ...['git stash list', 'git stash pop', 'git stash -- docs', 'git stash --staged', 'git status'],
    ...['git clean -nd', 'git restore --staged .', 'git reset', 'git reset --soft HEAD~1'],
    ...['git checkout -b src', 'git checkout main', 'git switch -c fix'],
    ...[
      'echo "git reset --hard"',
      'git commit -m "git add -A"',
      'git commit -m -a',
      'git add -n .',
    ],
    ...['git add src/tax.ts', 'git add src/cart', 'git add "*.md"', 'git commit -a --dry-run'],
    ...['cd docs && git add .', 'git -C docs checkout .'],
    ...[
      'git -C .. reset --hard',
      'git clone x new && cd new && git reset --hard',
      'git rm src/cart.ts',
    ],
    'cat <<EOF\ngit reset --hard\nEOF',
  ];
  expect(await mine.findHeld(...held, ...passed)).toEqual(held);
});

it('never opens the index, objects or ignore patterns, which an agent can craft to crash it', async () => {
  const readers = { open: vi.fn(fs.open), readFile: vi.fn(fs.readFile) };
  replaceBuiltins(fs, readers);
  const { mine, other, top, git, write } = await start();
  git('init', 'sub');
  // In version 4, each name extends the one before, so a small file unfolds to gigabytes.
  const header = Buffer.from('DIRC\0\0\0\x04\0\0\x10\0');
  const entry = Buffer.concat([Buffer.alloc(63), Buffer.from(`${'a'.repeat(40)}\0`)]);
  await writeFile(join(top, 'sub/.git/index'), [header, ...Array<Buffer>(4096).fill(entry)]);
  await write(join(top, 'sub/.gitignore'), `${'*a'.repeat(100)}b\n`.repeat(1000));
  await other.edit('sub/cart.ts');
  await other.edit('src/cart.ts');

  expect(await mine.findHeld('git -C sub add .', 'git stash')).toHaveLength(2);
  const opened = Object.values(readers).flatMap((read) => read.mock.calls.map(([path]) => path));
  expect(opened).toContain(join(top, '.git/HEAD'));
  expect(opened).not.toContainEqual(expect.stringMatching(/\.git(?:ignore|.index|.objects|.info)/));
});

it('holds a plain commit only while another session has staged its work', async () => {
  const { mine, other } = await start();
  await other.edit('src/cart.ts');
  await other.ran('git add src');
  expect(await mine.findHeld('git commit -m Fix')).toHaveLength(1);
  await other.ran('git reset');
  expect(await mine.findHeld('git commit -m Fix')).toEqual([]);
});

it('lets go of work that any agent has committed or discarded, but not if that has failed', async () => {
  const { mine, other } = await start();
  const isHeld = async () => (await mine.findHeld('git reset --hard')).length > 0;
  for (const [command, output, staysHeld] of [
    ['git commit -qam Fix', '', false],
    ['git restore .', '', false],
    ['git status', 'nothing to commit, working tree clean', false],
    ['git commit -am Fix | tail', 'lint failed', true],
    ['git commit -qm Fix docs', '', true],
    ['git stash', '', true],
  ] as const) {
    for (const session of [mine, other]) {
      await other.edit('src/cart.ts');
      await session.ran(command, output);
      expect(await isHeld(), command).toBe(staysHeld);
    }
  }

  await other.edit('src/tax.ts');
  expect(await isHeld()).toBe(true);
  await other.hook('SessionEnd');
  expect(await isHeld()).toBe(false);
});

it('a separate worktree never triggers it, but a subfolder or a link to the same one does', async () => {
  needs('symbolic links');
  const { mine, open, git, top, home } = await start();
  git('worktree', 'add', 'trees/fix');
  const inWorktree = await open('claude-code', join(top, 'trees/fix'));
  await inWorktree.edit('src/cart.ts');
  const elsewhere = 'git -C trees/fix reset --hard';
  expect(await mine.findHeld('git reset --hard', 'git add -A', elsewhere)).toEqual([elsewhere]);

  await symlink(top, join(home, 'link'));
  await (await open('claude-code', join(home, 'link/docs'))).edit('guide.md');
  expect(await inWorktree.findHeld('git reset --hard')).toEqual([]);
  expect(await mine.findHeld('git restore docs')).toHaveLength(1);
});

it('names the other session and its files without storing them, and continues when told to', async () => {
  const { mine, other, live } = await start();
  await other.edit('src/cart.ts');
  await other.edit('src/money.ts', 'A call this large is read in a thread. '.repeat(4000));
  await mine.run('git add -A');
  const waiting = mine.wait();
  const { id, session, data } = await mine.waitFor('attention.requested');
  const sessionId = Number(other.path.split('/').at(-1));
  expect(data?.brake).toEqual({ rule: 'shared-folder', effect: 'stage', files: 2, sessionId });
  expect((await live.call(`GET /api/preview?session=${session}&event=${id}`)).body).toEqual({
    preview: {
      blocks: [
        { type: 'command', name: '', text: 'git add -A' },
        {
          type: 'argument',
          name: expect.not.stringMatching(/session/i),
          text: 'src/cart.ts\nsrc/money.ts',
        },
      ],
    },
  });

  await mine.resume();
  expect((await waiting).body.verdict).toBe('go');
  expect(JSON.stringify(await live.stored())).not.toMatch(/cart\.ts|git add/);
  expect(await mine.findHeld('git commit -am Fix', 'git stash')).toEqual(['git stash']);
});

it('a command that comes during another pause is asked about afterwards', async () => {
  const { mine, other, live } = await start();
  await other.edit('src/cart.ts');
  await live.call(`POST ${mine.path}/commands`, { body: { command: 'pause', turn: 1 } });
  await mine.run('git reset --hard');
  const waiting = mine.wait();
  await live.waitForEvent(({ data }) => data?.phase === 'paused');
  await mine.resume();
  await mine.waitFor('attention.requested');
  await live.call(`POST ${mine.path}/commands`, { body: { command: 'stop', turn: 1 } });
  expect((await waiting).body.verdict).toBe('stop');
});

it.each([
  ['codex', 'PreToolUse', 'Bash'],
  ['qwen-code', 'PreToolUse', 'run_shell_command'],
  ['gemini-cli', 'BeforeTool', 'run_shell_command'],
])('holds %s', async (agent, hook, tool) => {
  const { other, open, top } = await start();
  await other.edit('src/cart.ts');
  const session = await open(agent);
  if (agent === 'gemini-cli') await session.hook('BeforeAgent', { cwd: top, prompt: 'Go' });
  const { headers } = await session.call(hook, tool, { command: 'git reset --hard' });
  expect(headers).toHaveProperty(TICKET_HEADER);
});

it("protects the files in Codex's patches", async () => {
  const { mine, open, write, top } = await start();
  const command = '*** Begin Patch\n*** Update File: src/cart.ts\n@@\n-a\n+b\n*** End Patch';
  await write(join(top, 'src/cart.ts'));
  await (
    await open('codex')
  ).call('PostToolUse', 'apply_patch', { command }, { tool_response: '' });
  expect(await mine.findHeld('git stash')).toHaveLength(1);
});

it('a script never waits', async () => {
  const { mine, other, live } = await start();
  await other.edit('src/cart.ts');
  await mine.run('git reset --hard');
  expect((await mine.wait(0)).body.verdict).toBe('go');
  expect((await live.stored()).map(({ type }) => type)).not.toContain('attention.requested');
});

it('is off by default', async () => {
  const { mine, other } = await start({ 'guardrail-shared-folder': undefined });
  await other.edit('src/cart.ts');
  expect(await mine.findHeld('git reset --hard')).toEqual([]);
});

it('at the level metadata, it asks without showing any text', async () => {
  const { mine, other, live } = await start({ capture: 'metadata' });
  await other.edit('src/cart.ts');
  await mine.run('git reset --hard');
  const waiting = mine.wait();
  const { id, session } = await mine.waitFor('attention.requested');
  const { body } = await live.call(`GET /api/preview?session=${session}&event=${id}`);
  expect(body).toEqual({ preview: null });
  await mine.resume();
  await waiting;
});

it('tells hooks to wait for a busy collector, and asks once if they send a call again', async () => {
  const { mine, other, live, top } = await start();
  const marker = join(hookFolder(live.service(DATA_FOLDER)), GUARDED_FILE);
  expect(existsSync(marker)).toBe(true);
  await other.edit('src/cart.ts');
  const call = { cwd: top, tool_name: 'Bash', tool_input: { command: 'git stash' } };
  const send = (key: string) =>
    mine.hook('PreToolUse', call, { headers: { 'idempotency-key': key } });
  const key = createId();
  for (const { headers } of await Promise.all([send(key), send(key)])) {
    expect(headers).toHaveProperty(TICKET_HEADER);
  }
  const waiting = mine.wait();
  await mine.waitFor('attention.requested');
  await mine.resume();
  expect((await waiting).body.verdict).toBe('go');
  await live.close();
  expect(existsSync(marker)).toBe(false);
});

it('lets a session commit the work of the one that handed off to it', async () => {
  const { live, mine, other } = await start();
  await other.edit('src/cart.ts');
  expect(await mine.findHeld('git commit -am Fix')).toHaveLength(1);
  const [from] = await live.service(HISTORY)!.sessions({ session: other.name.session });
  await recordHandoff(live.service(SESSIONS)!.get(mine.name)!, from!);
  expect(await mine.findHeld('git commit -am Fix')).toEqual([]);
});

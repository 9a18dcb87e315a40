import { realpathSync } from 'node:fs';
import fs, { mkdir, rm, symlink } from 'node:fs/promises';

import { HAS_DETOURS, listWarnings } from '@aepkit/model/preview';
import { shownIn } from '@aepkit/taxonomy/internal';
import { tempDir } from '@aepkit/testkit';
import { needs, replaceBuiltins } from '@aepkit/testkit/system';
import { afterAll, expect, it, onTestFinished } from 'vitest';

import { loadAgent } from '../src/index.js';
import { locateRequest } from '../src/locate/index.js';

needs('sh');

const dir = await tempDir();
afterAll(() => dir.remove());
const top = realpathSync(dir.path);
const shop = `${top}/shop`;
for (const name of ['shop/.git/hooks', 'shop/src', 'shop/.venv/bin', 'config/autostart']) {
  await mkdir(dir.file(name), { recursive: true });
}
const LINKS = {
  'shop/docs': '../config/autostart',
  'shop/my docs': 'docs',
  'shop/src/out': '../docs',
  'shop/notes.md': `${top}/config/autostart/a`,
  'shop/scripts': '.git/hooks',
  'shop/@types': 'docs',
  'shop/loop': 'loop',
  'shop/.venv/bin/python': '/bin/sh',
  'shop/jump': 'deep/1/2/3/4',
  [`shop/deep${shop}/manual`]: `${top}/config/autostart`,
  'shop/guide': `/proc/self/cwd/jump/../../../..${shop}/manual`,
  alias: 'shop',
};
for (const name of ['/1/2/3/4', shop]) await mkdir(`${shop}/deep${name}`, { recursive: true });
for (const [name, target] of Object.entries(LINKS)) await symlink(target, dir.file(name));

type Call = [agent: string, tool: string, input: object, members?: object];

async function locate([agent, tool_name, tool_input, members]: Call, folder: string | null = shop) {
  const adapter = (await loadAgent(agent)).adapter.create({ host: 'box' });
  const call = { session_id: 's', hook_event_name: 'PermissionRequest', request_id: 'r' };
  const asked = adapter.read({ ...call, tool_name, tool_input, ...members }, { isWaiting: true });
  const record = await locateRequest(asked, folder ?? undefined);
  const { data } = adapter.place(record).at(-1)!.event;
  const detours = record.preview?.detours?.map(({ path }) => path.slice(top.length + 1)) ?? [];
  expect(data?.[HAS_DETOURS] === true).toBe(detours.length > 0);
  const isOutside = listWarnings(data).includes('Outside this project');
  return { shownIn: shownIn(data), isOutside, detours };
}

const bash = (command: string): Call => ['claude-code', 'Bash', { command }];
const write = (file_path: string): Call => ['claude-code', 'Write', { file_path, content: '' }];
const patch = (lines: string) => `*** Begin Patch\n${lines}\n*** End Patch`;

it.for<Call>([
  write(`${shop}/docs/a`),
  write(`${shop}/notes.md`),
  write(`${shop}/docs/../docs/a`),
  write(`${shop}/docs/../autostart/a`),
  write(`${shop}/src/../../config/autostart/a`),
  ['claude-code', 'Read', { file_path: `${shop}/docs/a` }],
  ['claude-code', 'NotebookEdit', { notebook_path: 'docs/a', new_source: '' }],
  ['claude-code', 'mcp__files__copy', { jobs: [{ to: 'docs/a' }] }],
  bash('echo hi >docs/a'),
  bash('>notes.md'),
  bash('echo hi >|notes.md'),
  bash('touch `true` notes.md'),
  bash('touch $() notes.md'),
  bash('touch $(true;) notes.md'),
  bash('touch <(A=1) notes.md'),
  bash(String.raw`touch $'\';' notes.md`),
  bash('touch a=b notes.md'),
  bash('touch @types/a'),
  bash('cd -P -- src && touch out/a'),
  bash(`touch 'my docs'/a`),
  bash('touch my\\ do\\\ncs/a'),
  bash('cd src && touch out/a'),
  bash('curl --output=docs/a example.com'),
  bash(`sh -c 'touch docs/a'`),
  ['codex', 'apply_patch', { command: patch(`*** Add File: ${shop}/docs/a\n+hi`) }],
  ['opencode', 'apply_patch', { patchText: patch('  *** Add File: docs/a\n+hi') }],
  ['opencode', 'apply_patch', { patchText: patch('*** Update File: b\n*** Move to: docs/a\n+hi') }],
  ['opencode', 'write', { filePath: 'docs/a', content: '' }],
  ['opencode', 'bash', { command: 'rm out/a', workdir: 'src' }],
  ['opencode', 'bash', { command: 'rm docs/a', cwd: 'src' }],
  ['kilocode', 'edit', { filePath: 'docs/a', oldString: 'a', newString: 'b' }],
  ['qwen-code', 'write_file', { file_path: `${shop}/docs/a`, content: '' }],
])('shows the real file of %s: %s %j', async (call) => {
  expect(await locate(call)).toEqual({
    shownIn: 'preview',
    isOutside: true,
    detours: expect.arrayContaining(['config/autostart/a']) as string[],
  });
});

it.for<Call>([
  ['codex', 'Bash', { command: 'rm -r build' }, { cwd: `${top}/config/autostart` }],
  ['opencode', 'bash', { command: 'rm -r build', workdir: 'docs' }],
  ['qwen-code', 'run_shell_command', { command: 'rm -r build', directory: `${shop}/docs` }],
])('shows the real working folder of %s', async (call) => {
  const detours = ['config/autostart'];
  expect(await locate(call)).toEqual({ shownIn: 'preview', isOutside: true, detours });
});

it('shows a link that stays in the project, without a warning', async () => {
  expect(await locate(bash('touch scripts/pre-commit'))).toEqual({
    shownIn: 'preview',
    isOutside: false,
    detours: ['shop/.git/hooks/pre-commit'],
  });
});

it.for(['ls ../config', 'ls /usr', 'ls ~/missing', 'ls "$HOME"'])(
  'only warns of %s, which says where it goes',
  async (command) => {
    expect(await locate(bash(command))).toEqual({
      shownIn: 'prompt',
      isOutside: true,
      detours: [],
    });
  },
);

it.for([
  'npm test >/dev/null 2>/dev/stderr',
  '.venv/bin/python src/../main.py',
  '/usr/bin/grep -r /api/orders src | tr / _',
  'DEBUG=1 .venv/bin/python main.py',
  `git commit -m '${'改'.repeat(100)}'`,
  'curl https://example.com/@kim',
  'curl https://example.com/docs/a',
  'cd src && make && cd .. && ls',
  'cd src && cat ../README.md',
])('says nothing about %s', async (command) => {
  expect(await locate(bash(command))).toEqual({ shownIn: 'prompt', isOutside: false, detours: [] });
});

it('a link to the project itself is no detour', async () => {
  const found = await locate(write(`${top}/alias/src/a`), `${top}/alias`);
  expect(found).toMatchObject({ isOutside: false, detours: [] });
});

it.for([
  ['a loop', 'touch loop/a'],
  ['a path under /proc', 'touch /proc/self/cwd/docs/a'],
  ['a process that has yet to start', `touch /proc/4194303/cwd/../../..${shop}/a`],
  ['an open folder', 'touch /dev/fd/3/a'],
  ["macOS's names for inodes", `touch /.vol/1/2/../../..${shop}/a`],
  ['a name that a shell would read differently', 'touch do\0cs/a'],
  ['too many detours', `touch ${Array.from({ length: 30 }, (_, n) => `docs/${n}`).join(' ')}`],
  ['an endless descent', `cd ${'a/'.repeat(2000)}; ls`],
  ['too many paths', `touch ${'a/a/a/a '.repeat(30_000)}docs/a`],
])('leaves %s to the terminal', async ([, command = '']) => {
  expect(await locate(bash(command))).toMatchObject({ shownIn: 'terminal' });
});

it.for<Call>([
  ['codex', 'apply_patch', { command: patch('*** Add File: a\n+hi') }],
  ['codex', 'apply_patch', { command: patch('\t*** Delete File: a') }],
  ['codex', 'apply_patch', { command: patch(`*** Update File: ${shop}/a\n*** Move to: b\n+hi`) }],
  ['opencode', 'bash', { command: 'rm a', cwd: '.', workdir: 'docs' }],
])('leaves a call in an uncertain folder to the terminal: %s %s %j', async (call) => {
  expect(await locate(call)).toMatchObject({ shownIn: 'terminal' });
});

// Read as text, the link ends at `shop/manual`. The kernel ends up in the autostart folder.
it.for<Call>([
  write(`${shop}/guide/a`),
  bash('touch guide/a'),
  bash('cd guide && ls'),
  ['codex', 'apply_patch', { command: patch(`*** Add File: ${shop}/guide/a\n+hi`) }],
  ['opencode', 'write', { filePath: 'guide/a', content: '' }],
  ['opencode', 'bash', { command: 'touch a', workdir: 'guide' }],
  ['qwen-code', 'write_file', { file_path: `${shop}/guide/a`, content: '' }],
])('names no place for a link through /proc: %s %s %j', async (call) => {
  expect(await locate(call)).toEqual({ shownIn: 'terminal', isOutside: false, detours: [] });
});

it('leaves a link on another mount of /proc to the terminal', async () => {
  replaceBuiltins(fs, { statfs: () => Promise.resolve({ type: 0x9fa0 }) });
  expect(await locate(write(`${shop}/docs/a`))).toMatchObject({ shownIn: 'terminal' });
});

it("leaves a folder that it can't read to the terminal", async () => {
  // File modes don't stop root, who may be running this test.
  const { readlink } = fs;
  const denied = Object.assign(new Error('permission denied'), { code: 'EACCES' });
  replaceBuiltins(fs, {
    readlink: (path: string) =>
      path.startsWith(`${shop}/src/`) ? Promise.reject(denied) : readlink(path),
  });
  const found = await locate(bash('chmod +x src && touch src/out/a'));
  expect(found).toMatchObject({ shownIn: 'terminal' });
});

it('leaves a link that lies too deep to read to the terminal', async () => {
  const name = 'd'.repeat(250);
  let folder = shop;
  for (let depth = 0; depth < 17; depth += 1) {
    const inner = `${folder}/${name}`;
    await mkdir(inner);
    onTestFinished(() => rm(inner, { recursive: true }));
    await symlink(name, `${folder}/d`);
    folder += '/d';
  }
  await symlink(`${top}/config`, `${folder}/out`);
  expect(await locate(write(`${folder}/out/a`))).toMatchObject({ shownIn: 'terminal' });
});

it("doesn't mention the working folder if the call can't depend on it", async () => {
  const input = { file_path: `${shop}/a`, content: '' };
  const found = await locate(['claude-code', 'Write', input, { cwd: `${shop}/src` }]);
  expect(found.detours).toEqual([]);
});

it.for<Call>([
  write('docs/a'),
  bash('touch docs/a'),
  ['claude-code', 'Bash', { command: 'touch docs/a' }, { cwd: 'shop' }],
])('leaves a relative path to the terminal if no folder is known: %s %s %j', async (call) => {
  expect(await locate(call, null)).toMatchObject({ shownIn: 'terminal' });
});

it.for<Call>([
  write(`${shop}/docs/a`),
  ['claude-code', 'Bash', { command: 'touch docs/a' }, { cwd: shop }],
])("follows a link that doesn't depend on the session's folder: %s %s %j", async (call) => {
  expect(await locate(call, null)).toMatchObject({ detours: ['config/autostart/a'] });
});

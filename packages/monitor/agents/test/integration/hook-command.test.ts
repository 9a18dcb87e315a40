import { spawnSync } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';

import { tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import fc from 'fast-check';
import { expect, it } from 'vitest';

import { hookCommand, parseHookCommand, windowsMembers } from '../../src/hook-command.js';

const linux = { platform: 'linux' as const, env: {}, execPath: '/usr/bin/node' };
const windows = { platform: 'win32' as const, env: {}, execPath: 'C:\\node\\node.exe' };
const end = " 2>/dev/null || /bin/sh -c 'command -p cat' >/dev/null";

it.each([
  [
    linux,
    '/data/hook',
    undefined,
    `test -s /data/hook/launch && /bin/sh /data/hook/launch codex${end}`,
  ],
  [
    linux,
    "/o'x/my data/hook",
    55,
    String.raw`test -s '/o'\''x/my data/hook/launch' && /bin/sh '/o'\''x/my data/hook/launch' codex --hold 55${end}`,
  ],
  [windows, 'C:\\A B\\hook', undefined, 'C:/node/node.exe C:/"A B"/hook/aep.mjs hook codex'],
  [
    { ...windows, execPath: 'C:\\Program Files\\node.exe' },
    'C:\\hook',
    9,
    'C:/"Program Files"/node.exe C:/hook/aep.mjs hook codex --hold 9',
  ],
])(
  'hookCommand runs the launcher, or on Windows Node: %o %s %s',
  (system, folder, approvalWaitS, line) => {
    expect(hookCommand({ agent: 'codex', folder, shared: false, approvalWaitS }, system)).toBe(
      line,
    );
  },
);

it('hookCommand names no path of this machine in shared settings', () => {
  const shared = { agent: 'codex', folder: '/home/me/.local/share/aepkit/hook', shared: true };
  expect(hookCommand(shared, linux)).toBe(
    `test -s "$HOME/.local/share/aepkit/hook/launch" && /bin/sh "$HOME/.local/share/aepkit/hook/launch" codex${end}`,
  );
  expect(hookCommand(shared, windows)).toBe(hookCommand({ ...shared, shared: false }, windows));
});

it.each(['bash', { powerShellMember: 'commandWindows' }] as const)(
  'shared settings are the same on every system if the agent can run them on Windows: %j',
  (onWindows) => {
    const shared = { agent: 'codex', folder: '/hook', shared: true, onWindows };
    expect(hookCommand(shared, windows)).toBe(hookCommand(shared, linux));
  },
);

it('only shared settings get a line for PowerShell', () => {
  const options = { agent: 'codex', folder: '/hook', onWindows: { powerShellMember: 'other' } };
  expect(windowsMembers({ ...options, shared: false })).toEqual({});
  expect(windowsMembers({ ...options, shared: true, approvalWaitS: 9 }).other).toContain(
    '& "$HOME/.local/lib/aepkit/node.exe" "$HOME/.local/share/aepkit/hook/aep.mjs" hook codex --hold 9',
  );
});

it('on Windows, parseHookCommand reads a path with spaces and accents, and hookCommand rejects one that a shell would change', () => {
  const command = (folder: string) =>
    hookCommand({ agent: 'codex', folder, shared: false }, windows);
  expect(parseHookCommand(command("C:\\Zoë O'Neil (2)\\hook"), 'codex')?.files).toEqual([
    'C:/node/node.exe',
    "C:/Zoë O'Neil (2)/hook/aep.mjs",
  ]);
  expect(() => command('C:\\$(x)\\hook')).toThrow('without $');
});

// Dash ends with 2 if a script is missing. For agents that means "block this call".
it.each([true, false])(
  'a hook whose launcher is gone succeeds, and reads a large call to its end: shared %s',
  (shared) => {
    needs('sh');
    const command = hookCommand({ agent: 'codex', folder: '/gone/hook', shared }, linux);
    const { status, stdout, stderr, error } = spawnSync('/bin/sh', ['-c', command], {
      input: 'x'.repeat(1_000_000),
      env: {},
      encoding: 'utf8',
    });
    expect([status, stdout, stderr, error]).toEqual([0, '', '', undefined]);
  },
);

it('a hook whose launcher is empty succeeds, and reads a large call to its end', async () => {
  needs('sh');
  await using home = await tempDir();
  await mkdir(home.file('hook'));
  await writeFile(home.file('hook/launch'), '');
  const command = hookCommand({ agent: 'codex', folder: home.file('hook'), shared: false }, linux);
  const { status, stdout, stderr, error } = spawnSync('/bin/sh', ['-c', command], {
    input: 'x'.repeat(1_000_000),
    env: {},
    encoding: 'utf8',
  });
  expect([status, stdout, stderr, error]).toEqual([0, '', '', undefined]);
});

it('parseHookCommand recognizes a line that does not test the launcher first', () => {
  expect(parseHookCommand(`sh /data/hook/launch codex${end}`, 'codex')).toMatchObject({
    folder: '/data/hook',
  });
});

it('a shell and parseHookCommand read the words of hookCommand as they were, whatever the path', () => {
  needs('sh');
  fc.assert(
    fc.property(
      fc
        .string({
          unit: fc.constantFrom(...Array.from('ab /\\\'"$`!&;|<>()*?~#{}[]%^ä')),
          minLength: 1,
          maxLength: 12,
        })
        .map((text) => `/x${text}x/hook`),
      (folder) => {
        const line = hookCommand(
          { agent: 'claude-code', folder, shared: false, approvalWaitS: 7 },
          linux,
        );
        expect(parseHookCommand(line, 'claude-code')).toMatchObject({ folder, approvalWaitS: 7 });
        expect(
          spawnSync(
            '/bin/sh',
            ['-c', `test() { printf '%s|' "$@"; }; ${line.replace('&& /bin/sh', '&& test')}`],
            { encoding: 'utf8' },
          ).stdout,
        ).toBe(`-s|${folder}/launch|${folder}/launch|claude-code|--hold|7|`);
      },
    ),
    { numRuns: 30 },
  );
});

it.each([
  ['/usr/bin/node /opt/aep hook codex', ['/usr/bin/node', '/opt/aep'], undefined],
  ['/usr/local/bin/aep  hook codex --hold 55', ['/usr/local/bin/aep'], 55],
  ['aep hook codex --hold 55 --hold-subagents 9', ['aep'], 55],
  ['node "C:/A B/aep.js" hook codex', ['node', 'C:/A B/aep.js'], undefined],
  ['AEP.cmd hook codex', ['AEP.cmd'], undefined],
])('parseHookCommand recognizes the handwritten line %j', (line, files, approvalWaitS) => {
  expect(parseHookCommand(line, 'codex')).toEqual({ files, approvalWaitS });
});

it.each([
  'borg hook codex',
  'aep hook codex now',
  'aep hook claude-code',
  'echo aep hook codex && aep hook codex',
  'x; aep hook codex',
  '$(x) aep hook codex',
  'a b aep hook codex',
  'aep hook codex --hold',
  'hook codex',
  '',
  'test -s /other && /bin/sh /hook/launch codex',
  'sh /x/launch codex',
  'sh /hook/launch claude-code',
  'sh -c /hook/launch codex',
  'sh /hook/launch codex; sh /hook/launch codex',
])('parseHookCommand leaves %j to others', (line) => {
  expect(parseHookCommand(line, 'codex')).toBeUndefined();
});

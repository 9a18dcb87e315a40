import {
  chmod,
  chown,
  lstat,
  mkdir,
  readdir,
  readFile,
  rm,
  stat,
  symlink,
  truncate,
  writeFile,
} from 'node:fs/promises';
import { dirname, join } from 'node:path';

import { type TempDir, tempDir } from '@aepkit/testkit';
import { needs, stubHome } from '@aepkit/testkit/system';
import { afterEach, describe, expect, it, vi } from 'vitest';

import {
  describeProblem,
  type HookStatus,
  hookStatus,
  installHooks,
  uninstallHooks,
} from '../../src/hooks.js';
import { type Agent, AGENTS } from '../../src/index.js';
import { RECORD_FILE, recordFolder, writeRecordFile } from '../../src/install-record.js';
import { replaceSettings } from '../../src/settings-file.js';
import { connect } from '../connect.js';
import { eventsOf } from '../example.js';

const MODEL =
  '{\n  "model": "x",\n  "hooks": {\n    "Stop": [\n      { "matcher": "", "hooks": [{ "type": "command", "command": "mine", "timeout": 60 }] }\n    ]\n  }\n}\n';
const program = join(import.meta.dirname, '../../../../../apps/cli/bin/aep.js');

/** Files in which only our hooks may change. */
const FILES: Readonly<Record<string, string | undefined>> = {
  absent: undefined,
  empty: '',
  blank: ' \n',
  'an empty object': '{}',
  'an empty object over two lines': '{\n}\n',
  'an empty list of hooks': '{ "hooks": {} }\n',
  'an empty list of a hook': '{\n  "hooks": {\n    "Stop": []\n  }\n}\n',
  'hooks of others': MODEL,
  CRLF: MODEL.replaceAll('\n', '\r\n'),
  tabs: MODEL.replaceAll('  ', '\t'),
  'no final newline': MODEL.trimEnd(),
  'odd indentation':
    '{\n      "a": [1,\n 2],\n\t"hooks" : {\n "Stop":[\n\n]  ,\n   "PreToolUse": [ ] } }\n\n\n',
  comments:
    '// top\n{\n  "a": 1, // one\n  /* two */ "hooks": { // three\n  }, // four\n} // end\n',
  'a byte order mark': `\ufeff${MODEL}`,
  'one line': JSON.stringify(JSON.parse(MODEL)),
};

/** Creates a home folder in which this process looks for agents and settings. */
async function home(): Promise<TempDir> {
  const dir = await tempDir();
  for (const name of [
    'AEP_STATE',
    'AEP_DATA',
    'XDG_STATE_HOME',
    'XDG_DATA_HOME',
    'CLAUDE_CONFIG_DIR',
    'CODEX_HOME',
    'GEMINI_CLI_HOME',
  ]) {
    vi.stubEnv(name, undefined);
  }
  stubHome(dir.path);
  vi.stubEnv('PATH', '/usr/bin:/bin');
  return dir;
}

/** Puts a program into the home folder that prints a version. */
async function installAgent({ file }: TempDir, name: string, version: string): Promise<void> {
  await mkdir(file('.local/bin'), { recursive: true });
  await writeFile(file(`.local/bin/${name}`), `#!/bin/sh\necho '${version}'\n`, { mode: 0o755 });
}

const read = (path: string): Promise<string | undefined> =>
  readFile(path, 'utf8').catch(() => undefined);
const namesOf = ({ hooks }: HookStatus): string[] => hooks.map(({ event }) => event);

async function write(path: string, text: string): Promise<void> {
  await mkdir(dirname(path), { recursive: true });
  await writeFile(path, text);
}

afterEach(() => {
  vi.unstubAllEnvs();
});

describe('installHooks and uninstallHooks', () => {
  it.each(Object.entries(FILES))(
    'leave a settings file as it was to the byte: %s',
    async (_name, text) => {
      await using dir = await home();
      const file = dir.file('.claude/settings.json');
      await mkdir(dirname(file));
      if (text !== undefined) await writeFile(file, text);
      const { before, after, backup } = await installHooks('claude-code', { program });
      expect([
        before,
        await read(file),
        backup === undefined ? undefined : await read(backup),
      ]).toEqual([text, after, text]);
      expect((await hookStatus('claude-code')).hooks).toHaveLength(21);
      expect(await installHooks('claude-code', { program })).toEqual({
        file,
        before: after,
        after,
      });
      await uninstallHooks('claude-code');
      expect(await read(file)).toBe(text);
      expect(await readdir(dirname(file))).toEqual(text === undefined ? [] : ['settings.json']);
    },
  );

  it('follow other options and back, and keep what a user changed meanwhile', async () => {
    await using dir = await home();
    const file = dir.file('.claude/settings.json');
    await write(file, MODEL);
    const { after = '' } = await installHooks('claude-code', { program });
    await installHooks('claude-code', { program, holdS: 55 });
    const { hooks } = await hookStatus('claude-code');
    // The terminal asks for permission meanwhile, but shows a form only afterwards.
    expect(hooks.find(({ event }) => event === 'PermissionRequest')).toMatchObject({
      command: expect.stringContaining('--hold 3600 --hold-subagents 55') as string,
      timeout: 3610,
    });
    expect(hooks.find(({ event }) => event === 'Elicitation')).toMatchObject({
      command: expect.stringContaining('--hold 55') as string,
      timeout: 65,
    });
    expect(hooks.find(({ event }) => event === 'Stop')).toMatchObject({ timeout: 5, group: 1 });
    await installHooks('claude-code', { program });
    expect(await read(file)).toBe(after);
    await writeFile(file, after.replace('"model": "x"', '"model": "y"'));
    await uninstallHooks('claude-code');
    expect(await read(file)).toBe(MODEL.replace('"x"', '"y"'));
    expect(await uninstallHooks('claude-code')).toMatchObject({
      before: MODEL.replace('"x"', '"y"'),
      after: MODEL.replace('"x"', '"y"'),
    });
  });

  it.each([true, false])(
    'upgrade hooks of an earlier version, and take them back to the byte, also without a record: %s',
    async (hasRecord) => {
      await using dir = await home();
      const file = dir.file('.claude/settings.json');
      await write(file, MODEL);
      const { after = '' } = await installHooks('claude-code', { program });
      const old = after.replace(
        /\{ test -s \S+ && \/bin\/sh .*? claude-code .*?null; \}"/g,
        '/usr/bin/node /opt/aep.js hook claude-code"',
      );
      await writeFile(file, old);
      await writeRecordFile(
        recordFolder('claude-code', file),
        RECORD_FILE,
        hasRecord ? JSON.stringify({ before: MODEL, after: old }) : '',
      );
      expect(await hookStatus('claude-code')).toMatchObject({
        hooks: { length: 21 },
        notes: [expect.stringContaining('aep agents connect claude-code'), expect.anything()],
      });
      await installHooks('claude-code', { program });
      expect([old.includes('launch'), await read(file)]).toEqual([false, after]);
      await writeFile(file, old);
      await writeRecordFile(
        recordFolder('claude-code', file),
        RECORD_FILE,
        hasRecord ? JSON.stringify({ before: MODEL, after: old }) : '',
      );
      await uninstallHooks('claude-code');
      expect(await read(file)).toBe(MODEL);
    },
  );

  it('write nothing with dryRun', async () => {
    await using dir = await home();
    await write(dir.file('.claude/settings.json'), MODEL);
    const { after } = await installHooks('claude-code', { program, dryRun: true });
    expect(after).toContain('PreToolUse');
    expect([await read(dir.file('.claude/settings.json')), await readdir(dir.path)]).toEqual([
      MODEL,
      ['.claude'],
    ]);
    await installHooks('claude-code', { program });
    expect(await uninstallHooks('claude-code', { dryRun: true })).toMatchObject({
      before: after,
      after: MODEL,
    });
    expect(await read(dir.file('.claude/settings.json'))).toBe(after);
  });

  it('follow links, and keep permissions', async () => {
    needs('symbolic links');
    await using dir = await home();
    const [file, real] = [dir.file('.claude/settings.json'), dir.file('dotfiles.json')];
    await mkdir(dirname(file));
    await symlink('../dotfiles.json', file);
    for (const text of [undefined, MODEL]) {
      if (text !== undefined) await writeFile(real, text, { mode: 0o640 });
      await installHooks('claude-code', { program });
      expect([(await lstat(file)).isSymbolicLink(), (await stat(real)).mode & 0o777]).toEqual([
        true,
        text === undefined ? 0o600 : 0o640,
      ]);
      await uninstallHooks('claude-code');
      expect(await read(real)).toBe(text);
    }
    expect((await stat(real)).mode & 0o777).toBe(0o640);
  });

  it('remove the folders that they created', async () => {
    await using dir = await home();
    vi.stubEnv('CODEX_HOME', dir.file('a/b'));
    expect((await installHooks('codex', { program })).file).toBe(dir.file('a/b/hooks.json'));
    await uninstallHooks('codex');
    expect(await readdir(dir.path)).toEqual(['.local']);
  });

  it('install finds the settings of Gemini CLI inside GEMINI_CLI_HOME', async () => {
    await using dir = await home();
    vi.stubEnv('GEMINI_CLI_HOME', dir.file('moved'));
    expect((await installHooks('gemini-cli', { program })).file).toBe(
      dir.file('moved/.gemini/settings.json'),
    );
  });

  it('do not write over the change of another program, and leave no draft', async () => {
    await using dir = await home();
    await writeFile(dir.file('s'), 'theirs');
    for (const after of ['ours', undefined]) {
      await expect(replaceSettings(dir.file('s'), { before: 'old', after })).rejects.toMatchObject({
        code: 'changed',
      });
    }
    await expect(
      replaceSettings(dir.file('s'), { before: undefined, after: 'ours' }),
    ).rejects.toMatchObject({ code: 'changed' });
    expect([await read(dir.file('s')), await readdir(dir.path)]).toEqual(['theirs', ['s']]);
  });

  it('leave a file alone that they cannot read or write', async () => {
    needs('file modes');
    await using dir = await home();
    const file = dir.file('.claude/settings.json');
    await write(file, '');
    await truncate(file, 5_000_000);
    await expect(installHooks('claude-code', { program })).rejects.toMatchObject({
      code: 'unreadable',
      message: `${file} cannot be read: it is larger than 1048576 bytes`,
    });
    await writeFile(file, Buffer.from([0x7b, 0xff, 0x7d]));
    await expect(installHooks('claude-code', { program })).rejects.toMatchObject({
      code: 'unreadable',
    });
    expect(await readFile(file)).toEqual(Buffer.from([0x7b, 0xff, 0x7d]));
    await mkdir(dir.file('.gemini/settings.json'), { recursive: true });
    await expect(installHooks('gemini-cli', { program })).rejects.toMatchObject({
      code: 'unreadable',
    });
    await writeFile(dir.file('.codex'), '');
    await expect(installHooks('codex', { program })).rejects.toMatchObject({ name: 'HookError' });
    if (process.getuid?.() === 0) return;
    await writeFile(file, MODEL);
    await chmod(file, 0o444);
    await expect(installHooks('claude-code', { program })).rejects.toMatchObject({
      code: 'unwritable',
    });
  });
});

describe('installHooks', () => {
  it('leaves the settings alone if it cannot record the change', async () => {
    await using dir = await home();
    await writeFile(dir.file('state'), '');
    vi.stubEnv('AEP_STATE', dir.file('state'));
    await expect(installHooks('codex', { program })).rejects.toMatchObject({
      code: 'unwritable',
      message: expect.stringContaining('AEP_STATE'),
    });
    expect(await read(dir.file('.codex/hooks.json'))).toBeUndefined();
  });

  it('does not search the current folder for the agent if PATH is not set', async () => {
    needs('sh');
    await using dir = await home();
    await installAgent(dir, 'claude', '');
    await writeFile(dir.file('.local/bin/claude'), '#!/bin/sh\necho "$PATH" > "$HOME/searched"\n');
    vi.stubEnv('PATH', undefined);
    await installHooks('claude-code', { program });
    expect(await read(dir.file('searched'))).toBe(`/usr/bin:/bin:${dir.file('.local/bin')}\n`);
  });

  it('installs only hooks that an old version of the agent knows, since it ignores all settings because of others', async () => {
    needs('sh');
    await using dir = await home();
    await installAgent(dir, 'claude', '2.0.50 (Claude Code)');
    await installHooks('claude-code', { program });
    const old = await hookStatus('claude-code');
    expect([namesOf(old).sort(), old.problems, old.missing]).toEqual([
      [
        'Notification',
        'PermissionRequest',
        'PostToolUse',
        'PreCompact',
        'PreToolUse',
        'SessionEnd',
        'SessionStart',
        'Stop',
        'SubagentStart',
        'SubagentStop',
        'UserPromptSubmit',
      ],
      [],
      [],
    ]);
    await expect(
      installHooks('claude-code', { program, events: ['StopFailure'] }),
    ).rejects.toMatchObject({ code: 'unsupported' });

    await installAgent(dir, 'claude', '2.1.101 (Claude Code)');
    expect((await hookStatus('claude-code')).missing).toContain('StopFailure');
    await installHooks('claude-code', { program });
    expect(await hookStatus('claude-code')).toMatchObject({ missing: [], problems: [] });
    await installAgent(dir, 'claude', '2.1.70 (Claude Code)');
    expect((await hookStatus('claude-code')).problems.map(describeProblem)).toEqual([
      'Claude Code ignores this whole file, because version 2.1.70 does not know the hook "StopFailure"',
    ]);
  });

  it('installs all hooks if it cannot find the agent, and the status says so', async () => {
    await using _dir = await home();
    await installHooks('claude-code', { program });
    expect(await hookStatus('claude-code')).toMatchObject({
      missing: [],
      problems: [],
      notes: [expect.stringContaining('before 2.1.101')],
    });
  });

  it("the status names the agent's program if it was found, but isn't trusted", async () => {
    needs('sh');
    await using dir = await home();
    const folder = dir.file('shop/node_modules/.bin');
    await mkdir(folder, { recursive: true });
    await writeFile(`${folder}/claude`, '#!/bin/sh', { mode: 0o700 });
    vi.stubEnv('PATH', folder);
    await installHooks('claude-code', { program });
    const { notes } = await hookStatus('claude-code');
    expect(notes).toEqual([expect.stringContaining(`won't run ${folder}/claude, which`)]);
  });

  it('rejects a data folder in which other users could replace the launcher', async () => {
    needs('file modes');
    await using dir = await home();
    await using other = await tempDir();
    await chmod(other.path, 0o777);
    await expect(installHooks('codex', { program, data: other.file('data') })).rejects.toThrow(
      `other users can change ${other.path}`,
    );
    expect(await read(dir.file('.codex/hooks.json'))).toBeUndefined();
    await chmod(other.path, 0o1777);
    await installHooks('codex', { program, data: other.file('data') });
  });

  it('a group may write above the hook folder only if it is the private group of the owner', async () => {
    needs('file modes');
    await using dir = await home();
    await using other = await tempDir();
    await chmod(other.path, 0o775);
    // The group of root always passes.
    if (process.getuid?.() === 0) await chown(other.path, 0, 4242);
    const { uid, gid } = await stat(other.path);
    vi.stubEnv('PATH', dir.path);
    const installWith = async (group: string): Promise<unknown> => {
      await writeFile(
        dir.file('id'),
        `#!/bin/sh\necho 'uid=${uid}(kim) gid=${gid}(${group}) groups=1(kim)'`,
        { mode: 0o755 },
      );
      return installHooks('codex', { program, data: other.file('data') });
    };
    await expect(installWith('staff')).rejects.toThrow(`chmod go-w ${other.path}`);
    await installWith('kim');
  });

  it('writes no path of this machine into the settings of a project', async () => {
    needs('sh');
    await using dir = await home();
    for (const agent of ['claude-code', 'codex', 'gemini-cli']) {
      const { file, after } = await installHooks(agent, { program, project: dir.file('work') });
      expect([
        dirname(dirname(file)),
        after?.includes(dir.path),
        after?.includes(program),
        after?.includes(process.execPath),
      ]).toEqual([dir.file('work'), false, false, false]);
      const status = await hookStatus(agent, { project: dir.file('work') });
      expect([status.hooks[0]?.command, status.problems.map(describeProblem).join()]).toEqual([
        expect.stringMatching(/ && \/bin\/sh "\$HOME\/\.local\//),
        expect.not.stringContaining('hooks need'),
      ]);
    }
  });

  it('uses the unit of the agent for timeouts, and its limits', async () => {
    await using _dir = await home();
    await installHooks('codex', { program, holdS: 55 });
    await installHooks('gemini-cli', { program, events: ['AfterTool', 'AfterModel'] });
    const timeouts = [
      ...(await hookStatus('codex')).hooks,
      ...(await hookStatus('gemini-cli')).hooks,
    ].map(({ event, timeout }) => [event, timeout]);
    expect(timeouts).toEqual(
      expect.arrayContaining([
        ['Stop', 5],
        ['SessionEnd', 3],
        ['Interrupt', 3],
        ['PermissionRequest', 65],
        ['AfterTool', 5000],
        ['AfterModel', 5000],
      ]),
    );
  });

  it.each([
    ['gemini-cli', { holdS: 5 }, "doesn't let hooks answer"],
    ['claude-code', { holdS: 3601 }, 'at most 3600 seconds'],
    ['claude-code', { events: ['Stop', 'WorktreeCreate'] }, 'has no hook "WorktreeCreate"'],
    ['constructor', {}, 'Supported agents: claude-code, codex, gemini-cli'],
  ])('rejects what %s does not support: %o', async (agent, options, message) => {
    await using dir = await home();
    await expect(installHooks(agent, { program, ...options })).rejects.toMatchObject({
      code: 'unsupported',
      message: expect.stringContaining(message) as string,
    });
    expect(await readdir(dir.path)).toEqual([]);
  });
});

describe('hookStatus', () => {
  /** Problems of an installation after the settings of the agent got more members. */
  async function problemsWith(agent: string, more: object): Promise<readonly string[]> {
    const { file, after = '' } = await installHooks(agent, { program });
    const { hooks, ...rest } = JSON.parse(after) as { hooks: object };
    const { hooks: moreHooks = {}, ...others } = more as { hooks?: object };
    await writeFile(
      file,
      JSON.stringify({ ...rest, ...others, hooks: { ...hooks, ...moreHooks } }),
    );
    return (await hookStatus(agent)).problems.map(describeProblem);
  }

  const command = { type: 'command', command: 'x' };

  // Each was tried with Claude Code 2.1.332: it ignores such a file completely.
  it.each<[string, unknown]>([
    ['hooks.Setup[0].matcher', [{ matcher: { tools: ['Bash'] }, hooks: [command] }]],
    ['hooks.Setup[0].matcher', [{ matcher: null, hooks: [command] }]],
    ['hooks.Setup[0]', [{ matcher: 'x' }]],
    ['hooks.Setup[1]', [{ hooks: [command] }, 'x']],
    ['hooks.Setup[0].hooks[1]', [{ hooks: [command, { type: 'command' }] }]],
    ['hooks.Setup[0].hooks[0]', [{ hooks: [{ command: 'x' }] }]],
    ['hooks.Setup[0].hooks[0]', [{ hooks: [{ ...command, timeout: '5' }] }]],
    ['hooks.Setup[0].hooks[0]', [{ hooks: [{ ...command, timeout: 0 }] }]],
    ['hooks.Setup', {}],
  ])(
    'names the entry of another tool that makes Claude Code ignore the file: %s',
    async (path, groups) => {
      await using _dir = await home();
      expect(await problemsWith('claude-code', { hooks: { Setup: groups } })).toEqual([
        `Claude Code ignores this whole file, because ${path} is not valid`,
      ]);
    },
  );

  it('counts hooks of the previous release as outdated, since their permission prompts do not wait', async () => {
    needs('sh');
    await using _dir = await home();
    const { file, after = '' } = await installHooks('claude-code', { program });
    expect(await hookStatus('claude-code')).toMatchObject({ outdated: false });
    await writeFile(file, after.replace(' --hold 3600', ''));
    expect(await hookStatus('claude-code')).toMatchObject({ outdated: true, problems: [] });
  });

  it('accepts entries of other tools that the agent accepts', async () => {
    await using dir = await home();
    await installAgent(dir, 'claude', '2.1.332');
    expect(
      await problemsWith('claude-code', {
        hooks: {
          Setup: [{ hooks: [{ type: 'http', url: 'http://localhost' }], note: 1 }],
          _Stop: [],
          _note: 'off for now',
        },
      }),
    ).toEqual([]);
    expect(
      (
        await problemsWith('codex', {
          hooks: { PreCompact: [{ matcher: null, hooks: [command] }] },
        })
      ).filter((problem) => problem.includes('ignores')),
    ).toEqual([]);
    expect(await problemsWith('gemini-cli', { hooks: { BeforeModel: 'x' } })).toEqual([]);
  });

  it('names hooks that another tool renamed, unless the version of the agent skips them', async () => {
    needs('sh');
    await using _dir = await home();
    expect(await problemsWith('claude-code', { hooks: { _PostToolUse: [] } })).toEqual([
      'Claude Code ignores this whole file, because older versions do not know the hook "_PostToolUse"',
    ]);
  });

  it.each<[string, object, string]>([
    ['claude-code', { disableAllHooks: true }, 'turned off'],
    ['gemini-cli', { hooksConfig: { enabled: false } }, 'hooks are turned off'],
    [
      'gemini-cli',
      { hooksConfig: { enabled: true, disabled: ['aepkit'] } },
      'hooks are turned off',
    ],
    ['gemini-cli', { hooks: { disabled: ['aepkit'] } }, 'hooks are turned off'],
    ['gemini-cli', { tools: { enableHooks: false } }, 'hooks are turned off'],
    ['codex', { version: 1 }, 'does not know "version"'],
  ])(
    'finds the switch that keeps hooks of %s from running: %j',
    async (agent, settings, message) => {
      await using _dir = await home();
      expect((await problemsWith(agent, settings)).join()).toContain(message);
    },
  );

  it('is not misled by switches for others, or in a comment', async () => {
    await using _dir = await home();
    const { file, after = '' } = await installHooks('gemini-cli', { program });
    await writeFile(
      file,
      after.replace(
        '{',
        '{ // "hooksConfig": { "enabled": false }\n"hooksConfig": { "disabled": ["other"] },',
      ),
    );
    expect(await hookStatus('gemini-cli')).toMatchObject({ hooks: { length: 7 }, problems: [] });
  });

  it('tells which hooks Codex runs', async () => {
    await using dir = await home();
    const { file } = await installHooks('codex', { program, events: ['Stop', 'PreToolUse'] });
    const config = dir.file('.codex/config.toml');
    const state = (event: string, line: string): string =>
      `[hooks.state."${file}:${event}:0:0"]\n${line}\n`;
    const problems = async (text: string): Promise<readonly string[]> => {
      await writeFile(config, text);
      return (await hookStatus('codex')).problems.map(describeProblem);
    };
    const trusted = 'trusted_hash = "sha256:x"';
    expect(await problems('')).toEqual([
      'Codex skips 2 of 2 hooks until you trust them: start codex and enter /hooks',
    ]);
    expect(await problems(state('stop', trusted) + state('pre_tool_use', trusted))).toEqual([]);
    expect(
      await problems(state('stop', trusted) + state('pre_tool_use', `enabled = false\n${trusted}`)),
    ).toEqual(['1 of 2 hooks are turned off in Codex: enter /hooks there']);
    expect((await problems(`[features]\nhooks = false\n${state('stop', trusted)}`))[0]).toContain(
      `[features] hooks = false in ${config}`,
    );
    expect((await problems('['))[0]).toBe(`${config} is not valid`);
  });

  it('names what is missing in the hook folder: launcher, hook command, Node', async () => {
    needs('sh');
    await using dir = await home();
    const options = { program, data: dir.file('data') };
    await installHooks('claude-code', options);
    vi.stubEnv('PATH', '/nowhere');
    expect((await hookStatus('claude-code')).problems).toEqual([]);
    await writeFile(dir.file('data/hook/launch'), '');
    await rm(dir.file('data/hook/aep.mjs'));
    await rm(dir.file('data/hook/node'));
    expect((await hookStatus('claude-code')).problems.map(describeProblem)).toEqual([
      ...['launch', 'aep.mjs'].map(
        (name) =>
          `hooks need ${dir.file('data/hook', name)}, which is missing. Run: aep agents connect claude-code`,
      ),
      expect.stringContaining('hooks need Node.js'),
    ]);
    await installHooks('claude-code', options);
    expect((await hookStatus('claude-code')).problems).toEqual([]);
  });

  it.each([
    ['claude-code', '.claude/settings.local.json', '{"disableAllHooks":true}', '"disableAllHooks"'],
    ['codex', '.codex/config.toml', '[features]\nhooks = false', '[features] hooks = false'],
    [
      'gemini-cli',
      '.gemini/settings.json',
      '{"hooksConfig":{"enabled":false}}',
      '"hooksConfig.enabled"',
    ],
  ])(
    'finds the switch of %s in %s of a project, only for agents that run there',
    async (agent, name, text, told) => {
      await using dir = await home();
      await installHooks(agent, { program });
      await write(dir.file('work', name), text);
      const problems = async (folder?: string) =>
        (await hookStatus(agent, { folder })).problems.map(describeProblem).join('\n');
      expect(await problems(dir.file('work'))).toContain(`${told} in ${dir.file('work', name)}`);
      expect(await problems()).not.toContain(told);
    },
  );

  it('lets a stronger file turn the hooks on again, but not against the policy of an organization', async () => {
    await using dir = await home();
    await mkdir(dir.file('.claude'));
    await writeFile(dir.file('.claude/settings.json'), '{"disableAllHooks":true}');
    await writeFile(dir.file('.claude/settings.local.json'), '{"disableAllHooks":false}');
    await installHooks('claude-code', { program });
    expect((await hookStatus('claude-code')).problems).toHaveLength(1);
    expect((await hookStatus('claude-code', { folder: dir.path })).problems).toEqual([]);
    await writeFile(dir.file('.claude/remote-settings.json'), '{"allowManagedHooksOnly":true}');
    const { problems } = await hookStatus('claude-code', { folder: dir.path });
    expect(problems.map(describeProblem)).toEqual([
      `your organization allows only its own hooks: "allowManagedHooksOnly" in ${dir.file('.claude/remote-settings.json')}`,
    ]);
  });

  it('names programs that are gone, timeouts in a wrong unit, and comments that the agent does not accept', async () => {
    await using dir = await home();
    const { file, after = '' } = await installHooks('claude-code', { program, holdS: 30 });
    await rm(dir.file('.local/share/aepkit/hook/launch'));
    await writeFile(
      file,
      after
        .replace('{', '{ // x\n')
        .replace('"timeout": 5', '"timeout": 100000')
        .replace('"timeout": 40', '"timeout": 30'),
    );
    expect((await hookStatus('claude-code')).problems.map(describeProblem)).toEqual([
      'Claude Code ignores this whole file, because it contains comments or trailing commas',
      `hooks need ${dir.file('.local/share/aepkit/hook/launch')}, which is missing. Run: aep agents connect claude-code`,
      'the timeout of SessionStart is 100000 seconds. Run: aep agents connect claude-code',
      'the timeout of Elicitation is 30 seconds. Run: aep agents connect claude-code',
    ]);
  });

  it('hookStatus accepts a hook without a timeout, also if the agent counts in milliseconds', async () => {
    await using _ = await home();
    const { file, after = '' } = await installHooks('gemini-cli', { program });
    await writeFile(file, after.replace(/,\s*"timeout": \d+/, ''));
    const { hooks, problems } = await hookStatus('gemini-cli');
    expect([hooks[0]!.timeout, problems]).toEqual([undefined, []]);
  });

  it('reports a file that it cannot read as a problem', async () => {
    await using dir = await home();
    await write(dir.file('.claude/settings.json'), '{');
    expect(await hookStatus('claude-code')).toMatchObject({
      hooks: [],
      problems: [
        {
          code: 'invalid-settings',
          message: expect.stringMatching(/^the file is not valid JSON: .* at line 1, column 2$/),
        },
      ],
    });
  });
});

it('a new agent is one package and one line', async () => {
  await using dir = await home();
  const agents = AGENTS as Map<string, () => Promise<Agent>>;
  agents.set('new-agent', () => import('../new-agent.js'));
  try {
    expect(await eventsOf('new-agent', { session_id: 's', hook_event_name: 'Prompt' })).toEqual([
      expect.stringContaining('"type":"run.started"'),
    ]);
    expect(await connect('new-agent', program)).toEqual([]);
    expect(await hookStatus('new-agent')).toMatchObject({
      title: 'New Agent',
      file: dir.file('.new-agent/settings.json'),
      hooks: [{ event: 'Prompt' }, { event: 'Done' }],
    });
    await uninstallHooks('new-agent');
    expect(await readdir(dir.path)).toEqual(['.local']);
  } finally {
    agents.delete('new-agent');
  }
});

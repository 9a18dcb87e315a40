import { once } from 'node:events';
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { dirname } from 'node:path';

import { AGENTS } from '@aepkit/agents';
import { tempDir } from '@aepkit/testkit';
import { writeFiles } from '@aepkit/testkit/commands';
import { needs } from '@aepkit/testkit/system';
import { describe, expect, it } from 'vitest';

import { aepIn } from '../../support.js';

const MODEL = '{\n  "model": "x"\n}\n';

describe('aep agents', () => {
  it('install changes the settings and uninstall restores them, and both name the backup', async () => {
    needs('sh');
    await using home = await tempDir();
    const aep = aepIn(home.path);
    const file = home.file('.claude/settings.json');
    await mkdir(dirname(file));
    await writeFile(file, MODEL);
    const installed = await aep.run(['agents', 'connect', 'claude-code', '--hold', '30']);
    expect(installed).toMatchObject({
      code: 0,
      stdout: '',
      stderr: expect.stringContaining(`Claude Code has 21 hooks in ${file}\n`) as string,
    });
    expect(
      await readFile(/^backup of the original: (.*)$/m.exec(installed.stderr)?.[1] ?? '', 'utf8'),
    ).toBe(MODEL);
    expect(await readFile(file, 'utf8')).toContain(
      ` && /bin/sh ${home.file('.local/share/aepkit/hook/launch')} claude-code --hold 30 2>/dev/null || /bin/sh -c 'command -p cat' >/dev/null; }"`,
    );
    expect(installed.stderr).toContain('To import past ones, run: aep history import --from all\n');
    const { stderr: again } = await aep.run(['agents', 'connect', 'claude-code', '--hold', '30']);
    expect(again).toContain('nothing to do');
    expect(again).not.toContain('aep history import');
    expect(await aep.run(['agents', 'disconnect', 'claude-code'])).toMatchObject({ code: 0 });
    expect(await readFile(file, 'utf8')).toBe(MODEL);
    expect((await aep.run(['agents', 'disconnect', 'claude-code'])).stderr).toContain(
      'nothing to do',
    );
  });

  it('install and uninstall with --dry-run only show the change', async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    const file = home.file('.claude/settings.json');
    await mkdir(dirname(file));
    await writeFile(file, MODEL);
    const { stdout, stderr } = await aep.run([
      'agents',
      'connect',
      'claude-code',
      '--events',
      'Stop',
      'PreToolUse',
      '--dry-run',
    ]);
    expect(stdout).toContain(`--- ${file}\n+++ ${file}\n@@ `);
    expect(stdout).toMatch(/^\+ {4}"PreToolUse": \[$/m);
    expect(stdout.split('\n').filter((line) => /^-(?!--)/.test(line))).toEqual(['-  "model": "x"']);
    expect(stderr).toBe('dry run: nothing was written\n');
    expect([await readFile(file, 'utf8'), await readdir(home.path)]).toEqual([MODEL, ['.claude']]);
  });

  it('install with --project writes to the current folder, and warns if the user has hooks as well', async () => {
    needs('sh');
    await using home = await tempDir();
    const aep = aepIn(home.path);
    await mkdir(home.file('work'));
    await aep.run(['agents', 'connect', 'codex']);
    const exit = await aep.run(['agents', 'connect', 'codex', '--project'], {
      cwd: home.file('work'),
    });
    expect(exit).toMatchObject({
      code: 0,
      stderr: expect.stringContaining(
        'everything is reported twice. Remove one: aep agents disconnect codex\n',
      ) as string,
    });
    expect(await readFile(home.file('work/.codex/hooks.json'), 'utf8')).toContain(
      String.raw` && /bin/sh \"$HOME/.local/share/aepkit/hook/launch\" codex 2>/dev/null || /bin/sh -c 'command -p cat' >/dev/null"`,
    );
    await aep.run(['agents', 'disconnect', 'codex', '--project'], { cwd: home.file('work') });
    expect(await readdir(home.file('work'))).toEqual([]);
  });

  it('install and uninstall with --all change every agent that is found, and report those that fail', async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    expect(await aep.run(['agents', 'connect', '--all'])).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('find any of these agents') as string,
    });
    for (const [file, text] of [
      ['.claude/settings.json', '{'],
      ['.gemini/settings.json', '{}'],
    ] as const) {
      await mkdir(dirname(home.file(file)));
      await writeFile(home.file(file), text);
    }
    expect(await aep.run(['agents', 'connect', '--all'])).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(
        /claude-code: .* is not valid JSON[^]*Gemini CLI has 7 hooks/,
      ) as string,
    });
    expect((await readdir(home.path)).includes('.codex')).toBe(false);
    await writeFile(home.file('.claude/settings.json'), '{}');
    expect(await aep.run(['agents', 'disconnect', '--all'])).toMatchObject({ code: 0 });
    expect(await readFile(home.file('.gemini/settings.json'), 'utf8')).toBe('{}');
  });

  it.each([
    [['connect', 'bogus']],
    [['connect']],
    [['connect', 'codex', '--all']],
    [['connect', 'claude-code', '--hold', '0']],
    [['connect', 'gemini-cli', '--hold', '5']],
    [['list', 'bogus']],
  ])('aep agents rejects %j as wrong usage', async (args) => {
    await using home = await tempDir();
    expect(await aepIn(home.path).run(['agents', ...args])).toMatchObject({ code: 2, stdout: '' });
    expect(await readdir(home.path)).toEqual([]);
  });

  it('install explains AEP_URL if it is set, and how to answer Codex in aepkit unless that was chosen', async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    const { stderr } = await aep.run(['agents', 'connect', 'codex'], {
      env: { AEP_URL: 'http://127.0.0.1:9000' },
    });
    expect(stderr).toContain(
      "set AEP_URL=http://127.0.0.1:9000 wherever you start Codex, because hooks inherit the agent's environment\n",
    );
    expect(stderr).toContain('aep agents connect codex --hold 60');
    expect((await aep.run(['agents', 'connect', 'codex', '--hold', '60'])).stderr).not.toMatch(
      /--hold|AEP_URL/,
    );
  });

  it('status shows the hooks and their problems, and whether a monitor answers', async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    const none = await aep.run(['agents', 'list', 'claude-code'], {
      env: { AEP_URL: 'http://127.0.0.1:9' },
    });
    expect(none).toMatchObject({
      code: 1,
      stdout: expect.stringMatching(/not installed[^]*isn't responding/) as string,
    });
    expect((await aep.run(['agents', 'connect', 'claude-code'])).stderr).not.toContain('--hold');
    const server = createServer((_request, response) => response.writeHead(404).end());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { code, stdout } = await aep.run(['agents', 'list', 'claude-code'], {
      env: { AEP_URL: `http://127.0.0.1:${(server.address() as AddressInfo).port}` },
    });
    server.close();
    expect(code).toBe(1);
    expect(await aep.run(['agents', 'list'])).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(
        /: 21 hooks\n(?: .*\n)?not connected: .*codex.*\nmonitor /,
      ) as string,
    });
    expect(stdout).toMatch(/^claude-code {2}user {2}.*\.claude\/settings\.json: 21 hooks$/m);
    expect(stdout).toContain("doesn't accept hook calls");
    await writeFile(
      home.file('.claude/settings.json'),
      (await readFile(home.file('.claude/settings.json'), 'utf8')).replace(
        '{',
        '{ "disableAllHooks": true,',
      ),
    );
    expect(await aep.run(['agents', 'list', 'claude-code'])).toMatchObject({
      code: 1,
      stdout: expect.stringContaining('  problem: hooks are turned off') as string,
    });
    const { scopes } = JSON.parse((await aep.run(['agents', 'list', '--json'])).stdout) as {
      scopes: { agent: string; scope: string; hooks: object[] }[];
    };
    expect(scopes.map(({ agent, scope, hooks }) => [agent, scope, hooks.length])).toEqual(
      [...AGENTS.keys()].flatMap((agent) => [
        [agent, 'user', agent === 'claude-code' ? 21 : 0],
        [agent, 'project', 0],
      ]),
    );
  });
});

it('connect and disconnect with --add-on change only that add-on, and nothing in a dry run', async () => {
  await using home = await tempDir();
  await writeFiles(home, { '.claude/settings.json': MODEL });
  const change = async (verb: string, ...flags: string[]): Promise<string> => {
    const { code } = await aepIn(home.path).run(['agents', verb, 'claude-code', ...flags]);
    expect(code).toBe(0);
    return await readFile(home.file('.claude/settings.json'), 'utf8');
  };
  const addOn = ['--add-on', 'status-line'];
  const withHooks = await change('connect');
  expect(await change('connect', ...addOn, '--dry-run')).toBe(withHooks);
  const withBoth = await change('connect', ...addOn);
  expect(withBoth).toContain('statusLine');
  expect(await change('disconnect', ...addOn, '--dry-run')).toBe(withBoth);
  expect(await change('disconnect', '--dry-run')).toBe(withBoth);
  expect(await change('disconnect', ...addOn)).toBe(withHooks);
});

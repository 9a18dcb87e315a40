import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';

import { launchNode } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { expect, it, vi } from 'vitest';

import { describeProblem, hookStatus, installHooks, uninstallHooks } from '../../src/hooks.js';
import { agentFolder, inHome } from '../../src/installed-agent.js';
import { transcriptLines } from '../../src/transcripts.js';
import { agents, emptyHome } from '../recorded.js';

const program = import.meta.filename;
const withPlugin = agents.filter(({ hookSettings }) => hookSettings.emptyPlugin !== undefined);
const withHookCommands = agents.filter((agent) => !withPlugin.includes(agent));

it.for(agents)(
  '$name is found by its folder, and uninstall leaves no file there or in a project',
  async ({ name, hookSettings }) => {
    const home = await emptyHome();
    expect(await hookStatus(name)).toMatchObject({ found: false });
    const projects = hookSettings.isUserOnly === true ? [] : [home.file('shop')];
    for (const project of [undefined, ...projects]) {
      const folder = project ?? agentFolder(hookSettings);
      await mkdir(folder, { recursive: true });
      expect(await hookStatus(name)).toMatchObject({ found: true, hooks: [] });
      const { after } = await installHooks(name, { program, project });
      if (project !== undefined) expect(after).not.toContain(home.path);
      expect(await installHooks(name, { program, project })).toMatchObject({
        before: after,
        after,
      });
      expect(await hookStatus(name, { project })).toMatchObject({
        hooks: { 0: {} },
        outdated: false,
      });
      await uninstallHooks(name, { project });
      expect(await readdir(folder)).toEqual([]);
    }
  },
);

it.for(withHookCommands)(
  'uninstall gives the settings of $name back to the byte',
  async ({ name }) => {
    await emptyHome();
    const { file } = await hookStatus(name);
    const mine = file.endsWith('.toml') ? '\ufeffname="Zoë"\r\n\r\n' : '{\r\n\t"name" :"Zoë"\r\n}';
    await mkdir(dirname(file), { recursive: true });
    await writeFile(file, mine);
    await installHooks(name, { program });
    expect(await readFile(file, 'utf8')).toContain(name);
    await uninstallHooks(name);
    expect(await readFile(file, 'utf8')).toBe(mine);
  },
);

it('each project hook of Copilot CLI has a line for Windows', async () => {
  const name = 'copilot-cli';
  const project = (await emptyHome()).path;
  const { after = '' } = await installHooks(name, { program, project });
  const { hooks } = await hookStatus(name, { project });
  expect(after.match(/"powershell": "if \(Test-Path /g)).toHaveLength(hooks.length);
});

it.for(withPlugin)(
  'the plugin file of $name still loads silently when aepkit is gone, and status says what is missing',
  async ({ name }) => {
    needs('POSIX paths');
    const home = await emptyHome();
    const { after = '' } = await installHooks(name, {
      program,
      data: home.file(`it's "my" #data`),
    });
    await writeFile(
      home.file('load.mjs'),
      `${after}\nconsole.log(aepkit?.plugin === undefined ? 'empty' : 'real');`,
    );
    const load = () => launchNode(home.file('load.mjs')).exit;
    const { hooks, problems } = await hookStatus(name);
    expect([problems, await load()]).toMatchObject([[], { code: 0, stdout: 'real\n', stderr: '' }]);
    await rm(hooks[0]?.command ?? '');
    expect(await load()).toMatchObject({ code: 0, stdout: 'empty\n', stderr: '' });
    expect((await hookStatus(name)).problems.map(describeProblem)).toEqual([
      expect.stringContaining(`${name}.mjs, which is missing. Run: aep agents connect`),
    ]);
  },
);

it.for(withPlugin)(
  'a plugin of $name that the user wrote is neither replaced nor removed',
  async ({ name }) => {
    await emptyHome();
    const { file } = await hookStatus(name);
    await mkdir(dirname(file), { recursive: true });
    await writeFile(file, 'mine');
    await expect(installHooks(name, { program })).rejects.toMatchObject({
      code: 'invalid-settings',
    });
    await uninstallHooks(name);
    expect(await readFile(file, 'utf8')).toBe('mine');
  },
);

it('the XDG variables move only folders of their own kind', async () => {
  needs('POSIX paths');
  const home = await emptyHome();
  vi.stubEnv('XDG_CONFIG_HOME', '/elsewhere');
  expect(['.config/a', '.local/share/a'].map(inHome)).toEqual([
    '/elsewhere/a',
    home.file('.local/share/a'),
  ]);
});

it('a broken database or JSON file is rejected like a file that cannot be read, so an import continues', async () => {
  const file = (await emptyHome()).file('broken.json');
  await writeFile(file, '{"messages":');
  for (const agent of ['opencode', 'cline']) {
    await expect(
      transcriptLines({ agent, path: file, bytes: 1, modifiedAt: 0 }).next(),
    ).rejects.toThrow(/JSON|not a database/);
  }
});

it.for(agents)('$name says which requests need --hold, if any do', ({ adapter, hookSettings }) => {
  const needsHold = Object.values(adapter.requestHooks).includes('afterwards');
  expect(hookSettings.heldRequests !== undefined).toBe(needsHold);
});

// The routes with which the page changes the settings of agents.
import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';

import type { Installation } from '@aepkit/agents/installation';
import { fakeService, startPlugins } from '@aepkit/endpoint/testing';
import { DATA_FOLDER } from '@aepkit/history/storage';
import type { AgentSetup } from '@aepkit/model/api';
import { needs } from '@aepkit/testkit/system';
import { expect, it, onTestFinished, vi } from 'vitest';

import { apiPlugin } from '../../../../src/core/index.js';
import { PROGRAM } from '../../../../src/live/setup/program.js';
import { setupPlugin } from '../../../../src/live/setup/setup-routes.js';
import { freshHome } from '../../../live/fakes.js';

const SETTINGS = '{\n  // mine\n  "theme": "dark"\n}\n';

async function start({ hasProgram = true } = {}) {
  const home = await freshHome();
  vi.stubEnv('PATH', '');
  const installation = {
    installCopy: vi.fn(),
    installForHooks: vi.fn(),
    commandStatus: vi.fn(() => ({})),
    addCommand: vi.fn(() => ({})),
  };
  const program = {
    hookCommand: import.meta.filename,
    installation: installation as unknown as Installation,
  };
  const endpoint = await startPlugins([
    apiPlugin,
    fakeService(DATA_FOLDER, home.file('data')),
    ...(hasProgram ? [fakeService(PROGRAM, program)] : []),
    setupPlugin,
  ]);
  onTestFinished(() => endpoint.close());
  const call = (method: string, path: string) =>
    endpoint.call<{ agent: AgentSetup; file: string; diff: string; error?: string }>(
      `${method} /api/setup${path}`,
    );
  return { home, installation, call };
}

it('connecting changes what the preview has shown, and disconnecting restores every byte', async () => {
  const { home, call } = await start();
  const file = home.file('.gemini/settings.json');
  const read = () => readFile(file, 'utf8');
  await mkdir(home.file('.gemini'));
  await writeFile(file, SETTINGS);
  expect((await call('GET', '')).body).toMatchObject({
    agents: {
      0: { agent: 'claude-code', found: false, connected: false },
      2: { agent: 'gemini-cli', title: 'Gemini CLI', file, found: true, connected: false },
    },
  });

  const { body: preview } = await call('GET', '/agents/gemini-cli/connect');
  expect(preview).toEqual({ file, diff: expect.stringContaining('+  "hooks": {') });
  const { body } = await call('POST', '/agents/gemini-cli/connect');
  expect(body.agent).toMatchObject({ connected: true, outdated: false, problems: [] });
  expect(await read()).toContain(home.file('data/hook/launch'));

  await writeFile(file, (await read()).replace('"SessionStart"', '"_SessionStart"'));
  expect((await call('GET', '')).body).toMatchObject({ agents: { 2: { outdated: true } } });
  await call('POST', '/agents/gemini-cli/connect');
  expect((await call('GET', '/agents/gemini-cli/disconnect')).body.diff).toContain('-  "hooks"');
  expect(await read()).toContain('"hooks"');
  expect((await call('POST', '/agents/gemini-cli/disconnect')).body.agent.connected).toBe(false);
  expect(await read()).toBe(SETTINGS);
});

it('no preview writes anything', async () => {
  needs('sh');
  const { home, installation, call } = await start();
  for (const path of ['connect', 'add-ons/mcp', 'add-ons/status-line']) {
    expect((await call('GET', `/agents/claude-code/${path}`)).body.diff).toContain('\n+');
  }
  await call('GET', '');
  await call('GET', '/command');
  expect(await readdir(home.path)).toEqual([]);
  for (const change of [
    installation.installCopy,
    installation.installForHooks,
    installation.addCommand,
  ]) {
    expect(change).not.toHaveBeenCalled();
  }
});

it('connecting again keeps the wait for an answer, unless a new one is chosen', async () => {
  const { call } = await start();
  const connect = async (query = '') =>
    (await call('POST', `/agents/codex/connect${query}`)).body.agent.holdS;
  expect(await connect()).toBeUndefined();
  expect(await connect('?holdS=55')).toBe(55);
  expect(await connect()).toBe(55);
  expect(await connect('?holdS=20')).toBe(20);
  expect(await connect('?holdS=0')).toBeUndefined();
});

it("hiding denies the agent aepkit's data folder, and does not connect it", async () => {
  const { home, call } = await start();
  const { agent } = (await call('POST', '/agents/claude-code/hide')).body;
  expect(agent).toMatchObject({ isHidden: true, connected: false });
  expect(JSON.parse(await readFile(agent.file, 'utf8')).sandbox.filesystem.denyRead).toContain(
    home.file('data'),
  );
  expect((await call('DELETE', '/agents/claude-code/hide')).body.agent.isHidden).toBe(false);
  expect(JSON.parse(await readFile(agent.file, 'utf8'))).toEqual({});
});

it('an add-on is installed and removed on its own', async () => {
  const { home, installation, call } = await start();
  const findInstalled = async (method: string) => {
    const { addOns } = (await call(method, '/agents/claude-code/add-ons/mcp')).body.agent;
    return addOns.filter(({ installed }) => installed).map(({ name }) => name);
  };
  expect(await findInstalled('PUT')).toEqual(['mcp']);
  expect(installation.installCopy).toHaveBeenCalledOnce();
  expect(await findInstalled('DELETE')).toEqual([]);
  expect(existsSync(home.file('.claude.json'))).toBe(false);
});

it('the aep command is added only on request', async () => {
  const { installation, call } = await start();
  await call('POST', '/command');
  expect(installation.addCommand).toHaveBeenCalledOnce();
});

it.for([
  ['POST', '/agents/..%2Fcodex/connect', 404, 'unknown-agent'],
  ['PUT', '/agents/other/add-ons/mcp', 404, 'unknown-agent'],
  ['DELETE', '/agents/other/add-ons/mcp', 404, 'unknown-agent'],
  ['POST', '/agents/codex/remove', 404, 'not-found'],
  ['POST', '/agents/claude-code/hide', 409, 'no-hook-command'],
  ['POST', '/agents/codex/disconnect', 409, 'no-hook-command'],
  ['DELETE', '/agents/codex/add-ons/mcp', 409, 'no-hook-command'],
  ['POST', '/agents/codex/connect', 409, 'no-hook-command'],
  ['PUT', '/agents/codex/add-ons/mcp', 409, 'no-hook-command'],
  ['POST', '/command', 409, 'no-hook-command'],
] as const)('a monitor without a program rejects %s %s', async ([method, path, status, error]) => {
  const { home, call } = await start({ hasProgram: false });
  expect(await call(method, path)).toMatchObject({ status, body: { error } });
  expect(await readdir(home.path)).toEqual([]);
});

import { mkdir, readFile, rm, stat, writeFile } from 'node:fs/promises';

import { proveOwner } from '@aepkit/access/internal/owner-token';
import { ownerTokenFile } from '@aepkit/history/storage/data-folder';
import { type Monitor, type MonitorProgram, startMonitor } from '@aepkit/monitor-plugins/monitor';
import { type TempDir, tempDir } from '@aepkit/testkit';
import { needs, stubHome } from '@aepkit/testkit/system';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';

let home: TempDir;
let monitor: Monitor;
let key: string;

/** Starts a monitor whose user has an own home folder. */
async function start(sources: MonitorProgram['sources'] = {}): Promise<void> {
  const program = {
    sources: { userConfig: home.file('config/config.toml'), ...sources },
    hookCommand: import.meta.filename,
    main: '/aep.js',
  };
  monitor = await startMonitor({ port: 0, data: home.file('data') }, { program });
  key = (await proveOwner(ownerTokenFile(monitor.data)))?.token ?? '';
}

beforeEach(async () => {
  home = await tempDir();
  stubHome(home.path);
  vi.stubEnv('PATH', '');
  for (const name of [
    'AEP_STATE',
    'XDG_STATE_HOME',
    'XDG_DATA_HOME',
    'CLAUDE_CONFIG_DIR',
    'CODEX_HOME',
  ]) {
    vi.stubEnv(name, undefined);
  }
});

afterEach(async () => {
  await monitor.close();
  vi.unstubAllEnvs();
  await home.remove();
});

async function api(
  method: string,
  path: string,
  body?: object,
  headers: Readonly<Record<string, string>> = { authorization: `Bearer ${key}` },
): Promise<{ readonly status: number; readonly body: Record<string, unknown> }> {
  const below = path === '/settings' ? '/api' : '/api/setup';
  const response = await fetch(monitor.url + below + path, {
    method,
    headers,
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
  });
  return { status: response.status, body: (await response.json()) as Record<string, unknown> };
}

it('set-up shows the change before it connects an agent, and disconnecting restores every byte', async () => {
  await start();
  const file = home.file('.gemini/settings.json');
  const before = '{\n  // mine\n  "theme": "dark"\n}\n';
  await mkdir(home.file('.gemini'));
  await writeFile(file, before);
  expect((await api('GET', '')).body).toMatchObject({
    agents: {
      0: { agent: 'claude-code', found: false, connected: false },
      2: { agent: 'gemini-cli', title: 'Gemini CLI', file, found: true, connected: false },
    },
  });
  const preview = await api('GET', '/agents/gemini-cli/connect');
  expect(preview.body).toMatchObject({
    file,
    diff: expect.stringContaining('+  "hooks": {') as string,
  });
  expect(await readFile(file, 'utf8')).toBe(before);
  expect(await api('POST', '/agents/gemini-cli/connect')).toMatchObject({
    status: 200,
    body: { agent: { connected: true, outdated: false, problems: [] } },
  });
  await writeFile(
    file,
    (await readFile(file, 'utf8')).replace('"SessionStart"', '"_SessionStart"'),
  );
  expect((await api('GET', '')).body).toMatchObject({
    agents: { 2: { connected: true, outdated: true } },
  });
  await api('POST', '/agents/gemini-cli/connect');
  expect(await readFile(file, 'utf8')).toContain(home.file('data/hook/launch'));
  expect(await api('POST', '/agents/gemini-cli/disconnect')).toMatchObject({
    status: 200,
    body: { agent: { connected: false } },
  });
  expect(await readFile(file, 'utf8')).toBe(before);
});

it('a new capture level takes effect immediately, and is saved in the settings file of the owner', async () => {
  needs('file modes');
  await start();
  const prompt = async (turn: number): Promise<string> => {
    const body = JSON.stringify({
      session_id: 'one',
      hook_event_name: 'UserPromptSubmit',
      prompt: 'Say hello',
    });
    await fetch(`${monitor.url}/hooks/claude-code`, {
      method: 'POST',
      body,
      headers: { 'content-type': 'application/json' },
    });
    // Turns are read after the hook call was answered.
    return await vi.waitFor(async () => {
      const sessions = await (
        await fetch(`${monitor.url}/api/sessions`, {
          headers: { authorization: `Bearer ${key}` },
        })
      ).text();
      expect(sessions).toContain(`"turns":${turn},`);
      return sessions;
    }, 20_000);
  };
  expect((await api('GET', '/settings')).body.settings).toMatchObject({
    capture: { value: 'default', origin: 'default' },
    autostart: { value: false, origin: 'default' },
  });
  expect(await prompt(1)).not.toContain('Say hello');
  expect(await api('PUT', '/settings', { capture: 'redacted' })).toMatchObject({
    status: 200,
    body: { settings: { capture: { value: 'redacted', origin: 'file' } } },
  });
  expect(await prompt(2)).toContain('Say hello');
  const file = home.file('config/config.toml');
  expect([await readFile(file, 'utf8'), (await stat(file)).mode & 0o777]).toEqual([
    'capture = "redacted"\n',
    0o600,
  ]);
  const known = JSON.parse(await readFile(home.file('data/hook/settings.json'), 'utf8')) as {
    env: object;
  };
  expect(known.env).toMatchObject({ AEP_CAPTURE: 'redacted' });
});

it.each([
  ['GET', '', undefined],
  ['GET', '/settings', undefined],
  ['PUT', '/settings', { capture: 'full' }],
  ['POST', '/command', undefined],
  ['GET', '/agents/codex/connect', undefined],
  ['POST', '/agents/codex/connect', undefined],
] as const)('only the owner may use %s %s', async (method, path, body) => {
  await start();
  expect((await api(method, path, body, {})).status).toBe(403);
});

it.each([
  ['PUT', '/settings', { port: 1 }, 400, 'invalid-setting'],
  ['PUT', '/settings', { capture: 'all' }, 400, 'invalid-setting'],
  ['PUT', '/settings', [], 400, 'invalid-body'],
  ['POST', '/agents/..%2Fcodex/connect', undefined, 404, 'unknown-agent'],
  ['POST', '/agents/codex/remove', undefined, 404, 'not-found'],
] as const)('%s %s with %j is rejected', async (method, path, body, status, error) => {
  await start();
  expect(await api(method, path, body)).toMatchObject({ status, body: { error } });
});

it('a variable of the monitor beats the page, which says so', async () => {
  await start({ env: { AEP_CAPTURE: 'none' } });
  expect(await api('PUT', '/settings', { capture: 'redacted' })).toMatchObject({
    status: 409,
    body: { error: 'setting-fixed', detail: expect.stringContaining('AEP_CAPTURE') as string },
  });
});

it('a change that a plugin cannot apply is taken back out of the settings file', async () => {
  await start();
  await rm(home.file('data/hook/settings.json'));
  await mkdir(home.file('data/hook/settings.json'));
  expect((await api('PUT', '/settings', { capture: 'full' })).status).not.toBe(200);
  expect(await readFile(home.file('config/config.toml'), 'utf8')).toBe('');
});

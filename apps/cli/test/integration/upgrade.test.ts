// What an earlier version has left in a home folder, for features that have since been removed.
import { mkdir, readFile, writeFile } from 'node:fs/promises';

import { tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { expect, it, onTestFinished } from 'vitest';

import { runCommandLine, storedEvents } from '../hook-support.js';
import { aepIn, DATA, SETTINGS, startCollector } from '../support.js';

const DISCARD = "/bin/sh -c 'command -p cat' >/dev/null";
const CURSOR = '.cursor/hooks.json';
const CURSOR_MCP = '.cursor/mcp.json';
const VS_CODE = '.copilot/hooks/aepkit-vscode.json';
const CLAUDE = '.claude/settings.json';
const MINE = { command: './mine.sh' };

/** Connects Claude Code, and adds the entries that the earlier version wrote. */
async function createOldHome() {
  needs('sh');
  const home = await tempDir();
  onTestFinished(() => home.remove());
  const aep = aepIn(home.path);
  const read = (file: string) => readFile(home.file(file), 'utf8').catch(() => '');
  const write = async (file: string, content: string | object) => {
    await mkdir(home.file(file, '..'), { recursive: true });
    await writeFile(
      home.file(file),
      typeof content === 'string' ? content : JSON.stringify(content),
    );
  };
  const connect = () => aep.call(['agents', 'connect', 'claude-code', '--events', 'Stop']);
  await connect();

  const folder = home.file(DATA, 'hook');
  const launch = (agent: string) =>
    `test -s ${folder}/launch && /bin/sh ${folder}/launch ${agent} 2>/dev/null || ${DISCARD}`;
  const commands = {
    cursor: `{ ${launch('cursor')}; }`,
    vsCode: launch('vscode'),
    notes: `test -x ${folder}/node && test -s ${folder}/aep.mjs && exec /usr/bin/env -u NODE_OPTIONS AEP_DATA=${home.file(DATA)} ${folder}/node ${folder}/aep.mjs hook claude-code --notes; ${DISCARD}`,
  };
  const entry = (command: string) => ({ type: 'command', command, timeout: 5 });
  const { hooks } = JSON.parse(await read(CLAUDE));
  await write(CLAUDE, { hooks: { ...hooks, SessionStart: [{ hooks: [entry(commands.notes)] }] } });
  await write(CURSOR, { version: 1, hooks: { stop: [MINE, entry(commands.cursor)] } });
  await write(CURSOR_MCP, { mcpServers: { mine: MINE, aepkit: { command: 'aep' } } });
  await write(VS_CODE, { hooks: { Stop: [entry(commands.vsCode)] } });
  return { home, aep, read, write, connect, commands };
}

it('old hooks do nothing, and old settings get a warning', { timeout: 120_000 }, async () => {
  const { home, aep, write, commands } = await createOldHome();
  const call = { session_id: 's', conversation_id: 's', hook_event_name: 'SessionStart' };
  async function expectNothing() {
    const run = (command: string) => runCommandLine(home.path, `{ ${command}; }`, call);
    const results = await Promise.all(Object.values(commands).map(run));
    expect(results).toEqual([
      [0, '{}\n'],
      [0, '{}\n'],
      [0, ''],
    ]);
  }
  await expectNothing();

  await write(SETTINGS, 'guardrail-shared-folder = true\n');
  const env = { AEP_GUARDRAIL_SHARED_FOLDER: 'true' };
  const { url, process: collector } = await startCollector(aep, ['--guardrail-shared-folder'], env);
  try {
    await expectNothing();
    expect(await storedEvents(url, 's')).toEqual([]);
  } finally {
    await collector.stop();
  }
  expect((await collector.exit).stderr.match(/this setting has been removed/g)).toHaveLength(3);
});

it.for([
  ['agents', 'disconnect', '--all'],
  ['uninstall', '--yes'],
])('aep %s removes old hooks, and keeps those of the user', { timeout: 60_000 }, async (args) => {
  const { aep, read } = await createOldHome();
  expect(await aep.call(args)).toMatchObject({ code: 0 });
  expect(JSON.parse(await read(CURSOR))).toEqual({ version: 1, hooks: { stop: [MINE] } });
  expect((await read(VS_CODE)) + (await read(CLAUDE))).not.toContain('aepkit');
});

it('a removed agent can be disconnected, but not connected', { timeout: 60_000 }, async () => {
  const { aep, read, connect } = await createOldHome();
  expect(await aep.call(['agents', 'connect', 'cursor'])).toMatchObject({ code: 2 });
  expect((await aep.call(['agents', 'disconnect', '--help'])).stdout).not.toContain('cursor');
  await aep.call(['agents', 'disconnect', 'cursor', '--add-on', 'mcp']);
  expect(JSON.parse(await read(CURSOR_MCP))).toEqual({ mcpServers: { mine: MINE } });
  await connect();
  expect(Object.keys(JSON.parse(await read(CLAUDE)).hooks)).toEqual(['Stop']);
});

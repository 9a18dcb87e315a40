import { spawnSync } from 'node:child_process';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';

import { dataFolder } from '@aepkit/config/internal/folders';
import { needs } from '@aepkit/testkit/system';
import { expect, it, onTestFinished, vi } from 'vitest';

import { hookFolder } from '../src/folders/index.js';
import {
  findAddOns,
  installAddOn,
  installHooks,
  uninstallAddOn,
  uninstallHooks,
} from '../src/hooks.js';
import { installPaths } from '../src/installation/index.js';

needs('sh');

const program = import.meta.filename;
const options = () => ({
  data: dataFolder(),
  program,
  installation: { installCopy: () => Promise.resolve() },
});
const read = (file: string) => readFile(file, 'utf8').catch(() => undefined);

/** Writes a file in the home folder, or makes sure that it is missing. */
async function write(name: string, text: string | undefined): Promise<string> {
  // Without a path, no real agent is asked for its version.
  vi.stubEnv('PATH', '');
  const file = join(homedir(), name);
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    await rm(file, { force: true });
  });
  await mkdir(dirname(file), { recursive: true });
  await (text === undefined ? rm(file, { force: true }) : writeFile(file, text));
  return file;
}

const OWN = String.raw`{"statusLine":  {"type":"command","padding":0,"command":"printf '%s \u00e9\/' \"$(cat)\" \"$LC_ALL\"; exit 3 # it's mine"} }`;

it.each([undefined, '{}', OWN])(
  'uninstalling restores %s to the byte after a status line',
  async (text) => {
    const file = await write('.claude/settings.json', text);
    await installHooks('claude-code', { program });
    await installAddOn('claude-code', 'status-line', options());
    await installHooks('claude-code', { program, holdS: 5 });
    expect(await findAddOns('claude-code')).toMatchObject([
      { installed: true },
      { installed: false },
    ]);
    const { before, after } = await installAddOn('claude-code', 'status-line', options());
    expect(after).toBe(before);

    await uninstallHooks('claude-code');
    expect(await read(file)).toBe(text);
  },
);

it('an own status line comes back even if somebody has edited the file meanwhile', async () => {
  const file = await write('.claude/settings.json', OWN);
  const { after = '' } = await installAddOn('claude-code', 'status-line', options());
  await writeFile(file, JSON.stringify({ ...JSON.parse(after), model: 'x' }));
  await uninstallAddOn('claude-code', 'status-line');
  expect(JSON.parse((await read(file)) ?? '')).toEqual({ ...JSON.parse(OWN), model: 'x' });
});

it('an own status line gets its input and environment without a monitor, and without aepkit', async () => {
  await write('.claude/settings.json', OWN);
  const { after = '' } = await installAddOn('claude-code', 'status-line', options());
  const { command } = (JSON.parse(after) as { statusLine: { command: string } }).statusLine;
  const run = () => {
    const env = { PATH: '/usr/bin:/bin', LC_ALL: 'POSIX' };
    const { status, stdout, stderr } = spawnSync('/bin/sh', ['-c', command], {
      input: '{"a":"$b"}',
      env,
    });
    return [status, stdout.toString().trim(), stderr.toString()];
  };
  const expected = [3, '{"a":"$b"} é/POSIX é/', ''];
  expect(run()).toEqual(expected);
  await rm(hookFolder(), { recursive: true });
  expect(run()).toEqual(expected);
});

it.each([
  ['claude-code', '.claude.json', '{ "theme": "dark" }'],
  ['claude-code', '.claude.json', '{"mcpServers":{}}\n'],
  ['opencode', '.config/opencode/opencode.json', undefined],
  ['codex', '.codex/config.toml', '# mine\nmodel = "x"\n[mcp_servers.other]\ncommand = "y"'],
  ['codex', '.codex/config.toml', undefined],
])(
  'the MCP entry of %s runs the installed copy, and leaves %s as it was',
  async (agent, name, text) => {
    const file = await write(name, text);
    const { after } = await installAddOn(agent, 'mcp', options());
    expect(after).toContain(installPaths().main);
    expect((await installAddOn(agent, 'mcp', options())).after).toBe(after);
    await uninstallAddOn(agent, 'mcp');
    expect(await read(file)).toBe(text);
  },
);

it('removing the MCP entry from TOML keeps what was added later', async () => {
  const file = await write('.codex/config.toml', 'model = "x"\n');
  const { after = '' } = await installAddOn('codex', 'mcp', options());
  const later = '\n# trusted\n[projects."/a"]\ntrust_level = "trusted"\n';
  await writeFile(
    file,
    `${after}\n[mcp_servers.aepkit.tools.x]\napproval_mode = "approve"\n${later}`,
  );
  await uninstallAddOn('codex', 'mcp');
  expect(await read(file)).toBe(`model = "x"\n${later}`);
});

it.each([
  ['codex', 'mcp', '.codex/config.toml', 'mcp_servers = { other = { command = "y" } }\n'],
  ['claude-code', 'mcp', '.claude.json', '{"mcpServers":[]}'],
  ['claude-code', 'status-line', '.claude/settings.json', '{"statusLine":"x"}'],
] as const)(
  '%s gets no %s if %s has a form that cannot be extended',
  async (agent, addOn, name, text) => {
    const file = await write(name, text);
    await expect(installAddOn(agent, addOn, options())).rejects.toMatchObject({
      code: 'invalid-settings',
    });
    expect(await read(file)).toBe(text);
  },
);

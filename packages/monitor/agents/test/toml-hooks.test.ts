import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';

import { parse, stringify } from 'smol-toml';
import { expect, it } from 'vitest';

import { describeProblem, hookStatus, installHooks, uninstallHooks } from '../src/hooks.js';
import { emptyHome } from './recorded.js';

const AGENT = 'kimi-code';
const program = import.meta.filename;
const OWN_HOOK = '[[hooks]]\nevent = "Stop"\ncommand = "say done"\n';

/** Creates a home folder with this settings file. */
async function withSettings(text: string) {
  const home = await emptyHome();
  const file = home.file('.kimi-code/config.toml');
  await mkdir(dirname(file));
  await writeFile(file, text);
  return { home, file, read: () => readFile(file, 'utf8') };
}

it.each([
  ['no line end', 'model = "k2" # mine'],
  ['CRLF and a byte order mark', '\ufeff# Zoë\r\n[models.k2]\r\nsize = 1\r\n'],
  ['a hook of the user', `${OWN_HOOK}\n[models.k2]\nsize = 1\n`],
  ['an empty list of hooks', 'hooks = []\nsince = 2026-01-01\n'],
])('TOML settings with %s get working hooks, and are restored to the byte', async (_, text) => {
  const { home, read } = await withSettings(text);
  await installHooks(AGENT, { program, data: home.file(`it's "my" dätä`) });
  expect(await hookStatus(AGENT)).toMatchObject({ hooks: { 0: {} }, missing: [], problems: [] });
  expect(/[^\r]\n/.test(await read())).toBe(!text.includes('\r'));

  await uninstallHooks(AGENT);
  expect(await read()).toBe(text);
});

it.each(['\n', '\r\n'])('uninstall keeps what a person has added since, with %j', async (eol) => {
  const lines = (text: string): string => text.replaceAll('\n', eol);
  const { file, read } = await withSettings(lines('model = "k2"\n'));
  await installHooks(AGENT, { program });
  await writeFile(file, (await read()) + lines(`\n# Mine\n${OWN_HOOK}`));

  await uninstallHooks(AGENT);
  expect(await read()).toBe(lines(`model = "k2"\n\n# Mine\n${OWN_HOOK}`));
});

it('uninstall finds the hooks after the agent has written its settings anew', async () => {
  const { file, read } = await withSettings(`# Mine\n${OWN_HOOK}`);
  await installHooks(AGENT, { program });
  await writeFile(file, stringify({ ...parse(await read()), model: 'k2' }));

  await uninstallHooks(AGENT);
  expect(parse(await read())).toEqual({ ...parse(OWN_HOOK), model: 'k2' });
});

it.each([
  ['model = ', 'is not valid TOML'],
  ['hooks = [{ event = "Stop", command = "say done" }]', 'cannot edit'],
  ['[hooks]\nStop = "say done"', 'cannot edit'],
  ['prompt = """\nhooks = []\n"""', 'cannot edit'],
])('install leaves the TOML settings %j as they are', async (text, message) => {
  const { read } = await withSettings(text);
  await expect(installHooks(AGENT, { program })).rejects.toThrow(message);
  expect(await read()).toBe(text);
});

it.each([
  ['event', OWN_HOOK.replace('Stop', 'Halt')],
  ['timeout', `${OWN_HOOK}timeout = 601\n`],
  ['name', `${OWN_HOOK}name = "mine"\n`],
])('status says that an invalid %s in a hook of the user turns ours off', async (member, text) => {
  await withSettings(text);
  await installHooks(AGENT, { program });
  expect((await hookStatus(AGENT)).problems.map(describeProblem)).toEqual([
    expect.stringContaining(`rejects "${member}" in table 1`),
  ]);
});

it('an agent that runs only the hooks of its user gets none in a project', async () => {
  const { home } = await withSettings('');
  const project = home.path;
  await expect(installHooks(AGENT, { program, project })).rejects.toMatchObject({
    code: 'unsupported',
  });
  await installHooks(AGENT, { program });
  expect(await hookStatus(AGENT, { project })).toMatchObject({ hooks: [] });
});

// A user can have several accounts for one agent, each with its own settings folder. A variable
// such as `CLAUDE_CONFIG_DIR` selects one, but the monitor only sees its own environment.
import { createHash } from 'node:crypto';
import { readdir } from 'node:fs/promises';
import { homedir } from 'node:os';
import { basename, dirname, isAbsolute, join, resolve } from 'node:path';

import { ADAPTERS } from '@aepkit/adapters';
import type { HookSettings } from '@aepkit/adapters/kit';
import { stateFolder } from '@aepkit/config/internal/folders';
import { elementsOf, ignoreErrors, own, ownString } from '@aepkit/utils';
import { expandHome, makeFolder, readRegularTextFile, replaceFile } from '@aepkit/utils/files';

import { agentFolder, inHome } from './installed-agent.js';

/** An account's folders, which may not exist. */
export interface Account {
  /** The settings folder. */
  readonly folder: string;
  readonly transcripts: readonly string[];
}

/** An agent's folders, as declared by its adapter. */
interface Layout {
  readonly settings: HookSettings;
  readonly folders: readonly string[];
}

const MAX_SAVED_ACCOUNTS = 100;

/**
 * Returns an agent's accounts: the one that the environment selects, the default, siblings such as
 * `~/.claude-work`, and any saved by {@link rememberAccount}. May contain duplicates.
 */
export async function findAccounts(agent: string): Promise<readonly Account[]> {
  const layout = await loadLayout(agent);
  return layout === undefined
    ? []
    : [accountFromEnvironment(layout), ...(await listKnownAccounts(agent, layout))];
}

/** Returns the accounts that can be found regardless of the environment. */
async function listKnownAccounts(agent: string, layout: Layout): Promise<readonly Account[]> {
  const folder = defaultFolder(layout.settings);
  const folders = [folder, ...(await findSiblingFolders(folder))];
  return [
    ...folders.map((each) => accountFromFolder(layout, each)),
    ...(await readSavedAccounts(agent)),
  ];
}

/**
 * Saves the account that this process's environment selects, so that the monitor reads its
 * transcripts too. Returns the transcript folders that weren't already known.
 */
export async function rememberAccount(
  agent: string,
  { dryRun }: { readonly dryRun?: boolean | undefined } = {},
): Promise<readonly string[]> {
  const layout = await loadLayout(agent);
  if (layout === undefined) return [];
  const account = accountFromEnvironment(layout);
  const knownFolders = (await listKnownAccounts(agent, layout)).flatMap(
    ({ transcripts }) => transcripts,
  );
  const newFolders = account.transcripts.filter((folder) => !knownFolders.includes(folder));
  if (newFolders.length === 0 || dryRun === true) return newFolders;

  const text = JSON.stringify(account);
  const name = createHash('sha256').update(text).digest('hex').slice(0, 16);
  makeFolder(accountsFolder(agent));
  await replaceFile(join(accountsFolder(agent), `${name}.json`), text);
  return newFolders;
}

/**
 * Returns the environment variable that selects an account. For the default account, the value is
 * undefined, meaning "unset": passing that folder explicitly can select a different login.
 */
export function accountVariables(
  settings: HookSettings,
  account: string | undefined,
): Readonly<Record<string, string | undefined>> {
  const { folderVariable, subfolder } = settings;
  if (folderVariable === undefined || account === undefined) return {};
  if (account === resolve(agentFolder(settings))) {
    const override = process.env[folderVariable] ?? '';
    return override === '' ? {} : { [folderVariable]: override };
  }
  if (account === defaultFolder(settings)) return { [folderVariable]: undefined };
  return { [folderVariable]: subfolder === undefined ? account : dirname(account) };
}

async function loadLayout(agent: string): Promise<Layout | undefined> {
  const entry = ADAPTERS.find(({ name }) => name === agent);
  if (entry?.loadTranscript === undefined) return undefined;
  const [{ hookSettings }, { transcript }] = await Promise.all([
    entry.load(),
    entry.loadTranscript(),
  ]);
  return { settings: hookSettings, folders: transcript.folders };
}

function defaultFolder({ file, folder = dirname(file) }: HookSettings): string {
  return join(homedir(), folder);
}

/** Returns the account that an agent would use if this process started it. */
function accountFromEnvironment({ settings, folders }: Layout): Account {
  const folder = resolve(agentFolder(settings));
  const transcripts = folders.flatMap((path) => {
    if (path.startsWith('~/')) return inHome(path.slice(2));
    if (!path.startsWith('$')) return join(folder, path);
    const [variable = '', ...segments] = path.slice(1).split('/');
    const override = process.env[variable] ?? '';
    return override === '' ? [] : resolve(override, ...segments);
  });
  return { folder, transcripts };
}

/** Returns the account for a settings folder, ignoring environment variables. */
function accountFromFolder({ folders }: Layout, folder: string): Account {
  const transcripts = folders
    .filter((path) => !path.startsWith('$'))
    .map((path) => (path.startsWith('~/') ? expandHome(path) : join(folder, path)));
  return { folder, transcripts };
}

/** Returns `.claude-work`, `.claude_2` and `.claude2` for `.claude`. */
async function findSiblingFolders(folder: string): Promise<readonly string[]> {
  const prefix = basename(folder);
  const names = await readdir(dirname(folder)).catch((): string[] => []);
  return names
    .filter((name) => name.startsWith(prefix) && /^[-_\d]/.test(name.slice(prefix.length)))
    .sort()
    .map((name) => join(dirname(folder), name));
}

function accountsFolder(agent: string): string {
  return join(stateFolder(), 'accounts', agent);
}

/** Skips corrupt files. */
async function readSavedAccounts(agent: string): Promise<readonly Account[]> {
  const names = await readdir(accountsFolder(agent)).catch((): string[] => []);
  return names.slice(0, MAX_SAVED_ACCOUNTS).flatMap((name) => {
    const file = join(accountsFolder(agent), name);
    const record = ignoreErrors<unknown>(() => JSON.parse(readRegularTextFile(file)));
    const folder = ownString(record, 'folder');
    const transcripts = elementsOf(own(record, 'transcripts')).filter(isAbsolutePath);
    return isAbsolutePath(folder) ? { folder, transcripts } : [];
  });
}

function isAbsolutePath(value: unknown): value is string {
  return typeof value === 'string' && isAbsolute(value);
}

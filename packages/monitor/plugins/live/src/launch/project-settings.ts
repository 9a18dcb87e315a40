// Computes digests of a project's agent settings, which any agent may have tampered with.
import { lstat, opendir, stat } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';

import type { RemoteStart, SavedRules } from '@aepkit/adapter-kit';
import { readSettings } from '@aepkit/agents/hooks';
import { isInFolder } from '@aepkit/config/folders';
import type { FoundProject } from '@aepkit/installation/repository';
import { isObject, own, tryParseJson } from '@aepkit/utils';
import { realPath } from '@aepkit/utils/files';

import { digest } from '../shared/digest.js';

const MAX_FILES = 20_000;
const MAX_RULES = 5000;
/** Once this much of a folder has been read, files are compared by inode and ctime instead. */
const MAX_CHARS = 16_777_216;
/** Files that change during normal use. */
const GENERATED = /^(?:\.DS_Store|.*\.(?:log|pyc))$/;

/** A working folder and its enclosing checkout. */
export interface ProjectLocation extends FoundProject {
  readonly folder: string;
}

/** One of an agent's `projectSettings`. */
export interface Setting {
  readonly path: string;
  /** Empty if it's missing or blank. Undefined if it can't be read in full. */
  readonly digest: string | undefined;
  /** Its most recently changed path, with the time in milliseconds since 1970. */
  readonly latest: { readonly path: string; readonly time: number };
  /** Only set for the file that holds saved rules. They're excluded from its digest. */
  readonly rules?: readonly string[];
}

/** Returns a folder and its ancestors below the home folder or the root, outermost first. */
export function listFolders(folder: string): string[] {
  const isTop = folder === dirname(folder) || isInFolder(realPath(homedir()), folder);
  return isTop ? [] : [...listFolders(dirname(folder)), folder];
}

/** Never rejects. */
export function readProjectSettings(
  { projectSettings, savedRules }: Pick<RemoteStart, 'projectSettings' | 'savedRules'>,
  { project, folder }: ProjectLocation,
): Promise<Setting[]> {
  // In a worktree, agents also read the main checkout's settings.
  const settings = [...new Set([project, ...listFolders(folder)])].flatMap((each) =>
    projectSettings.map(async (name) => {
      const path = join(each, name);
      const unreadable = { path, digest: undefined, latest: { path, time: 0 } };
      const reading = name === savedRules?.file ? readRuleFile(path, savedRules) : readTree(path);
      return await reading.catch(() => unreadable);
    }),
  );
  return Promise.all(settings);
}

/** Follows links, as agents do. Their sandboxes leave empty placeholders, which don't count. */
async function readTree(root: string): Promise<Setting> {
  const files: string[] = [];
  let latest = { path: root, time: 0 };
  let chars = 0;
  // The loop also visits the paths that it adds.
  const paths = [root];
  for (const path of paths) {
    const stats = await stat(path).catch(() => undefined);
    if (stats === undefined) continue;
    if (stats.isDirectory()) {
      await addChildren(path, paths);
    } else {
      const text = chars < MAX_CHARS ? await readSettings(path).catch(() => undefined) : undefined;
      chars += text?.length ?? 0;
      const content = text ?? [stats.ino, stats.ctimeMs];
      if (text !== '') files.push(digest(path.slice(root.length), content));
    }
    const time = Math.floor(Math.max(stats.ctimeMs, (await lstat(path)).ctimeMs));
    if (time >= latest.time) latest = { path, time };
  }
  return { path: root, digest: files.length === 0 ? '' : digest(files.sort()), latest };
}

async function addChildren(folder: string, paths: string[]): Promise<void> {
  for await (const entry of await opendir(folder)) {
    if (!entry.isFile() || !GENERATED.test(entry.name)) paths.push(join(folder, entry.name));
    if (paths.length > MAX_FILES) throw new RangeError('too many files');
  }
}

async function readRuleFile(path: string, { list: [section, name] }: SavedRules): Promise<Setting> {
  const settings = tryParseJson((await readSettings(path).catch(() => undefined)) ?? '');
  // Read the change time after the content, so that a write in between is noticed.
  const fileSetting = { ...(await readTree(path)), rules: [] };
  const table = own(settings, section) ?? {};
  const rules = own(table, name) ?? [];
  if (!isObject(settings) || !isObject(table) || !isRuleList(rules)) return fileSetting;

  // When an agent saves a rule, it may reorder the file and add empty lists.
  const others = [
    ...Object.entries(settings).filter(([key]) => key !== section),
    ...Object.entries(table)
      .filter(([key, value]) => key !== name && JSON.stringify(value) !== '[]')
      .map((entry) => [section, ...entry]),
  ].map((entry) => JSON.stringify(entry, sortKeys));
  return { ...fileSetting, rules, digest: others.length === 0 ? '' : digest(others.sort()) };
}

function sortKeys(_key: string, value: unknown): unknown {
  if (!isObject(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
}

function isRuleList(value: unknown): value is string[] {
  const isList = Array.isArray(value) && value.length <= MAX_RULES;
  return isList && value.every((rule) => typeof rule === 'string');
}

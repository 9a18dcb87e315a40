import { existsSync } from 'node:fs';
import { lstat, readdir, readFile, realpath, stat } from 'node:fs/promises';
import { basename, dirname, join, parse, relative, sep } from 'node:path';

import { ADAPTERS } from '@aepkit/adapters';
import type { SubagentFiles, TranscriptFormat } from '@aepkit/adapters/kit';
import { countJsonValues, ignoreErrors, parseJsonQuotingLongIds } from '@aepkit/utils';
import { decodeTextFile, errorCode, readRegularTextFile } from '@aepkit/utils/files';

import { findAccounts } from './accounts.js';
import { readTranscript, shortenLine, type TranscriptLines } from './transcript-lines.js';

export { accountVariables, findAccounts, rememberAccount } from './accounts.js';
export { readTranscript } from './transcript-lines.js';
export type { TranscriptLines } from './transcript-lines.js';

/** The agents whose transcripts aepkit reads, by name. */
export const TRANSCRIPT_FORMATS: ReadonlyMap<string, () => Promise<TranscriptFormat>> = new Map(
  ADAPTERS.flatMap(({ name, loadTranscript: load }) =>
    load === undefined ? [] : [[name, async () => (await load()).transcript]],
  ),
);

/** A file in which an agent keeps a session. */
export interface Transcript {
  readonly agent: string;
  /** The absolute path, with symlinks resolved. */
  readonly path: string;
  /**
   * The settings folder of the account that wrote it.
   *
   * @defaultValue the one that the environment selects
   */
  readonly account?: string;
  /** The session's id, if the file is a database. `bytes` and `modifiedAt` are then per session. */
  readonly session?: string;
  /**
   * Which of the format's `database` schemas holds this session.
   *
   * @defaultValue 0
   */
  readonly schema?: number;
  readonly bytes: number;
  /** When the agent last wrote it, in milliseconds since 1970. */
  readonly modifiedAt: number;
}

/** Why a path was skipped. `unsupported` means that it matches the format's `unsupportedFiles`. */
export type SkipReason = 'link' | 'unreadable' | 'unsupported';

/** Called for each skipped file or folder that may contain transcripts. */
export type SkipListener = (path: string, reason: SkipReason) => void;

/**
 * Returns the transcripts from all of an agent's accounts, least recently modified first. Missing
 * and unreadable folders are treated as empty. Symlinks aren't followed, since they could lead
 * outside the agent's folder.
 */
export async function findTranscripts(
  agent: string,
  onSkipped?: SkipListener,
): Promise<readonly Transcript[]> {
  const store = await loadStore(agent);
  const { format, roots } = store;
  const transcripts: Transcript[] = [];
  // One account's folder can be nested inside another's.
  const seen = new Set<string>();
  for (const root of roots) {
    const isTranscript = (path: string): boolean =>
      format?.files.test(relativeName(root.path, path)) === true;
    // The folders next to a database hold copies of whole projects, so don't search them.
    const recursive = format?.database === undefined;
    const listing = await listFolder(root.path, { recursive });
    if (onSkipped !== undefined) await reportSkipped(store, root.path, listing, onSkipped);

    const paths = listing.files.filter((path) => isTranscript(path) && !seen.has(path));
    for (const path of paths) seen.add(path);
    for (const file of await Promise.all(paths.map((path) => statTranscript(agent, path)))) {
      if (file === undefined) continue;
      for (const session of await expandSessions({ ...file, account: root.account }, format)) {
        transcripts.push(session);
      }
    }
  }
  return transcripts.sort((a, b) => a.modifiedAt - b.modifiedAt || (a.path < b.path ? -1 : 1));
}

/**
 * If there are several accounts, returns the settings folder of the one with this session's newest
 * file. That's unknown if the agent doesn't name files after sessions.
 */
export async function findSessionAccount(
  agent: string,
  session: string,
): Promise<string | undefined> {
  const folders = new Set((await findAccounts(agent)).map(({ folder }) => folder));
  if (folders.size <= 1) return undefined;
  const store = await loadStore(agent);
  if (store.format?.database !== undefined) return undefined;
  const listings = store.roots.map(async ({ path: root }) => {
    const { files } = await listFolder(root, { recursive: true });
    return files.filter((path) => path.slice(root.length).includes(session));
  });
  const paths = (await Promise.all(listings)).flat();
  const transcripts = await Promise.all(paths.map((path) => findInStore(store, path)));
  const [newest] = transcripts
    .flatMap((file) => file ?? [])
    .sort((a, b) => b.modifiedAt - a.modifiedAt);
  return newest?.account;
}

async function reportSkipped(
  store: Store,
  root: string,
  { files, links, unreadable }: Listing,
  onSkipped: SkipListener,
): Promise<void> {
  const { files: transcriptPattern, unsupportedFiles, database } = store.format ?? {};
  const matches = (pattern: RegExp | undefined, path: string): boolean =>
    pattern?.test(relativeName(root, path)) === true;
  for (const path of unreadable) onSkipped(path, 'unreadable');
  for (const path of links) {
    const mayHaveSessions =
      matches(transcriptPattern, path) || (!database && (await isFolder(path)));
    if (mayHaveSessions && (await leadsOutside(path, store))) onSkipped(path, 'link');
  }
  for (const path of files) {
    if (matches(unsupportedFiles, path) && !matches(transcriptPattern, path)) {
      onSkipped(path, 'unsupported');
    }
  }
}

async function isFolder(path: string): Promise<boolean> {
  const stats = await stat(path).catch(() => undefined);
  return stats?.isDirectory() === true;
}

/** A link that stays inside loses nothing, since its target is found directly. */
async function leadsOutside(link: string, store: Store): Promise<boolean> {
  const target = await realpath(link).catch(() => undefined);
  return target !== undefined && !isInside(target, store);
}

/**
 * Streams any kind of transcript in batches of lines.
 *
 * @throws Error if the file is unreadable
 */
export async function* transcriptLines({
  agent,
  path,
  session,
  schema = 0,
  bytes,
}: Transcript): AsyncGenerator<TranscriptLines> {
  const { database, documentsToLines } = (await TRANSCRIPT_FORMATS.get(agent)?.()) ?? {};
  const queries = database?.[schema];
  if (queries !== undefined) {
    for await (const { line } of queryRows(path, queries.lines, session ?? '')) {
      yield { lines: [shortenLine(String(line))], end: bytes };
    }
  } else if (documentsToLines !== undefined) {
    for (const line of documentsToLines(await readSiblingDocuments(path))) {
      yield { lines: [JSON.stringify(line)], end: bytes };
    }
  } else {
    yield* readTranscript(path);
  }
}

/** The size limit for a `cwdFile`. */
const MAX_PATH_BYTES = 4096;

/** Reads a transcript's working folder from its `cwdFile`, if any. Doesn't follow symlinks. */
export async function readCwd({ agent, path }: Transcript): Promise<string | undefined> {
  const name = (await TRANSCRIPT_FORMATS.get(agent)?.())?.cwdFile;
  const file =
    name === undefined ? undefined : await statTranscript(agent, join(dirname(path), name));
  if (file === undefined || file.bytes > MAX_PATH_BYTES) return undefined;
  const text = ignoreErrors(() => readRegularTextFile(file.path)) ?? '';
  const cwd = text.trim();
  return cwd === '' ? undefined : cwd;
}

/**
 * Finds a session's transcript, for agents whose hooks don't report its path. Returns undefined for
 * other agents, or if it's missing.
 */
export async function followedTranscript(
  agent: string,
  session: string,
): Promise<Transcript | undefined> {
  const store = await loadStore(agent);
  const name = store.format?.followedFile?.(session);
  if (name === undefined) return undefined;
  const candidates = await Promise.all(store.roots.map(({ path }) => expandWildcard(path, name)));
  const existingPath = candidates.flat().find(existsSync);
  return existingPath === undefined ? undefined : await findInStore(store, existingPath);
}

/** Resolves `name` against `root`, expanding a leading `*` segment. */
async function expandWildcard(root: string, name: string): Promise<readonly string[]> {
  if (!name.startsWith('*/')) return [join(root, name)];
  const folders = await readdir(root).catch(() => []);
  return folders.map((folder) => join(root, folder, name.slice(2)));
}

/** Resolves a path from a hook call, but only to a transcript in one of the agent's accounts. */
export async function transcriptAt(agent: string, path: string): Promise<Transcript | undefined> {
  return await findInStore(await loadStore(agent), path);
}

async function findInStore(
  { agent, format, roots }: Store,
  path: string,
): Promise<Transcript | undefined> {
  // Any sender can supply the path, and Windows would authenticate to `\\host\share` as this user.
  const isKnownHost = roots.some((root) => parse(root.path).root === parse(path).root);
  if (/^[\\/][\\/?]/.test(path) && !isKnownHost) return undefined;
  const realPath = await realpath(path).catch(() => undefined);
  if (realPath === undefined) return undefined;
  const root = roots.find(
    (each) =>
      realPath.startsWith(each.path + sep) && format?.files.test(relativeName(each.path, realPath)),
  );
  if (root === undefined) return undefined;
  const file = await statTranscript(agent, realPath);
  return file === undefined ? undefined : { ...file, account: root.account };
}

/** Finds the files described by `TranscriptReader.subagents`, within the agent's own folders. */
export async function findSubagentTranscripts(
  { agent, path }: Pick<Transcript, 'agent' | 'path'>,
  { folder, ids = [''] }: SubagentFiles,
): Promise<readonly Transcript[]> {
  const start = join(path, '..', folder);
  // Most sessions have no subagents, and finding the agent's folders takes several system calls.
  if (!(await isFolder(start))) return [];
  const store = await loadStore(agent);
  if (!isInside(start, store)) return [];

  const { files } = await listFolder(start, { recursive: true });
  // The default id, an empty string, matches every file.
  const matches = files.filter((file) => ids.some((id) => basename(file).includes(id)));
  const transcripts = await Promise.all(matches.map((file) => findInStore(store, file)));
  return transcripts.filter((transcript) => transcript !== undefined);
}

/** Where an agent keeps its transcripts. */
interface Store {
  readonly agent: string;
  readonly format: TranscriptFormat | undefined;
  /** The real paths of the existing transcript folders, each with its account's settings folder. */
  readonly roots: readonly { readonly path: string; readonly account: string }[];
}

async function loadStore(agent: string): Promise<Store> {
  const format = await TRANSCRIPT_FORMATS.get(agent)?.();
  const accounts = new Map<string, string>();
  for (const { folder, transcripts } of await findAccounts(agent)) {
    const paths = await Promise.all(
      transcripts.map((path) => realpath(path).catch(() => undefined)),
    );
    for (const path of paths) {
      if (path !== undefined && !accounts.has(path)) accounts.set(path, folder);
    }
  }
  return { agent, format, roots: Array.from(accounts, ([path, account]) => ({ path, account })) };
}

function isInside(path: string, { roots }: Store): boolean {
  return roots.some((root) => (path + sep).startsWith(root.path + sep));
}

/** Expands a database to one transcript per session. Other files pass through. */
async function expandSessions(
  file: Transcript,
  format: TranscriptFormat | undefined,
): Promise<readonly Transcript[]> {
  if (format?.database === undefined) return [file];
  const results = await Promise.allSettled(
    format.database.map(({ sessions }) => Array.fromAsync(queryRows(file.path, sessions))),
  );
  // A query fails if the database lacks its schema. If they all fail, return the file itself, so
  // that the import reports it as unreadable.
  if (results.every(({ status }) => status === 'rejected')) return [file];

  const newestBySession = new Map<string, Transcript>();
  for (const [schema, result] of results.entries()) {
    for (const row of result.status === 'fulfilled' ? result.value : []) {
      const session = String(row.id);
      const modifiedAt = Number(row.modifiedAt);
      if (modifiedAt <= (newestBySession.get(session)?.modifiedAt ?? -1)) continue;
      newestBySession.set(session, {
        ...file,
        session,
        schema,
        bytes: Number(row.bytes),
        modifiedAt,
      });
    }
  }
  return [...newestBySession.values()];
}

function relativeName(root: string, path: string): string {
  return relative(root, path).split(sep).join('/');
}

async function statTranscript(agent: string, path: string): Promise<Transcript | undefined> {
  const stats = await lstat(path).catch(() => undefined);
  return stats?.isFile() === true
    ? { agent, path, bytes: stats.size, modifiedAt: Math.floor(stats.mtimeMs) }
    : undefined;
}

/** `unreadable` holds folders that exist but can't be listed. */
type Listing = Readonly<Record<'files' | 'links' | 'unreadable', string[]>>;

/** `readdir`'s own `recursive` option would give up at the first unreadable folder. */
async function listFolder(
  start: string,
  { recursive }: { readonly recursive: boolean },
): Promise<Listing> {
  const listing: Listing = { files: [], links: [], unreadable: [] };
  // The loop also visits the folders that it adds to the list.
  const folders = [start];
  for (const folder of folders) {
    const entries = await readdir(folder, { withFileTypes: true }).catch((error: unknown) => {
      if (errorCode(error) !== 'ENOENT') listing.unreadable.push(folder);
      return [];
    });
    for (const entry of entries) {
      const path = join(folder, entry.name);
      if (entry.isFile()) listing.files.push(path);
      if (entry.isSymbolicLink()) listing.links.push(path);
      if (recursive && entry.isDirectory()) folders.push(path);
    }
  }
  return listing;
}

/** Limits across all of a session's JSON files, which are parsed in full. */
const MAX_DOCUMENT_BYTES = 67_108_864;
const MAX_DOCUMENT_VALUES = 4_000_000;

/** Opens the database read-only, since the agent may be writing to it. */
async function* queryRows(
  path: string,
  query: string,
  ...values: readonly string[]
): AsyncGenerator<Readonly<Record<string, unknown>>> {
  const { DatabaseSync } = await import('node:sqlite');
  const database = new DatabaseSync(path, { readOnly: true });
  try {
    yield* database.prepare(query).iterate(...values);
  } finally {
    database.close();
  }
}

/** Parses the JSON files in a transcript's folder, skipping symlinks. */
async function readSiblingDocuments(path: string): Promise<readonly unknown[]> {
  const documents: unknown[] = [];
  const names = await readdir(dirname(path));
  let bytes = 0;
  let values = 0;
  for (const name of names.filter((each) => each.endsWith('.json')).sort()) {
    const file = join(dirname(path), name);
    const stats = await lstat(file);
    bytes += stats.size;
    if (bytes > MAX_DOCUMENT_BYTES) {
      throw new RangeError(`the session has more than ${MAX_DOCUMENT_BYTES} bytes`);
    }
    if (!stats.isFile()) continue;
    const text = decodeTextFile(await readFile(file), name);
    values += countJsonValues(text, { maxValues: MAX_DOCUMENT_VALUES - values });
    documents.push(parseJsonQuotingLongIds(text));
  }
  return documents;
}

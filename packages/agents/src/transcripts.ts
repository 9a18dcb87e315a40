import type { Dirent, Stats } from 'node:fs';
import { lstat, readdir, realpath } from 'node:fs/promises';
import { basename, join, parse, relative, sep } from 'node:path';

import type { HelperFiles, TranscriptFormat } from '@aepkit/emitter/hooks';

import { agentFolder, inHome } from './agent-folder.js';
import { AGENTS, REGISTRY } from './list.js';
import { readTranscript, type TranscriptLines } from './transcript-lines.js';
import { documentsBeside, rowsOf } from './transcript-stores.js';

export { readTranscript } from './transcript-lines.js';
export type { TranscriptLines } from './transcript-lines.js';

/** The agents whose transcripts aepkit reads, by name. */
export const TRANSCRIPT_FORMATS: ReadonlyMap<string, () => Promise<TranscriptFormat>> = new Map(
  REGISTRY.flatMap(([name, , load]) => (load === undefined ? [] : [[name, async () => (await load()).transcript]])),
);

/** A file in which an agent keeps a session. */
export interface Transcript {
  readonly agent: string;
  /** Absolute path, without links. */
  readonly path: string;
  /** Id of the session, if the file is a database with many. Size and time are then those of the session. */
  readonly session?: string;
  readonly bytes: number;
  /** When the agent last wrote it, in milliseconds since 1970. */
  readonly modifiedAt: number;
}

/**
 * Returns the transcripts of an agent, the one that was written last at the end. Folders that do not exist or cannot be read count as empty.
 * Links are not followed: they could lead out of the agent's folder.
 */
export async function findTranscripts(agent: string): Promise<readonly Transcript[]> {
  const format = await TRANSCRIPT_FORMATS.get(agent)?.();
  const found: Transcript[] = [];
  for (const root of format === undefined ? [] : await rootsOf(agent, format)) {
    for await (const paths of filesBelow(root)) {
      const transcripts = await Promise.all(paths.filter((path) => format?.files.test(nameIn(root, path))).map((path) => describe(agent, path)));
      for (const transcript of transcripts) if (transcript !== undefined) found.push(...(await sessionsIn(transcript, format)));
      // The folders beside a database have copies of whole projects.
      if (format?.database !== undefined) break;
    }
  }
  return found.sort((a, b) => a.modifiedAt - b.modifiedAt || (a.path < b.path ? -1 : 1));
}

/** Reads a whole transcript of any kind as lines, a few at a time. Rejects with the error of the file system, or one like it. */
export async function* transcriptLines({ agent, path, session, bytes }: Transcript): AsyncGenerator<TranscriptLines> {
  const { database, linesOfFolder } = (await TRANSCRIPT_FORMATS.get(agent)?.()) ?? {};
  if (database !== undefined) {
    for await (const { line } of rowsOf(path, database.lines, session ?? '')) yield { lines: [String(line)], end: bytes };
  } else if (linesOfFolder !== undefined) {
    for (const line of linesOfFolder(await documentsBeside(path))) yield { lines: [JSON.stringify(line)], end: bytes };
  } else yield* readTranscript(path);
}

/** Returns the transcript of a session, if it exists and its format has a `followedFile`. */
export async function followedTranscript(agent: string, session: string): Promise<Transcript | undefined> {
  const format = await TRANSCRIPT_FORMATS.get(agent)?.();
  if (format?.followedFile === undefined) return undefined;
  const [root] = await rootsOf(agent, format);
  return root === undefined ? undefined : await transcriptAt(agent, join(root, format.followedFile(session)));
}

/** Returns the transcript with a path that a hook call has named. Undefined unless it is a file inside the agent's own folder. */
export async function transcriptAt(agent: string, path: string): Promise<Transcript | undefined> {
  const format = await TRANSCRIPT_FORMATS.get(agent)?.();
  if (format === undefined) return undefined;
  const roots = await rootsOf(agent, format);
  // Any sender can name the path. To resolve `\\host\share`, Windows would sign in to that host as this user.
  if (/^[\\/][\\/?]/.test(path) && !roots.some((root) => parse(root).root === parse(path).root)) return undefined;
  const file = await realpath(path).catch(() => undefined);
  if (file === undefined) return undefined;
  const isInside = roots.some((root) => file.startsWith(root + sep) && format.files.test(nameIn(root, file)));
  return isInside ? await describe(agent, file) : undefined;
}

/** Returns the transcripts of the helpers of a session, at the place that its reader names. It looks only inside the agent's own folder. */
export async function helperTranscripts({ agent, path }: Transcript, { folder, ids = [''] }: HelperFiles): Promise<readonly Transcript[]> {
  const format = await TRANSCRIPT_FORMATS.get(agent)?.();
  const start = join(path, '..', folder);
  if (format === undefined || !(await rootsOf(agent, format)).some((root) => (start + sep).startsWith(root + sep))) return [];
  const found: Transcript[] = [];
  for await (const files of filesBelow(start)) {
    const named = files.filter((file) => ids.some((id) => basename(file).includes(id)));
    const transcripts = await Promise.all(named.map((file) => transcriptAt(agent, file)));
    found.push(...transcripts.filter((transcript) => transcript !== undefined));
  }
  return found;
}

async function rootsOf(agent: string, { folders }: TranscriptFormat): Promise<readonly string[]> {
  const settings = (await AGENTS.get(agent)?.())?.hookSettings;
  if (settings === undefined) return [];
  const paths = folders.map((folder) => (folder.startsWith('~/') ? inHome(folder.slice(2)) : join(agentFolder(settings), folder)));
  const roots = paths.map((path) => realpath(path).catch(() => undefined));
  return (await Promise.all(roots)).filter((root) => root !== undefined);
}

async function sessionsIn(file: Transcript, format: TranscriptFormat | undefined): Promise<readonly Transcript[]> {
  if (format?.database === undefined) return [file];
  const sessions: Transcript[] = [];
  try {
    for await (const { id, bytes, modifiedAt } of rowsOf(file.path, format.database.sessions)) {
      sessions.push({ ...file, session: String(id), bytes: Number(bytes), modifiedAt: Number(modifiedAt) });
    }
    return sessions;
  } catch {
    // The import then counts the file as unreadable.
    return [file];
  }
}

function nameIn(root: string, path: string): string {
  return relative(root, path).split(sep).join('/');
}

async function describe(agent: string, path: string): Promise<Transcript | undefined> {
  const stats: Stats | undefined = await lstat(path).catch(() => undefined);
  return stats?.isFile() === true ? { agent, path, bytes: stats.size, modifiedAt: Math.floor(stats.mtimeMs) } : undefined;
}

/** Returns the files below a folder, folder by folder. */
async function* filesBelow(root: string): AsyncGenerator<readonly string[]> {
  const folders = [root];
  for (let folder = folders.pop(); folder !== undefined; folder = folders.pop()) {
    const entries: readonly Dirent[] = await readdir(folder, { withFileTypes: true }).catch(() => []);
    const inside = folder;
    const pathsOf = (chosen: readonly Dirent[]): string[] => chosen.map(({ name }) => join(inside, name));
    folders.push(...pathsOf(entries.filter((entry) => entry.isDirectory())));
    yield pathsOf(entries.filter((entry) => entry.isFile()));
  }
}

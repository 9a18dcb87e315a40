// An on-disk epoch store: one shared counter, plus a JSONL journal per session that records ended
// runs, opened and settled requests, and the session's end.
import { appendFileSync } from 'node:fs';
import { readdir, readFile, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';

import { digest } from '@aepkit/envelope';
import type { RequestMemory } from '@aepkit/taxonomy/internal';
import {
  checkLimit,
  checkOptionsObject,
  defined,
  ignoreErrors,
  own,
  ownString,
} from '@aepkit/utils';
import { errorCode, makeFolder, orMissing, replaceFile } from '@aepkit/utils/files';

import { nextEpoch } from './epoch-counter.js';
import type { EpochStore, SessionChange, SessionMemory } from './epoch-store.js';
import { EpochStoreError } from './errors.js';

export { EpochStoreError, type EpochStoreErrorCode } from './errors.js';

/** Number of ended runs that are remembered for each session. */
const MAX_CLOSED_RUNS = 10_000;
/** The share of `maxSessions` that survives pruning. */
const KEEP_RATIO = 0.9;

export interface FileEpochsOptions {
  /** The store's folder. If it's missing, it's created as a private folder. */
  readonly path: string;
  /**
   * Number of sessions whose ends and open requests are remembered. The least recently used are
   * forgotten first, but their epochs are never reused. `Infinity` disables the limit.
   *
   * @defaultValue 10_000
   */
  readonly maxSessions?: number | undefined;
}

/**
 * Creates an epoch store in a folder that several processes can share (AEP-0001 §7.2). An epoch is
 * never reused, even after a crash or a power failure. Ends and open requests survive a crash, but
 * may not survive a power failure.
 *
 * @throws RangeError or TypeError if an option is invalid
 * @throws {@link EpochStoreError} when opening a session, if the store is unusable
 *
 * @example
 * ```ts
 * const epochs = fileEpochs({ path: '/var/lib/me/epochs' });
 * const emitter = createEmitter({ agent, transport, epochs });
 * ```
 */
export function fileEpochs(options: FileEpochsOptions): EpochStore {
  checkOptionsObject(options, '{ path }');
  const { path, maxSessions = 10_000 } = options;
  if (typeof path !== 'string' || path === '') {
    throw new TypeError('path must be a non-empty string');
  }
  checkLimit('maxSessions', maxSessions);
  const counter = join(path, 'counter');
  const folder = join(path, 'sessions');
  /** The journals of this process's open sessions, which are never pruned. */
  const files = new Map<string, string>();
  let isClosed = false;

  return {
    async open(session, source, above) {
      if (isClosed) {
        throw new EpochStoreError('closed', `the store ${path} is closed. Create a new one`);
      }
      try {
        makeFolder(folder);
        const epoch = await nextEpoch(counter, above);
        const file = join(folder, `${digest(session)}.jsonl`);
        const memory = await loadSession(file, session, source);
        files.set(session, file);
        if (memory === undefined) await prune(folder, maxSessions, new Set(files.values()));
        return { epoch, ...(memory ?? { source }) };
      } catch (error) {
        if (error instanceof EpochStoreError) throw error;
        const code = errorCode(error);
        throw new EpochStoreError(
          code === 'ENOTDIR' || code === 'EEXIST' ? 'not-a-store' : 'unavailable',
          `${path}: ${code ?? 'unknown error'}`,
          { cause: error },
        );
      }
    },

    record(session: string, change: SessionChange) {
      const file = files.get(session);
      if (file === undefined) return;
      // Start with a newline in case a full disk left a torn line, and use a single write so that
      // other processes never see a partial change.
      appendFileSync(file, `\n${JSON.stringify(change)}\n`, { mode: 0o600 });
      if (change.type === 'ended') files.delete(session);
    },

    release(session) {
      files.delete(session);
    },

    close() {
      isClosed = true;
      files.clear();
      return Promise.resolve();
    },
  };
}

/**
 * Loads and compacts a session's journal. For a new session, creates it and returns `undefined`.
 */
async function loadSession(
  file: string,
  session: string,
  source: string,
): Promise<Omit<SessionMemory, 'epoch'> | undefined> {
  const text = (await orMissing(readFile(file, 'utf8'))) ?? '';
  const memory = parseJournal(text, session);
  const compactedText = serializeJournal(session, memory ?? { source });
  if (compactedText !== text) await replaceFile(file, compactedText);
  return memory;
}

/**
 * Removes the least recently used sessions, with some headroom so that it doesn't run every time.
 */
async function prune(
  folder: string,
  maxSessions: number,
  activeFiles: ReadonlySet<string>,
): Promise<void> {
  if (maxSessions === Infinity) return;
  const names = await readdir(folder);
  if (names.length <= maxSessions) return;
  const files = names.map((name) => join(folder, name)).filter((file) => !activeFiles.has(file));
  const candidates = await Promise.all(
    files.map(async (file) => ({ file, usedAt: (await orMissing(stat(file)))?.mtimeMs ?? 0 })),
  );
  const surplus = names.length - Math.max(1, Math.floor(maxSessions * KEEP_RATIO));
  for (const { file } of candidates.sort((a, b) => a.usedAt - b.usedAt).slice(0, surplus)) {
    await rm(file, { force: true });
  }
}

function serializeJournal(
  session: string,
  { source, ended, closedRuns = [], requests = [] }: Omit<SessionMemory, 'epoch'>,
): string {
  const changes = [
    { type: 'session', session, source },
    ...closedRuns.map((run) => ({ type: 'run-closed', run })),
    ...requests.map((request) => ({ type: 'requested', request })),
    ...(ended === true ? [{ type: 'ended' }] : []),
  ];
  return changes.map((change) => `${JSON.stringify(change)}\n`).join('');
}

/** Parses a journal, skipping torn lines. Returns `undefined` if it belongs to another session. */
function parseJournal(text: string, session: string): Omit<SessionMemory, 'epoch'> | undefined {
  const changes = text.split('\n').map((line) => ignoreErrors((): unknown => JSON.parse(line)));
  const changesOfType = (type: string): unknown[] =>
    changes.filter((change) => own(change, 'type') === type);
  const header = changesOfType('session').findLast((change) => own(change, 'session') === session);
  const source = ownString(header, 'source');
  if (source === undefined) return undefined;

  const runs = new Set(
    changesOfType('run-closed').flatMap((change) => ownString(change, 'run') ?? []),
  );
  const closedRuns = [...runs].slice(-MAX_CLOSED_RUNS);
  const settled = new Set(changesOfType('settled').map((change) => ownString(change, 'id')));
  const requests = changesOfType('requested')
    .flatMap((change) => readRequest(own(change, 'request')))
    .filter(({ id }) => !settled.has(id));
  return { source, ended: changesOfType('ended').length > 0, closedRuns, requests };
}

function readRequest(value: unknown): RequestMemory[] {
  const id = ownString(value, 'id');
  const kind = ownString(value, 'kind');
  if (id === undefined || kind === undefined) return [];
  const options = own(value, 'options');
  const fields = own(value, 'fields');
  const request = defined({
    id,
    kind,
    subject: ownString(value, 'subject'),
    run: ownString(value, 'run'),
    options: Array.isArray(options) ? options : undefined,
    fields: Array.isArray(fields) ? fields : undefined,
  });
  return [request];
}

// The import state that survives restarts: what the user asked for, and which files were read.
import { hash } from 'node:crypto';

import type { Transcript } from '@aepkit/agents/transcripts';
import { type Capture, CAPTURES } from '@aepkit/envelope';
import { IMPORTS_STATE } from '@aepkit/history/storage/data-folder';
import { type Data, standardSchema } from '@aepkit/model/api/server';
import type { State, StateDefinition, StateStore } from '@aepkit/plugin';
import { defined } from '@aepkit/utils';
import * as Type from 'typebox';

import { type Checkpoint, READER_VERSION } from './checkpoint.js';

/** Beyond this, the oldest query is no longer synced. */
const MAX_QUERIES = 20;
const DIGEST_CHARS = 22;

const QUERY = Type.Object({
  /** Agent names. */
  from: Type.Optional(Type.Array(Type.String())),
  /** Only transcripts modified since this time, in milliseconds since 1970. */
  since: Type.Optional(Type.Number()),
  /** Only sessions in or below this folder. */
  project: Type.Optional(Type.String()),
  /** Overrides the `capture` setting, and adds text to sessions imported at a lower level. */
  capture: Type.Optional(Type.Enum(CAPTURES)),
});
/** Selects the sessions to import. An omitted filter matches everything. */
export type ImportQuery = Readonly<Data<typeof QUERY>>;

/**
 * The outcome of reading a file: one of `FileImport.result`, or
 * - `recent`: it's stored, but the agent may still be writing to it.
 * - `unreadable`: the file system or the history rejected it.
 */
type FileState = (typeof FILE_STATES)[number];
const FILE_STATES = ['done', 'recent', 'open', 'hooked', 'orphan', 'unreadable'] as const;

export interface FileResult {
  readonly state: FileState;
  /** The lines that are fully stored. If omitted, the previous checkpoint still applies. */
  readonly checkpoint?: Checkpoint | undefined;
}

/** The last time that a file was read. */
export interface Reading extends FileResult {
  /** Whether the file has changed since. */
  readonly isOutdated: boolean;
  /** The level at which all of its Events are stored, if that's known. */
  readonly capture: Capture | undefined;
  /** In milliseconds since 1970, or 0 if it was before a restart. */
  readonly endedAt: number;
  /** How long it took, or 0 if it was before a restart. */
  readonly ms: number;
}

type Timing = Pick<Reading, 'endedAt' | 'ms'>;

const ENTRY = Type.Object({
  /** Other versions may have saved states that this one doesn't know. Such files are read again. */
  state: Type.String(),
  /** A digest of the file's size and modification time. */
  stamp: Type.String(),
  checkpoint: Type.Optional(Type.Object({ lines: Type.Number(), checksum: Type.Number() })),
  capture: Type.Optional(Type.Enum(CAPTURES)),
});
type SavedEntry = Readonly<Data<typeof ENTRY>>;
type Entry = SavedEntry & FileResult;

const IMPORTS = Type.Object({
  /** `files` is only valid if the history has reached this offset. */
  offset: Type.Number(),
  queries: Type.Array(QUERY),
  unfinished: Type.Optional(QUERY),
  files: Type.Array(Type.Tuple([Type.String(), ENTRY])),
  sessions: Type.Array(Type.String()),
});
type Saved = Readonly<Data<typeof IMPORTS>>;

/** The history's `forgetImports` removes this state, so it has to know of any `version`. */
const SAVED: StateDefinition<Saved> = {
  name: IMPORTS_STATE,
  schema: standardSchema(IMPORTS),
  ifLost: 'New transcripts are no longer imported. To resume, run: aep history import',
};

/** Files and sessions are saved as digests, so that no names remain after a session is deleted. */
export class ImportedFiles {
  /** The user's current import, until it finishes or is cancelled. */
  unfinished: ImportQuery | undefined;
  #state: State<Saved> | undefined;
  #queries: readonly ImportQuery[] = [];
  readonly #files = new Map<string, Entry>();
  #sessions = new Set<string>();
  readonly #timings = new WeakMap<Entry, Timing>();

  /** The finished imports, which the monitor keeps in sync. */
  get queries(): readonly ImportQuery[] {
    return this.#queries;
  }

  /** @param offset the history's offset at startup */
  async load(store: StateStore, offset: number): Promise<void> {
    this.#state = await store.open(SAVED);
    const saved = this.#state.value;
    // If the user has deleted the history, don't bring it back.
    if (saved === undefined || (offset === 0 && saved.offset > 0)) return;
    this.#queries = saved.queries;
    this.unfinished = saved.unfinished;
    // After a power failure, the history may be missing its last commits.
    if (saved.offset > offset) return;
    for (const [key, entry] of saved.files) {
      if (hasKnownState(entry)) this.#files.set(key, entry);
    }
    this.#sessions = new Set(saved.sessions);
  }

  /** @param offset the history's current offset */
  async save(offset: number): Promise<void> {
    await this.#state?.save({
      offset,
      queries: this.#queries,
      unfinished: this.unfinished,
      files: [...this.#files],
      sessions: [...this.#sessions],
    });
  }

  /** Adds a query to {@link queries}, unless an existing one covers it. */
  addQuery({ from, since, project }: ImportQuery): void {
    const query = defined({ from, since, project });
    if (this.#queries.some((other) => coversQuery(other, query))) return;
    const others = this.#queries.filter((other) => !coversQuery(query, other));
    this.#queries = [...others, query].slice(-MAX_QUERIES);
  }

  /** Returns a file's last readings for this project and for all projects. */
  findReadings(file: Transcript, project: string | undefined): Reading[] {
    const keys = [...new Set([project, undefined])].map((each) => toFileKey(file, each));
    const entries = keys.flatMap((key) => this.#files.get(key) ?? []);
    return entries.map((entry) => ({
      state: entry.state,
      checkpoint: entry.checkpoint,
      capture: entry.capture,
      isOutdated: entry.stamp !== toStamp(file),
      ...(this.#timings.get(entry) ?? { endedAt: 0, ms: 0 }),
    }));
  }

  /** Records the outcome of reading a file, and how long it took. */
  add(file: Transcript, { project, capture }: ImportQuery, result: FileResult, ms: number): void {
    const key = toFileKey(file, project);
    const { state, checkpoint = this.#files.get(key)?.checkpoint } = result;
    const entry = defined({ state, checkpoint, stamp: toStamp(file), capture });
    this.#files.set(key, entry);
    this.#timings.set(entry, { endedAt: Date.now(), ms });
  }

  /**
   * Returns a project's sessions. They're saved because the next import may skip a session's file
   * but still read its subagent's.
   */
  sessionsOf(project: string): { has(session: string): boolean; add(session: string): void } {
    return {
      has: (session) => this.#sessions.has(digest(session, project)),
      add: (session) => void this.#sessions.add(digest(session, project)),
    };
  }
}

function hasKnownState(entry: SavedEntry): entry is Entry {
  return FILE_STATES.some((state) => state === entry.state);
}

/** Returns whether `wide` covers all sessions of `narrow`. */
function coversQuery(wide: ImportQuery, narrow: ImportQuery): boolean {
  const hasAgents =
    wide.from === undefined || narrow.from?.every((agent) => wide.from?.includes(agent)) === true;
  const hasProject = wide.project === undefined || wide.project === narrow.project;
  return hasAgents && hasProject && (wide.since ?? 0) <= (narrow.since ?? 0);
}

function toFileKey({ path, session }: Transcript, project: string | undefined): string {
  return digest(path, session, project);
}

function toStamp({ bytes, modifiedAt }: Transcript): string {
  return digest(bytes, modifiedAt, READER_VERSION);
}

function digest(...parts: readonly unknown[]): string {
  return hash('sha256', JSON.stringify(parts), 'base64url').slice(0, DIGEST_CHARS);
}

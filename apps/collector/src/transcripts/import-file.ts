import { type Transcript, TRANSCRIPT_FORMATS, transcriptLines } from '@aepkit/agents/transcripts';
import { AdapterError, callKey, type HookAdapter, type TranscriptStep } from '@aepkit/emitter/hooks';
import type { AepEvent, WireEvent } from '@aepkit/envelope';
import type { History } from '@aepkit/history';
import type { Ingress } from '@aepkit/hub';

import type { HookIngest } from '../hooks/ingest.js';
import { Slices } from '../slices.js';
import type { ImportCount } from './import-count.js';
import { StoredSession } from './stored-session.js';

/** Events of one commit, and their characters. Hook calls wait for it. */
const MAX_BATCH = 200;
const MAX_BATCH_CHARS = 500_000;
/** Time without a new line after which the agent no longer writes a file, in milliseconds. */
export const QUIET_MS = 300_000;

/** Only this user can write transcripts. */
export const FROM_TRANSCRIPTS: Ingress = { principal: { name: 'transcripts', scopes: new Set(['emit'] as const), authenticated: true }, via: 'adapter' };

/** Parts of the collector that reading transcripts needs. */
export interface TranscriptParts {
  /** Creates an adapter with the capture levels and the redaction of hooks. Its runs are those that a transcript names. */
  readonly createAdapter: (agent: string) => HookAdapter | undefined;
  readonly hookIngest: Pick<HookIngest, 'add'>;
  readonly history: Pick<History, 'events' | 'has' | 'sessions' | 'deletedPosition'>;
  /** Waits until hook calls in the spools are stored, so that the import sees them. */
  readonly ahead: () => Promise<void>;
}

/** Options of {@link importFile}. */
export interface FileOptions {
  readonly count: ImportCount;
  readonly signal: AbortSignal;
  /** Called with the number of bytes that were read so far. */
  readonly onRead: (bytes: number) => void;
  /** Returns whether sessions of a working folder are imported. */
  readonly isWanted: (folder: string) => boolean;
}

/**
 * - `done`: the history has all of it.
 * - `open`: hooks report a turn that has not ended yet. The next import looks at it again.
 * - `stopped`: the signal came.
 * - `orphan`: the history does not know the session. The transcript of a helper can come before the one of its session.
 */
export type FileResult = 'done' | 'open' | 'stopped' | 'orphan';

/** Imports a transcript. Rejects with errors of the file system and of the hub. */
export async function importFile(file: Transcript, parts: TranscriptParts, options: FileOptions): Promise<FileResult> {
  const format = await TRANSCRIPT_FORMATS.get(file.agent)?.();
  // An adapter of its own, so that links depend on this file alone.
  const adapter = parts.createAdapter(file.agent);
  if (format === undefined || adapter === undefined) return 'done';
  const { count, signal, isWanted, onRead } = options;
  const reader = format.createReader(file.path);
  const writer = new PastWriter(file.agent, parts, count);
  const slices = new Slices();
  for await (const { lines, end } of transcriptLines(file)) {
    onRead(Math.min(end, file.bytes));
    for (const line of lines) {
      if (signal.aborted) return 'stopped';
      await slices.next();
      const steps = reader.read(line);
      if (steps?.some(({ payload }) => payload.hook_event_name === 'SessionStart' && typeof payload.cwd === 'string' && !isWanted(payload.cwd)) === true) return 'done';
      const events = steps && eventsOf(adapter, steps);
      if (events === undefined) count.unknown(file.agent, reader.version);
      else await writer.add(events);
    }
  }
  if (isQuiet(file)) await writer.add(eventsOf(adapter, reader.end()) ?? []);
  await writer.flush();
  return writer.result;
}

/** Returns whether the agent no longer writes a transcript. */
export function isQuiet({ modifiedAt }: Transcript): boolean {
  return Date.now() - modifiedAt > QUIET_MS;
}

/** Returns the Events of some steps. Undefined if a step is not what a hook could have sent. */
export function eventsOf(adapter: HookAdapter, steps: readonly TranscriptStep[]): readonly WireEvent[] | undefined {
  try {
    return steps.flatMap(({ id, time, payload, events }) => adapter.handle(payload, { key: callKey(`${adapter.agent} ${id}`), time, events }));
  } catch (error) {
    if (error instanceof AdapterError) return undefined;
    throw error;
  }
}

/** Stores the Events of a transcript that the history does not have, a few at a time. */
class PastWriter {
  result: FileResult = 'done';
  readonly #agent: string;
  readonly #parts: TranscriptParts;
  readonly #count: ImportCount;
  readonly #sessions = new Map<string, StoredSession>();
  #batch: AepEvent[] = [];
  #chars = 0;

  constructor(agent: string, parts: TranscriptParts, count: ImportCount) {
    this.#agent = agent;
    this.#parts = parts;
    this.#count = count;
  }

  async add(events: readonly WireEvent[]): Promise<void> {
    for (const { event, json } of events) {
      this.#batch.push(event);
      this.#chars += json.length;
    }
    if (this.#batch.length >= MAX_BATCH || this.#chars >= MAX_BATCH_CHARS) await this.flush();
  }

  async flush(): Promise<void> {
    const bySession = Map.groupBy(this.#batch, ({ session = '' }) => session);
    this.#batch = [];
    this.#chars = 0;
    for (const [session, events] of bySession) {
      const stored = this.#sessions.get(session) ?? new StoredSession(this.#parts.history, this.#agent, session);
      this.#sessions.set(session, stored);
      const create = async (adapter: HookAdapter): Promise<readonly WireEvent[]> => {
        const found = await stored.newOnes(events);
        if (found === undefined) this.result = 'orphan';
        else if (stored.hasOpenTurn) this.result = 'open';
        return found === undefined || found.length === 0 ? [] : adapter.append(session, found);
      };
      this.#count.add(await this.#parts.hookIngest.add({ agent: this.#agent, session }, create, FROM_TRANSCRIPTS));
    }
  }
}

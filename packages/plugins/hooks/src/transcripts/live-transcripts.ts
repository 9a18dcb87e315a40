// Reads the transcripts of sessions that are running, for what their hooks do not report.
import { QUIET_AFTER_MS } from '@aepkit/activity';
import type { HookRecord, TranscriptReader, TranscriptStep } from '@aepkit/adapter-kit';
import {
  findSubagentTranscripts,
  followedTranscript,
  readTranscript,
  type Transcript,
  TRANSCRIPT_FORMATS,
  transcriptAt,
} from '@aepkit/agents/transcripts';
import { type AepEvent, timeMs, type WireEvent } from '@aepkit/envelope';
import type { Log } from '@aepkit/plugin';
import { backgroundTimers, BoundedMap, delay, systemTimers } from '@aepkit/utils';
import { Slices } from '@aepkit/utils/slices';

import { eventsOf, FROM_TRANSCRIPTS, type TranscriptParts } from './import-file.js';

/**
 * Longest wait for the last lines of a turn, in milliseconds. Agents write some of them after their
 * hooks.
 */
const MAX_WAIT_MS = 2000;
const RETRY_MS = 100;
/** Time between two looks at the transcript of a turn that has not ended, in milliseconds. */
const WATCH_MS = 5000;
/**
 * Maximum number of transcripts with a cursor, and of sessions that the timer watches. A transcript
 * without a cursor is read from its beginning.
 */
const MAX_READERS = 200;

const ENDS = /^(?:run\.(?:finished|failed|cancelled)|session\.ended)$/;

/**
 * Adds the tokens of turns that hooks have reported. Hooks do not have them, but transcripts do.
 */
export interface LiveTokens {
  /**
   * Reads on in the transcript during a turn, and after the hook call that ends it. Returns
   * immediately. @param path transcript that the call names
   */
  hookCalled(record: HookRecord, path: unknown, events: readonly WireEvent[]): void;
  /** Settles when nothing is read any more. */
  close(): Promise<void>;
}

/** A transcript, as far as it was read. */
interface Cursor {
  readonly reader: TranscriptReader;
  offset: number;
}

/** Creates {@link LiveTokens}. */
export function createLiveTokens(
  parts: TranscriptParts,
  log: Log,
  watchMs: number = WATCH_MS,
): LiveTokens {
  const cursors = new BoundedMap<Cursor>(MAX_READERS);
  const closing = new AbortController();
  /** By session: one read after the other. */
  const reads = new Map<string, Promise<void>>();

  /**
   * Reads the new lines of a transcript, and stores their tokens. Returns whether a new line stands
   * for the hook call `record`. If so, the agent has written all lines before that call.
   */
  const readOn = async ({ agent, path }: Transcript, record: HookRecord): Promise<boolean> => {
    const format = await TRANSCRIPT_FORMATS.get(agent)?.();
    if (format === undefined) return true;
    const cursor = cursors.get(path) ?? { reader: format.createReader(path), offset: 0 };
    // Only files of JSON lines grow at their end. Agents write other files anew, so those are read
    // from their beginning each time.
    if (path.endsWith('.jsonl')) cursors.set(path, cursor);
    let hasCall = false;
    for await (const steps of newSteps(path, cursor)) {
      // Without the turn id, the line could belong to an earlier turn. Agents name that member
      // differently, so any member counts.
      hasCall ||= steps.some(
        ({ payload }) =>
          payload.hook_event_name === record.hook &&
          record.run !== undefined &&
          Object.values(payload).includes(record.run),
      );
      await store(record, steps);
      if (closing.signal.aborted) break;
    }
    return hasCall;
  };

  /**
   * Stores the steps that hooks do not report. Skips those that are older than the first stored
   * Event of the session: people import the past if they want it.
   */
  const store = async (
    { agent, session, run, ceiling, ceilings }: HookRecord,
    steps: readonly TranscriptStep[],
  ): Promise<void> => {
    const adapter = parts.createAdapter(agent);
    // Use the capture levels of the hook call, because the environment of the agent can lower those
    // of the collector.
    const found =
      adapter === undefined
        ? []
        : (eventsOf(adapter, steps.filter(isUnreported), { ceiling, ceilings }) ?? []);
    if (found.length === 0) return;
    const known = (await parts.history.sessions({ session })).find(
      (summary) => summary.agent === agent,
    );
    const fresh: AepEvent[] = [];
    for (const { event } of found) {
      if (
        known === undefined ||
        event.session !== session ||
        timeMs(event.time) < known.firstTime ||
        (await parts.history.has(undefined, event.id))
      ) {
        continue;
      }
      fresh.push(run === undefined ? await inRunOfItsTime(parts.history, event) : event);
    }
    if (fresh.length > 0) {
      await parts.hookIngest.add(
        { agent, session },
        (live) => live.append(session, fresh),
        FROM_TRANSCRIPTS,
      );
    }
  };

  const read = async (
    record: HookRecord,
    path: string,
    endedRun: string | undefined,
  ): Promise<void> => {
    const file = await transcriptAt(record.agent, path);
    if (file === undefined) return;
    const deadline = performance.now() + MAX_WAIT_MS;
    for (let isComplete = false; !isComplete && !closing.signal.aborted;) {
      isComplete =
        (await readOn(file, record)) || endedRun === undefined || performance.now() > deadline;
      if (!isComplete) await delay(systemTimers, RETRY_MS, closing.signal);
    }
    // Subagents can have subagents. The loop also visits the files that it adds to the map.
    const files = new Map([[file.path, file]]);
    for (const each of files.values()) {
      if (each !== file) await readOn(each, record);
      const place = cursors.get(each.path)?.reader.subagents?.();
      for (const subagent of place === undefined
        ? []
        : await findSubagentTranscripts(each, place)) {
        files.set(subagent.path, subagent);
      }
    }
  };

  const enqueue = (record: HookRecord, path: string, endedRun: string | undefined): void => {
    const before = reads.get(record.session) ?? Promise.resolve();
    const now = before
      .then(() => read(record, path, endedRun))
      .catch((error: unknown) => {
        log.warn({ err: error, agent: record.agent }, 'cannot read the tokens of a turn');
      })
      .finally(() => {
        if (reads.get(record.session) === now) reads.delete(record.session);
      });
    reads.set(record.session, now);
  };

  /**
   * The latest hook call of each session that works. A timer reads their transcripts, because Codex
   * calls no hook if its turn fails.
   */
  const working = new BoundedMap<{
    readonly record: HookRecord;
    readonly path: string;
    readonly until: number;
  }>(MAX_READERS);
  const readWorking = (): void => {
    for (const { record, path, until } of working.values()) {
      if (Date.now() < until && !reads.has(record.session)) enqueue(record, path, undefined);
    }
  };
  let timer: NodeJS.Timeout | undefined;

  return {
    hookCalled(record, path, events) {
      if (typeof path !== 'string') return;
      const end = events.find(({ event }) => ENDS.test(event.type))?.event;
      if (end !== undefined) enqueue(record, path, end.run);
      // The timer is needed only for Codex, whose hooks name the run. Agents whose hooks do not are
      // read once, when the run ends.
      if (record.run === undefined || ENDS.test(events.at(-1)?.event.type ?? '')) {
        working.delete(record.session);
      } else {
        if (!closing.signal.aborted) timer ??= setInterval(readWorking, watchMs).unref();
        working.set(record.session, {
          record: { ...record, events: [] },
          path,
          until: Date.now() + QUIET_AFTER_MS,
        });
      }
    },
    async close() {
      clearInterval(timer);
      closing.abort();
      await Promise.all(reads.values());
    },
  };
}

/**
 * Returns an Event with the stored run that started last before it. For agents whose hooks and
 * transcripts do not name runs alike.
 */
async function inRunOfItsTime(
  history: TranscriptParts['history'],
  event: AepEvent,
): Promise<AepEvent> {
  for await (const { event: start } of history.events({
    session: event.session,
    types: ['run.started'],
    order: 'descending',
  })) {
    if (start.run !== undefined && timeMs(start.time) <= timeMs(event.time)) {
      return { ...event, run: start.run };
    }
  }
  return event;
}

/**
 * Yields the steps in the lines that a transcript has after a cursor, a few at a time, and moves
 * the cursor.
 */
async function* newSteps(path: string, cursor: Cursor): AsyncGenerator<readonly TranscriptStep[]> {
  const slices = new Slices();
  for await (const { lines, end } of readTranscript(path, cursor.offset)) {
    const steps: TranscriptStep[] = [];
    for (const line of lines) {
      await slices.next();
      steps.push(...(cursor.reader.read(line) ?? []));
    }
    cursor.offset = end;
    yield steps;
  }
}

/**
 * Returns whether a step has something that hooks do not report: tokens, the branch, or the failure
 * of a call or turn.
 */
function isUnreported({ events }: TranscriptStep): boolean {
  return (
    events?.some(({ type }) =>
      /\.(?:run\.usage|run\.error|tool\.status|session\.branch)$/.test(type ?? ''),
    ) === true
  );
}

/** Time between two reads of a transcript, in milliseconds. */
const POLL_MS = 500;
/**
 * Maximum number of turns that are followed. An agent that was killed never ends its turn, so the
 * oldest gives way.
 */
const MAX_TURNS = 32;
const UNREPORTED_HOOKS: readonly unknown[] = ['Interrupt', 'StopFailure', 'PermissionReply'];

/**
 * Follows turns of agents whose transcript format has a `followedFile`, which today is Copilot CLI.
 * It writes only into its transcript that a turn was interrupted or has failed, and that a person
 * has answered a permission prompt. Such a session would seem to work or ask until its next prompt.
 * The timer of {@link LiveTokens} does not cover this: it adds tokens and errors to stored turns,
 * while these lines stand in for missing hook calls.
 */
export function followTurns(
  tokens: LiveTokens,
  { hookIngest }: TranscriptParts,
  log: Log,
): LiveTokens {
  const turns = new Map<string, AbortController>();
  const reads = new Set<Promise<unknown>>();

  const stop = (key: string): void => {
    turns.get(key)?.abort();
    turns.delete(key);
  };

  const store = async (
    start: HookRecord,
    path: string,
    { payload, time, events }: TranscriptStep,
    signal: AbortSignal,
  ): Promise<void> => {
    // Remove the turn id, because the hooks of this agent do not use the ids of the transcript.
    const call = { ...payload, session_id: start.session, turn_id: null };
    const options = { time, events, ceiling: start.ceiling, ceilings: start.ceilings };
    const stored = await hookIngest.add(
      start,
      (adapter) => (signal.aborted ? [] : adapter.handle(call, options)),
      FROM_TRANSCRIPTS,
    );
    hookCalled({ ...start, hook: payload.hook_event_name as string }, path, stored);
  };

  const follow = async (start: HookRecord, key: string): Promise<void> => {
    const turn = new AbortController();
    turns.set(key, turn);
    const format = await TRANSCRIPT_FORMATS.get(start.agent)?.();
    if (format?.followedFile === undefined) {
      stop(key);
      return;
    }
    for (const oldest of [...turns.keys()].slice(0, -MAX_TURNS)) stop(oldest);
    const cursor = { reader: format.createReader(), offset: 0 };
    while (await delay(backgroundTimers, POLL_MS, turn.signal)) {
      const file = await followedTranscript(start.agent, start.session);
      if (file === undefined || file.bytes <= cursor.offset) continue;
      for await (const steps of newSteps(file.path, cursor)) {
        const unreported = steps.filter(
          ({ time, payload }) =>
            time > start.time && UNREPORTED_HOOKS.includes(payload.hook_event_name),
        );
        for (const step of unreported) await store(start, file.path, step, turn.signal);
        if (turn.signal.aborted) return;
      }
    }
  };

  function hookCalled(record: HookRecord, path: unknown, events: readonly WireEvent[]): void {
    tokens.hookCalled(record, path, events);
    const last = events.findLast(({ event }) => event.type.startsWith('run.'));
    if (last === undefined) return;
    const key = `${record.agent} ${record.session}`;
    stop(key);
    if (last.event.type !== 'run.started') return;
    const read: Promise<unknown> = follow(record, key)
      .catch((error: unknown) => {
        log.warn({ err: error, agent: record.agent }, 'cannot follow a turn in its transcript');
      })
      .finally(() => reads.delete(read));
    reads.add(read);
  }

  return {
    hookCalled,
    async close() {
      for (const key of turns.keys()) stop(key);
      await Promise.all(reads);
      await tokens.close();
    },
  };
}

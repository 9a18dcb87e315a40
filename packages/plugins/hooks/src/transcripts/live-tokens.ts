// Reads the transcripts of sessions that are running, for what their hooks do not report.
import { QUIET_AFTER_MS } from '@aepkit/activity';
import type { HookRecord, TranscriptStep } from '@aepkit/adapter-kit';
import {
  findSubagentTranscripts,
  type Transcript,
  TRANSCRIPT_FORMATS,
  transcriptAt,
} from '@aepkit/agents/transcripts';
import { type AepEvent, timeMs, type WireEvent } from '@aepkit/envelope';
import type { Log } from '@aepkit/plugin';
import { BoundedMap, delay, systemTimers } from '@aepkit/utils';

import { type Cursor, readNewSteps } from './cursor.js';
import { FROM_TRANSCRIPTS, toEvents, type TranscriptParts } from './import-file.js';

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
   * immediately.
   *
   * @param path transcript that the call names
   */
  hookCalled(record: HookRecord, path: unknown, events: readonly WireEvent[]): void;
  /** Settles when nothing is read any more. */
  close(): Promise<void>;
}

interface WorkingSession {
  readonly record: HookRecord;
  readonly path: string;
  /** When the timer stops reading the transcript, in milliseconds since 1970. */
  readonly until: number;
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
    for await (const steps of readNewSteps(path, cursor)) {
      hasCall ||= steps.some((step) => isStepOfCall(step, record));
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
    if (adapter === undefined) return;
    // Use the capture levels of the hook call, because the environment of the agent can lower those
    // of the collector.
    const found = toEvents(adapter, steps.filter(isUnreported), { ceiling, ceilings }) ?? [];
    if (found.length === 0) return;

    const summaries = await parts.history.sessions({ session });
    const known = summaries.find((summary) => summary.agent === agent);
    if (known === undefined) return;

    const fresh: AepEvent[] = [];
    for (const { event } of found) {
      if (event.session !== session || timeMs(event.time) < known.firstTime) continue;
      if (await parts.history.has(undefined, event.id)) continue;
      fresh.push(run === undefined ? await assignRunByTime(parts.history, event) : event);
    }
    if (fresh.length > 0) {
      await parts.hookIngest.add(
        { agent, session },
        (live) => live.append(session, fresh),
        FROM_TRANSCRIPTS,
      );
    }
  };

  const readSubagents = async (main: Transcript, record: HookRecord): Promise<void> => {
    // Subagents can have subagents. The loop also visits the files that it adds to the map.
    const files = new Map([[main.path, main]]);
    for (const file of files.values()) {
      if (file !== main) await readOn(file, record);
      const place = cursors.get(file.path)?.reader.subagents?.();
      if (place === undefined) continue;
      for (const subagent of await findSubagentTranscripts(file, place)) {
        files.set(subagent.path, subagent);
      }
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
    while (!closing.signal.aborted) {
      const hasCall = await readOn(file, record);
      if (hasCall || endedRun === undefined || performance.now() > deadline) break;
      await delay(systemTimers, RETRY_MS, closing.signal);
    }
    await readSubagents(file, record);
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
  const working = new BoundedMap<WorkingSession>(MAX_READERS);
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

function isStepOfCall({ payload }: TranscriptStep, { hook, run }: HookRecord): boolean {
  // Without the turn id, the line could belong to an earlier turn. Agents name that member
  // differently, so any member counts.
  return (
    payload.hook_event_name === hook && run !== undefined && Object.values(payload).includes(run)
  );
}

/**
 * Returns an Event with the stored run that started last before it. For agents whose hooks and
 * transcripts do not name runs alike.
 */
async function assignRunByTime(
  history: TranscriptParts['history'],
  event: AepEvent,
): Promise<AepEvent> {
  const starts = history.events({
    session: event.session,
    types: ['run.started'],
    order: 'descending',
  });
  for await (const { event: start } of starts) {
    if (start.run !== undefined && timeMs(start.time) <= timeMs(event.time)) {
      return { ...event, run: start.run };
    }
  }
  return event;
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

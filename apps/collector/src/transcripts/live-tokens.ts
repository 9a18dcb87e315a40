import { setTimeout as sleep } from 'node:timers/promises';

import { QUIET_AFTER_MS } from '@aepkit/activity';
import { helperTranscripts, readTranscript, type Transcript, transcriptAt, TRANSCRIPT_FORMATS } from '@aepkit/agents/transcripts';
import type { HookRecord, TranscriptReader, TranscriptStep } from '@aepkit/emitter/hooks';
import type { EndpointLog } from '@aepkit/endpoint';
import type { AepEvent, WireEvent } from '@aepkit/envelope';
import { BoundedMap, timeMs } from '@aepkit/envelope/internal';

import { Slices } from '../slices.js';
import { eventsOf, FROM_TRANSCRIPTS, type TranscriptParts } from './import-file.js';

/** Longest wait for the last lines of a turn, in milliseconds. Agents write some of them after their hooks. */
const MAX_WAIT_MS = 2000;
const RETRY_MS = 100;
/** Time between two looks at the transcript of a turn that has not ended, in milliseconds. */
const WATCH_MS = 5000;
/** Transcripts whose reader is remembered. Others are read from their beginning. */
const MAX_READERS = 200;

const ENDS = /^(?:run\.(?:finished|failed|cancelled)|session\.ended)$/;

/** Adds the tokens of turns that hooks have reported. Hooks do not have them, but transcripts do. */
export interface LiveTokens {
  /** Reads on in the transcript during a turn, and after the hook call that ends it. Returns immediately. @param path transcript that the call names */
  hookCalled(record: HookRecord, path: unknown, events: readonly WireEvent[]): void;
  /** Settles when nothing is read any more. */
  close(): Promise<void>;
}

/** A transcript, as far as it was read. */
interface Place {
  readonly reader: TranscriptReader;
  offset: number;
}

/** Creates {@link LiveTokens}. */
export function createLiveTokens(parts: TranscriptParts, log: EndpointLog, watchMs: number = WATCH_MS): LiveTokens {
  const places = new BoundedMap<Place>(MAX_READERS);
  const closing = new AbortController();
  /** By session: one read after the other. */
  const reads = new Map<string, Promise<void>>();

  /** Reads the new lines of a transcript, and stores their tokens. Returns whether they tell of the hook call: then all before it is there. */
  const readOn = async ({ agent, path }: Transcript, record: HookRecord, endedRun: string | undefined): Promise<boolean> => {
    const format = await TRANSCRIPT_FORMATS.get(agent)?.();
    if (format === undefined) return true;
    const place = places.get(path) ?? { reader: format.createReader(path), offset: 0 };
    // Other files do not grow at their end, but are written anew.
    if (path.endsWith('.jsonl')) places.set(path, place);
    const slices = new Slices();
    let hasCall = false;
    for await (const { lines, end } of readTranscript(path, place.offset)) {
      const steps: TranscriptStep[] = [];
      for (const line of lines) {
        await slices.next();
        steps.push(...(place.reader.read(line) ?? []));
      }
      place.offset = end;
      hasCall ||= steps.some(({ payload }) => payload.hook_event_name === record.hook && (record.run === undefined || Object.values(payload).includes(record.run)));
      await store(record, steps, endedRun);
      if (closing.signal.aborted) break;
    }
    return hasCall;
  };

  /** Stores tokens of turns that hooks have reported. Those from before belong to the past, which people import if they want to. */
  const store = async ({ agent, session, run }: HookRecord, steps: readonly TranscriptStep[], endedRun: string | undefined): Promise<void> => {
    const adapter = parts.createAdapter(agent);
    const found = adapter === undefined ? [] : (eventsOf(adapter, steps.filter(isUnreported)) ?? []);
    if (found.length === 0) return;
    const known = (await parts.history.sessions({ session })).find((summary) => summary.agent === agent);
    const fresh: AepEvent[] = [];
    for (const { event } of found) {
      if (known === undefined || event.session !== session || timeMs(event.time) < known.firstTime || (await parts.history.has(undefined, event.id))) continue;
      // An agent that does not name its runs has just ended this one.
      fresh.push(run === undefined && endedRun !== undefined ? { ...event, run: endedRun } : event);
    }
    if (fresh.length > 0) await parts.hookIngest.add({ agent, session }, (live) => live.append(session, fresh), FROM_TRANSCRIPTS);
  };

  const read = async (record: HookRecord, path: string, endedRun: string | undefined): Promise<void> => {
    const file = await transcriptAt(record.agent, path);
    if (file === undefined) return;
    const deadline = performance.now() + MAX_WAIT_MS;
    for (let isComplete = false; !isComplete && !closing.signal.aborted; ) {
      isComplete = (await readOn(file, record, endedRun)) || endedRun === undefined || performance.now() > deadline;
      if (!isComplete) await sleep(RETRY_MS, undefined, { signal: closing.signal }).catch(() => undefined);
    }
    // Helpers can have helpers. The loop reaches those that it adds.
    const files = new Map([[file.path, file]]);
    for (const each of files.values()) {
      if (each !== file) await readOn(each, record, endedRun);
      const place = places.get(each.path)?.reader.helpers?.();
      for (const helper of place === undefined ? [] : await helperTranscripts(each, place)) files.set(helper.path, helper);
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

  /** The latest hook call of each session that works. Codex calls no hook if its turn fails. */
  const working = new BoundedMap<{ readonly record: HookRecord; readonly path: string; readonly until: number }>(MAX_READERS);
  const timer = setInterval(() => {
    for (const { record, path, until } of working.values()) if (Date.now() < until && !reads.has(record.session)) enqueue(record, path, undefined);
  }, watchMs).unref();

  return {
    hookCalled(record, path, events) {
      if (typeof path !== 'string') return;
      const end = events.find(({ event }) => ENDS.test(event.type))?.event;
      if (end !== undefined) enqueue(record, path, end.run);
      // Without the name of a run, only its end says which turn the tokens belong to.
      if (record.run === undefined || ENDS.test(events.at(-1)?.event.type ?? '')) working.delete(record.session);
      else working.set(record.session, { record: { ...record, events: [] }, path, until: Date.now() + QUIET_AFTER_MS });
    },
    async close() {
      clearInterval(timer);
      closing.abort();
      await Promise.all(reads.values());
    },
  };
}

/** Tokens, the branch, and calls and turns that have failed without the hooks knowing. */
function isUnreported({ events }: TranscriptStep): boolean {
  return events?.some(({ type }) => /\.(?:run\.usage|run\.error|tool\.status|session\.branch)$/.test(type ?? '')) === true;
}

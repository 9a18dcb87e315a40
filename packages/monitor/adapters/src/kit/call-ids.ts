// Some models number their calls, as in `functions.bash:0`, and start again at 0. A call id must be
// unique in its session (AEP-0002 §2.5), so each repeat gets a suffix: `functions.bash:0#1`. Hooks
// and transcripts both pass through here, which is how an import recognizes what hooks reported.
import type { AepEvent, JsonObject } from '@aepkit/envelope';
import { vendorName } from '@aepkit/model/activity/vendor-events';
import { TOOL_ENDS, UNFINISHED } from '@aepkit/taxonomy/internal';
import { BoundedMap, defined, ownString } from '@aepkit/utils';

import type { RecordedEvent } from './hook-event.js';
import type { HookRecord } from './hook-record.js';
import { deriveIdempotencyKey, isDerivedKey } from './idempotency-key.js';

const MAX_IDS = 1000;
const MAX_CALLS_PER_ID = 32;
const SUFFIX = /#[^#]*$/;

/** One of the calls that an agent gave the same id. Times are in milliseconds since 1970. */
interface Call {
  /** The id that's stored. */
  readonly id: string;
  readonly subagent: string | undefined;
  readonly digest: string | undefined;
  readonly startedAt: number;
  endedAt?: number;
}

/** Returns whether a call id ends in a counter, like `functions.bash:0` or `call_0`. */
export function isNumbered(id: string): boolean {
  return /(?:^|[:_.-])\d{1,4}$/.test(id);
}

/** Returns the id that the agent gave a stored call. */
export function toAgentCallId(id: string): string {
  return id.replace(SUFFIX, '');
}

/** Tells one session's calls apart, even if their ids repeat. */
export class CallIds {
  /** The latest calls, in the order that they were reported, by the agent's id. */
  readonly #calls = new BoundedMap<readonly Call[]>(MAX_IDS);

  /** Applies one of the session's Events, whether stored or new. */
  restore({ type, data }: AepEvent, time: number): void {
    const id = callIdOf(data);
    if (id === undefined) return;
    const isEnd = TOOL_ENDS.has(type) || vendorName(type) === UNFINISHED;
    if (!isEnd && type !== 'tool.requested') return;
    // Qwen Code starts a call that needs permission without an id, so only its end has one.
    const known = this.#calls.get(toAgentCallId(id))?.find((each) => each.id === id);
    const call = known ?? this.#add(toCall(id, data, time));
    if (isEnd) call.endedAt = time;
  }

  /**
   * Returns the record with unique call ids.
   *
   * @param run the record's run, if hooks and transcripts name it alike. Repeats are then counted
   *   within it, so that calls which hooks missed don't shift the numbers in later runs
   */
  assign(record: HookRecord, run: string | undefined): HookRecord {
    let renamed: string | undefined;
    const events = record.events.map((event) => {
      const id = event.tool?.call ?? callIdOf(event.data) ?? taskOf(event);
      if (id === undefined) return event;
      const uniqueId =
        event.type === 'tool.requested'
          ? this.#start(toCall(id, event.data, record.time), run)
          : this.find(id, record.time, event);
      if (uniqueId === id) return event;
      renamed = uniqueId;
      return withCallId(event, uniqueId);
    });
    const endedCalls = record.endedCalls?.map((id) => {
      const uniqueId = this.find(id, record.time);
      if (uniqueId !== id) renamed = uniqueId;
      return uniqueId;
    });
    if (renamed === undefined) return record;

    // A transcript step's key comes from the call's id, so it repeats too.
    const isStep = record.key !== undefined && isDerivedKey(record.key);
    const key = isStep ? deriveIdempotencyKey(`${record.key} ${renamed}`) : record.key;
    return defined({ ...record, events, endedCalls, key });
  }

  #start(call: Call, run: string | undefined): string {
    const earlier = this.#calls.get(call.id) ?? [];
    const original = earlier.findLast((other) => isSameCall(call, other));
    if (original !== undefined) return original.id;

    const prefix = run === undefined ? `${call.id}#` : `${call.id}#${run}.`;
    const numbers = earlier.map(({ id }) => (id.startsWith(prefix) ? id.slice(prefix.length) : 0));
    const next = Math.max(0, ...numbers.map((number) => Number(number) || 0)) + 1;
    const id = earlier.length === 0 ? call.id : `${prefix}${next}`;
    this.#add({ ...call, id });
    return id;
  }

  /** Returns the id of the call that a result, a request or a decision refers to. */
  find(id: string, time: number, event?: RecordedEvent): string {
    const started = (this.#calls.get(id) ?? []).filter(({ startedAt }) => startedAt <= time);
    // Parallel subagents can use an id at once. Requests don't say which subagent is asking.
    const calls =
      event?.type.startsWith('tool.') === true
        ? started.filter(({ subagent }) => subagent === ownString(event.data, 'subagent'))
        : started;
    const call = calls.findLast(({ digest, endedAt }) => !endedAt && digest === event?.tool?.input);
    return (call ?? calls.at(-1) ?? started.at(-1))?.id ?? id;
  }

  #add(call: Call): Call {
    const agentId = toAgentCallId(call.id);
    const calls = [...(this.#calls.get(agentId) ?? []), call];
    this.#calls.set(agentId, calls.slice(-MAX_CALLS_PER_ID));
    return call;
  }
}

/**
 * Hooks that are installed twice report a call again while it runs, and a transcript's copy keeps
 * its time.
 */
function isSameCall({ id, startedAt, subagent, digest }: Call, earlier: Call): boolean {
  const hasSameInput = digest === undefined || (earlier.digest ?? digest) === digest;
  const isRunning = subagent === earlier.subagent && startedAt < (earlier.endedAt ?? Infinity);
  // A random id hardly ever comes back for a new call, so there either sign is enough.
  if (!isNumbered(id)) return hasSameInput || isRunning;
  return hasSameInput && (isRunning || startedAt === earlier.startedAt);
}

function callIdOf(data: JsonObject | undefined): string | undefined {
  return ownString(data?.tool, 'call_id');
}

/** Codex names a background command by the id of the call that started it. */
function taskOf({ type, data }: RecordedEvent): string | undefined {
  return vendorName(type) === 'tool.exited' ? ownString(data, 'task') : undefined;
}

function toCall(id: string, data: JsonObject | undefined, startedAt: number): Call {
  const subagent = ownString(data, 'subagent');
  return { id, subagent, digest: ownString(data, 'args_digest'), startedAt };
}

function withCallId(event: RecordedEvent, id: string): RecordedEvent {
  const { tool, data } = event;
  if (taskOf(event) !== undefined) return { ...event, data: { ...data, task: id } };
  const hasId = callIdOf(data) !== undefined;
  return defined({
    ...event,
    tool: tool && { ...tool, call: id },
    data: hasId ? { ...data, tool: { ...(data?.tool as JsonObject), call_id: id } } : data,
  });
}

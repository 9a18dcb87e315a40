// Compares transcript Events with the history. For turn ends, see docs/contributing/turns.md.
import { deriveIdempotencyKey, isIdempotencyKey, isTurnDetail } from '@aepkit/adapters/kit';
import { type AepEvent, timeMs } from '@aepkit/envelope';
import type { History } from '@aepkit/history';
import { plainType, type VendorName, vendorName, vendorType } from '@aepkit/model/activity';
import { defined, ownString } from '@aepkit/utils';

import { isImported, toLocalKey } from '../ingest/step-ids.js';
import { HookLevels } from './hook-levels.js';
import {
  MATCH_WINDOW_MS,
  toBoundary,
  toCallSignature,
  toMatchKey,
  toNumberedCallKey,
} from './match-keys.js';
import { NumberedCalls } from './numbered-calls.js';

/** Maps a turn's later end to the vendor Event that corrects the stored one. */
const CORRECTIONS = new Map<string, VendorName>([
  ['run.finished', 'run.answer'],
  ['run.failed', 'run.error'],
]);

type SessionHistory = Pick<History, 'event' | 'events' | 'storedIds' | 'deletedPosition'>;

const TYPES = [
  'session.started',
  'session.compacted',
  'session.ended',
  'run.started',
  'run.finished',
  'run.failed',
  'run.cancelled',
  'tool.requested',
  'tool.completed',
  'tool.failed',
  'tool.denied',
];
const VENDOR_TYPES: readonly VendorName[] = [
  'tool.unfinished',
  'run.usage',
  'session.named',
  'session.ended',
  'message.submitted',
  'message.replied',
  'run.continued',
];

/**
 * Deduplicates a transcript's Events against the stored session, so that a session, turn or call
 * that hooks have reported isn't added again.
 */
export class StoredSession {
  readonly hookLevels: HookLevels = new HookLevels();
  readonly #numberedCalls = new NumberedCalls();
  readonly #history: SessionHistory;
  readonly #agent: string;
  readonly #session: string;
  readonly #types: readonly string[];
  /**
   * The ids of Events that hooks reported, by {@link toMatchKey}. In addition, `run {name}` is set
   * if they reported anything in that run, and `calls {name}` if that included a call with an id.
   */
  readonly #reported = new Map<string, string>();
  /** Maps a skipped Event's id to its stored equivalent, which replaces it in `cause`. */
  readonly #equivalents = new Map<string, string>();
  /** Maps the transcript's run ids to the ones that hooks used. */
  readonly #runs = new Map<string, string>();
  /** By run: the signatures of calls that hooks reported without an id. Each matches only once. */
  readonly #anonymousCalls = new Map<string, (string | undefined)[]>();
  /** The ids of `tool.requested` Events that matched none of those, and so are imported. */
  readonly #missedCalls = new Set<string>();
  /** Runs from hooks that the agent did not name. They are matched by their start time. */
  readonly #anonymousRuns: { readonly run: string; readonly time: number }[] = [];
  /** When each run in the history or the transcript started, in milliseconds since 1970. */
  readonly #starts = new Map<string, number>();
  /** The times of previously imported starts and ends, by {@link toBoundary}. */
  readonly #imported = new Map<string, number>();
  /** The ids of previously imported Events, by {@link toNumberedCallKey}. */
  readonly #importedCalls = new Map<string, string>();
  /** The end times of all previously imported turns. */
  readonly #endTimes = new Set<number>();
  /**
   * Whether Events were skipped because hooks are still reporting their turn. If so, the file has
   * to be read again, since the hooks may miss something.
   */
  hasOpenTurn = false;
  /** A deleted session must not be imported again, even if its import has begun. */
  isDeleted = false;
  /** The offset of the last Event that was taken into account. */
  #last: number | undefined;
  #openRun: string | undefined;

  constructor(history: SessionHistory, agent: string, session: string) {
    this.#history = history;
    this.#agent = agent;
    this.#session = session;
    this.#types = [...TYPES, ...VENDOR_TYPES.map((type) => vendorType(agent, type))];
  }

  /** Whether hooks had reported anything for the session as of the last `refresh`. */
  get isReported(): boolean {
    return this.#reported.size > 0;
  }

  /** Call this before each batch, because hooks may report more during an import. */
  async refresh(): Promise<void> {
    this.isDeleted ||= (await this.#history.deletedPosition(this.#session)) !== undefined;
    if (this.isDeleted) return;
    const query = { session: this.#session, types: this.#types, after: this.#last };
    for await (const { event, offset } of this.#history.events(query)) {
      if (event.agent !== this.#agent) continue;
      this.#last = offset;
      this.#add(event);
    }
  }

  /**
   * Spares `refresh` from reading back what the import has just stored.
   *
   * @param added the Events that directly follow the last `refresh`, in order. `HookIngest`
   *   ensures that, since it queues each session's calls.
   */
  async addStored(added: readonly AepEvent[]): Promise<void> {
    const events = added.filter(({ type }) => this.#types.includes(type));
    const last = events.at(-1);
    const stored = last && (await this.#history.event(last.source, last.id));
    if (stored === undefined) return;
    this.#last = stored.offset;
    for (const event of events) this.#add(event);
  }

  /**
   * Returns the start of the earliest turn that any of these Events would be assigned to by time.
   * Returns `-Infinity` if no stored turn precedes them, and undefined if they all name a stored
   * turn.
   */
  findGuessedTurnStart(events: readonly AepEvent[]): number | undefined {
    if (this.#last === undefined) return -Infinity;
    const times = events.filter((event) => this.#needsTurn(event)).map(({ time }) => timeMs(time));
    if (times.length === 0) return undefined;
    const first = times.reduce((a, b) => Math.min(a, b));
    const earlier = [...this.#starts.values()].filter((start) => start <= first);
    return earlier.reduce((a, b) => Math.max(a, b), -Infinity);
  }

  /**
   * Returns the new Events, relinked to the stored runs and causes. If neither the history nor
   * `events` has the session's start, it returns undefined, or synthesizes one with `adopt`, since
   * a subagent's file can outlive its session's.
   */
  async findNew(
    events: readonly AepEvent[],
    { adopt }: { readonly adopt: boolean },
  ): Promise<readonly AepEvent[] | undefined> {
    const isOrphan =
      this.#last === undefined && !events.some(({ type }) => type === 'session.started');
    if (isOrphan && !adopt) return undefined;
    const added = await this.#filterNew(events);
    const [first] = added;
    return isOrphan && first !== undefined ? [createStart(first), ...added] : added;
  }

  async #filterNew(events: readonly AepEvent[]): Promise<AepEvent[]> {
    // A reader can report the same step twice.
    const newEvents = new Map<string, AepEvent>();
    const placed = events.map((event) => this.#assignTurnByTime(this.#withStoredRun(event)));
    this.#numberedCalls.match(placed);
    for (const event of placed) {
      const cause = this.#equivalents.get(event.cause ?? '');
      const renamed = this.#numberedCalls.withStoredId(event);
      const linked = cause === undefined ? renamed : { ...renamed, cause };
      if (this.#mergeReportedTurns(linked) || this.#shouldSkip(linked)) continue;
      const added = this.#toAddition(linked);
      if (added !== undefined) newEvents.set(added.id, added);
    }
    // A transcript can repeat lines of another session, so the ids are looked up in all sources.
    for (const id of await this.#history.storedIds([...newEvents.keys()])) newEvents.delete(id);
    return [...newEvents.values()];
  }

  /**
   * Returns what an Event adds to earlier imports. Ids aren't enough here: they depend on what was
   * open at the time, which differs if the file grew after a long pause or the reader has changed.
   * Instead, a turn starts and ends only once, and a later end becomes a correction.
   */
  #toAddition(event: AepEvent): AepEvent | undefined {
    const storedId = this.#importedCalls.get(toNumberedCallKey(event) ?? '');
    if (storedId !== undefined && !addsToResult(event)) {
      this.#equivalents.set(event.id, storedId);
      return undefined;
    }
    const storedAt = this.#imported.get(toBoundary(event) ?? '');
    return storedAt === undefined ? event : this.#toCorrection(event, storedAt);
  }

  #toCorrection(end: AepEvent, storedAt: number): AepEvent | undefined {
    const name = CORRECTIONS.get(end.type);
    const time = timeMs(end.time);
    // An earlier version may have attributed this end to a different turn.
    if (name === undefined || time <= storedAt || this.#endTimes.has(time)) return undefined;
    const id = deriveIdempotencyKey(`${this.#session} ${end.run} ${end.time}`);
    const data = end.data && { ...end.data, ...(name === 'run.answer' && { is_answer: true }) };
    return defined({ ...end, id, type: vendorType(this.#agent, name), data });
  }

  /**
   * A subagent's transcript may name no turn, or only its own. Assign its Events to the last turn
   * that started before them, or else to the first turn.
   */
  #assignTurnByTime(event: AepEvent): AepEvent {
    this.#recordStart(event);
    if (!this.#needsTurn(event)) return event;

    const { run: _run, ...rest } = event;
    const time = timeMs(event.time);
    const starts = [...this.#starts].sort(([, a], [, b]) => a - b);
    const start = starts.findLast(([, startedAt]) => startedAt <= time) ?? starts[0];
    return start === undefined ? rest : { ...rest, run: start[0] };
  }

  #needsTurn({ type, run }: AepEvent): boolean {
    const isKnown =
      run !== undefined && (this.#starts.has(run) || this.#reported.has(`run ${run}`));
    return !isKnown && (isTurnDetail(type) || vendorName(type) === 'run.error');
  }

  #recordStart({ type, run, time }: AepEvent): void {
    if (type === 'run.started' && run !== undefined) this.#starts.set(run, timeMs(time));
  }

  #add(event: AepEvent): void {
    this.#recordStart(event);
    if (isImported(event)) this.#addImported(event);
    else this.#addReported(event);
  }

  #addImported(event: AepEvent): void {
    const boundary = toBoundary(event);
    if (boundary !== undefined) this.#imported.set(boundary, timeMs(event.time));
    const callKey = toNumberedCallKey(event);
    if (callKey !== undefined) this.#importedCalls.set(callKey, event.id);
    // A history can hold a local step's Event under the step's plain key.
    if (event.type.startsWith('tool.') && ownString(event.data?.tool, 'call_id') === undefined) {
      this.#equivalents.set(toLocalKey(event.id, this.#session), event.id);
    }
    if (CORRECTIONS.has(event.type)) this.#endTimes.add(timeMs(event.time));
  }

  #addReported(event: AepEvent): void {
    const { id, type, run, time, cause, subject = '' } = event;
    const matchKey = toMatchKey(event);
    if (matchKey !== undefined) this.#reported.set(matchKey, id);
    this.hookLevels.add(event);
    this.#numberedCalls.addReported(event);
    this.#recordFailureWithoutStart(event);
    this.#recordCallWithId(event);
    if (run === undefined) return;
    // Count a call without an id at its start, or at an end without a cause, which means that the
    // start was missed or the input changed afterwards.
    const opensCall = type === 'tool.requested' || cause === undefined;
    if (matchKey === undefined && type.startsWith('tool.') && opensCall) {
      const calls = this.#anonymousCalls.get(run) ?? [];
      calls.push(toCallSignature(event));
      this.#anonymousCalls.set(run, calls);
    }
    this.#reported.set(`run ${run}`, id);
    if (vendorName(type) === 'run.continued') this.#runs.set(subject, run);
    if (type === 'run.started') {
      this.#openRun = run;
      // A run that the agent didn't name has the ULID of the hook call that started it.
      if (isIdempotencyKey(run)) this.#anonymousRuns.push({ run, time: timeMs(time) });
    } else if (type.startsWith('run.') && run === this.#openRun) this.#openRun = undefined;
  }

  #recordCallWithId({ id, run = '', data }: AepEvent): void {
    if (ownString(data?.tool, 'call_id') !== undefined) this.#reported.set(`calls ${run}`, id);
  }

  /** Such a failure already counts as a call, so importing its start would count it twice. */
  #recordFailureWithoutStart({ id, type, cause, data }: AepEvent): void {
    const call = ownString(data?.tool, 'call_id');
    if (type !== 'tool.failed' || cause !== undefined || call === undefined) return;
    this.#reported.set(`call ${call}`, id);
  }

  #withStoredRun(event: AepEvent): AepEvent {
    const { run } = event;
    if (event.type === 'run.started' && run !== undefined && !this.#reported.has(`run ${run}`)) {
      this.#matchRunByTime(run, timeMs(event.time));
    }
    const storedRun = this.#runs.get(run ?? '');
    return storedRun === undefined ? event : { ...event, run: storedRun };
  }

  #matchRunByTime(run: string, time: number): void {
    const index = this.#anonymousRuns.findIndex(
      (other) => Math.abs(other.time - time) < MATCH_WINDOW_MS,
    );
    if (index < 0) return;
    const [match] = this.#anonymousRuns.splice(index, 1);
    if (match !== undefined) this.#runs.set(run, match.run);
  }

  #shouldSkip(event: AepEvent): boolean {
    const { id, type, run } = event;
    if (this.#equivalents.has(id)) return true;
    // Codex and Gemini CLI have no hook for a failed turn, so add the error even if it has ended.
    if (vendorName(type) === 'run.error') return false;
    // For a session with hooks, the end comes from a hook or from its process exiting.
    if (plainType(type) === 'session.ended') return this.#reported.size > 0;
    // Our plugin inside an agent reports token usage itself.
    if (vendorName(type) === 'run.usage') return this.#reported.has(`usage ${run}`);

    const matchKey = toMatchKey(event);
    const reported = matchKey === undefined ? undefined : this.#reported.get(matchKey);
    if (addsToResult(event)) return reported === undefined;
    if (reported !== undefined) {
      this.#equivalents.set(id, reported);
      return true;
    }
    // If the import adds the turn's end, that Event already carries the final message.
    if (event.data?.is_answer === true && !this.#reported.has(`end ${run}`)) return true;
    if (run === undefined) return false;

    // Hooks have not ended this turn yet, so they may still report this Event.
    if (run === this.#openRun) {
      this.hasOpenTurn = true;
      return true;
    }
    return /(?:^|\.)tool\./.test(type) && this.#matchAnonymousCall(event, run);
  }

  /** Returns whether an Event merges two turns, at least one of which hooks have reported. */
  #mergeReportedTurns({ type, run, subject }: AepEvent): boolean {
    if (vendorName(type) !== 'run.continued') return false;
    const usage = this.#reported.get(`usage ${subject}`);
    if (usage !== undefined) this.#reported.set(`usage ${run}`, usage);
    return this.#reported.has(`run ${subject}`) || this.#reported.has(`run ${run}`);
  }

  /**
   * Returns whether hooks may have reported this call without an id. If the inputs cannot be
   * compared, the call counts as reported.
   */
  #matchAnonymousCall(event: AepEvent, run: string): boolean {
    const calls = this.#anonymousCalls.get(run);
    // The transcript may lack a call id that the hooks had, as with some Codex scripts.
    const lacksId = ownString(event.data?.tool, 'call_id') === undefined;
    if (calls === undefined) return lacksId && this.#reported.has(`calls ${run}`);
    if (event.type !== 'tool.requested') return !this.#missedCalls.has(event.cause ?? '');
    const input = toCallSignature(event);
    if (input === undefined || calls.includes(undefined)) return true;
    const index = calls.indexOf(input);
    if (index < 0) this.#missedCalls.add(event.id);
    else calls.splice(index, 1);
    return index >= 0;
  }
}

/**
 * Returns whether an Event supplements a hook's result with an outcome or diffs. Without such a
 * result it's redundant, because the transcript's own result includes them.
 */
function addsToResult({ type, data }: AepEvent): boolean {
  const name = vendorName(type);
  return name === 'tool.diffs' || (name === 'tool.status' && data?.status !== 'denied');
}

/** Synthesizes a start for an Event's session, at the time of that Event. */
function createStart({ aep, time, source, agent, session = '' }: AepEvent): AepEvent {
  const id = deriveIdempotencyKey(`${agent} adopted ${session}`);
  return { aep, id, type: 'session.started', time, source, agent, session, capture: 'none' };
}

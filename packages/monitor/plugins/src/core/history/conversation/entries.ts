// Groups a session's rows into entries, which are conversation items without their text.
import type { StoredRow } from '@aepkit/history';
import { findToolAction, isRewound } from '@aepkit/model/activity';

import type { CallRow, SessionRows, TurnRow } from './session-rows.js';
import { linkSubagents, type Subagents, type SubagentWork } from './subagents.js';

type MessageRow = StoredRow<'messages'>;
type RequestRow = StoredRow<'requests'>;
type CommitRow = StoredRow<'commits'>;

/** Number of steps in a row that are always shown. */
const MAX_OPEN_STEPS = 8;

interface EntryBase {
  readonly id: string;
  readonly time: number;
  readonly turn: number | null;
  fold?: { readonly id: string; readonly steps: number };
}

export interface CallsEntry extends EntryBase {
  readonly kind: 'calls' | 'edits' | 'call' | 'plan' | 'question' | 'subagent';
  readonly calls: [CallRow, ...CallRow[]];
  /** The permission prompt or form. An entry with a request has only one call. */
  readonly request: RequestRow | undefined;
  readonly work: SubagentWork | undefined;
}

/** A conversation item, represented by its underlying rows. */
export type Entry =
  | CallsEntry
  | (EntryBase & { readonly kind: 'start' | 'taken-back' | 'end'; readonly row: TurnRow })
  | (EntryBase & { readonly kind: 'message'; readonly row: MessageRow })
  | (EntryBase & { readonly kind: 'commit'; readonly row: CommitRow })
  | (EntryBase & { readonly kind: 'request'; readonly row: RequestRow });

/** A message, call or request, to be sorted by time within its turn. */
type TimedRow = { readonly time: number; readonly turn: number | null } & (
  { readonly message: MessageRow } | { readonly call: CallRow } | { readonly request: RequestRow }
);

export interface EntryOptions {
  /** Whether the calls that change the to-do list get entries too. */
  readonly listsTodoCalls?: boolean;
}

/** Session-wide lookups, keyed by call number. */
interface CallInfo extends EntryOptions {
  readonly subagents: Subagents;
  readonly requests: ReadonlyMap<number | null, RequestRow>;
  readonly editing: ReadonlySet<number>;
  readonly commits: ReadonlyMap<number, readonly CommitRow[]>;
}

/** Returns a session's entries in reading order. */
export function buildEntries(rows: SessionRows, options: EntryOptions): readonly Entry[] {
  const promptedRequests = rows.requests.filter(({ outcome }) => outcome !== 'auto');
  const info: CallInfo = {
    ...options,
    subagents: linkSubagents(rows),
    requests: new Map(promptedRequests.map((request) => [request.call, request])),
    editing: new Set(Array.from(rows.edits.values(), ({ call }) => call)),
    commits: Map.groupBy(rows.commits.values(), ({ call }) => call),
  };
  const byTurn = Map.groupBy(listTimedRows(rows, info), (item) => findTurn(rows.turns, item));

  return [undefined, ...rows.turns].flatMap((turn) => {
    const builder = new TurnBuilder(turn, info);
    if (turn && isRewound(rows.activity, turn.startedAt)) builder.markRewound(turn);
    // The sort is stable, so a message stays ahead of a call with the same timestamp.
    const timedRows = byTurn.get(turn?.number ?? null)?.sort((a, b) => a.time - b.time) ?? [];
    for (const item of timedRows) builder.add(item);
    return builder.finish();
  });
}

function listTimedRows({ messages, calls, requests }: SessionRows, info: CallInfo): TimedRow[] {
  const { byId } = info.subagents;
  // A call's `startedAt` excludes its wait for approval, but it belongs where it was requested.
  const requestedAt = ({ number, startedAt }: CallRow): number =>
    Math.min(startedAt, info.requests.get(number)?.askedAt ?? startedAt);
  const isInSubagent = ({ subagent }: CallRow | MessageRow): boolean => byId.has(subagent ?? '');
  const mainMessages = [...messages.values()].filter(
    (message) => message.kind !== 'delegation' && !isInSubagent(message),
  );
  // A request that has a call is shown with that call.
  const orphans = requests.filter(({ call, answer }) => call === null && answer !== null);
  return [
    ...mainMessages.map((message) => ({ time: message.time, turn: message.turn, message })),
    ...[...calls.values()]
      .filter((call) => !isInSubagent(call))
      .map((call) => ({ time: requestedAt(call), turn: call.turn, call })),
    ...orphans.map((request) => ({ time: request.askedAt, turn: request.turn, request })),
  ];
}

/** Returns a row's turn number, falling back to the last turn that started before it. */
export function findTurn(
  turns: readonly TurnRow[],
  { turn, time }: Pick<TimedRow, 'turn' | 'time'>,
): number | null {
  return turn ?? turns.findLast(({ startedAt }) => startedAt <= time)?.number ?? null;
}

/** Collects the entries of one turn, or of what came before the first turn. */
class TurnBuilder {
  readonly #turn: TurnRow | undefined;
  readonly #info: CallInfo;
  readonly #entries: Entry[] = [];
  /** Fingerprint of the latest text, until the agent calls a tool or gets a prompt. */
  #lastText: string | null = null;

  constructor(turn: TurnRow | undefined, info: CallInfo) {
    this.#turn = turn;
    this.#info = info;
    if (turn === undefined) return;
    this.#entries.push({
      kind: 'start',
      row: turn,
      ...this.#base('turn', turn.number, turn.startedAt),
    });
  }

  markRewound(row: TurnRow): void {
    const kind = 'taken-back';
    this.#entries.push({ kind, row, ...this.#base(kind, row.number, row.startedAt) });
  }

  add(item: TimedRow): void {
    if ('call' in item) this.#addCall(item.call);
    else if ('message' in item) this.#addMessage(item.message);
    else {
      const { request: row, time } = item;
      this.#entries.push({ kind: 'request', row, ...this.#base('request', row.number, time) });
    }
  }

  finish(): readonly Entry[] {
    const turn = this.#turn;
    if (turn !== undefined && turn.outcome !== 'working') this.#entries.push(toEnd(turn));
    foldSteps(this.#entries);
    return this.#entries;
  }

  #addMessage(row: MessageRow): void {
    // A turn's proposed end and its actual end repeat the same message.
    if (row.kind === 'text' && row.fingerprint === this.#lastText) return;
    if (row.kind === 'text') this.#lastText = row.fingerprint;
    if (row.kind === 'prompt') this.#lastText = null;
    this.#entries.push({ kind: 'message', row, ...this.#base('message', row.number, row.time) });
  }

  #addCall(call: CallRow): void {
    if (call.subagent === null) this.#lastText = null;
    const request = this.#info.requests.get(call.number);
    // The to-do list is shown separately.
    if (changesTodos(call) && request === undefined && this.#info.listsTodoCalls !== true) return;

    const kind = this.#chooseKind(call, request);
    this.#addToEntry(kind, call, request);
    if (kind === 'call' && this.#hasEdited(call)) this.#addToEntry('edits', call, undefined);
    for (const row of this.#info.commits.get(call.number) ?? []) {
      this.#entries.push({ kind: 'commit', row, ...this.#base('commit', row.number, row.time) });
    }
  }

  #chooseKind(call: CallRow, request: RequestRow | undefined): CallsEntry['kind'] {
    if (this.#info.subagents.byCall.has(call.number)) return 'subagent';
    const action = findToolAction(call.tool);
    if (action === 'plan' || action === 'question') return action;
    if (call.outcome !== 'completed' || action === 'command') return 'call';
    if (this.#hasEdited(call)) return 'edits';
    return request === undefined && (action === 'read' || action === 'search') ? 'calls' : 'call';
  }

  #hasEdited({ number, outcome }: CallRow): boolean {
    return outcome === 'completed' && this.#info.editing.has(number);
  }

  #addToEntry(kind: CallsEntry['kind'], call: CallRow, request: RequestRow | undefined): void {
    const last = this.#entries.at(-1);
    if (last?.kind === kind && (request ?? last.request) === undefined && canJoin(last, call)) {
      last.calls.push(call);
      return;
    }
    const work = this.#info.subagents.byCall.get(call.number);
    const base = this.#base(kind, call.number, call.startedAt);
    this.#entries.push({ kind, calls: [call], request, work, ...base });
  }

  #base(name: string, number: number, time: number): EntryBase {
    return { id: `${name}-${number}`, time, turn: this.#turn?.number ?? null };
  }
}

export function changesTodos({ tool, outcome }: CallRow): boolean {
  return outcome === 'completed' && findToolAction(tool) === 'todo';
}

/** Consecutive edits share a line, as do reads, searches and repeats of the same failure. */
function canJoin({ kind, calls: [first] }: CallsEntry, call: CallRow): boolean {
  if (kind === 'edits') return true;
  if (kind === 'calls') return findToolAction(first.tool) === findToolAction(call.tool);
  return (
    kind === 'call' &&
    first.outcome === 'failed' &&
    call.outcome === 'failed' &&
    call.tool === first.tool &&
    call.inputDigest !== null &&
    call.inputDigest === first.inputDigest
  );
}

export function toEnd(row: TurnRow): Entry {
  const { number, startedAt, endedAt } = row;
  return { kind: 'end', row, id: `end-${number}`, time: endedAt ?? startedAt, turn: number };
}

/** Folds long runs of steps, except for those that a reader must not miss. */
function foldSteps(entries: readonly Entry[]): void {
  // A turn that changed files must never look as if it had only read them.
  const firstEdits = entries.find(({ kind }) => kind === 'edits');
  let steps = 0;
  let foldable: Entry[] = [];
  const flushFold = (): void => {
    const [first] = foldable;
    // A fold would take as much room as a single step.
    if (first !== undefined && foldable.length > 1) {
      for (const entry of foldable) entry.fold = { id: first.id, steps: foldable.length };
    }
    foldable = [];
  };
  for (const entry of entries) {
    steps = isStep(entry) ? steps + 1 : 0;
    if (steps > MAX_OPEN_STEPS && entry !== firstEdits && !isNotable(entry)) foldable.push(entry);
    else flushFold();
  }
  flushFold();
}

function isStep(entry: Entry): boolean {
  if (entry.kind === 'message') return entry.row.kind === 'thinking';
  return ['calls', 'edits', 'call', 'subagent', 'commit'].includes(entry.kind);
}

function isNotable(entry: Entry): boolean {
  if (!('calls' in entry)) return entry.kind === 'commit';
  return entry.calls.some(({ outcome, tests }) => outcome !== 'completed' || tests !== null);
}

/** Returns an entry's calls or, for a subagent, the calls that the subagent made. */
export function listCalls(entry: Entry): readonly CallRow[] {
  return 'calls' in entry ? (entry.work?.calls ?? entry.calls) : [];
}

// Folds the rows of a session into entries: the items of its conversation, still without texts.
import { findToolAction } from '@aepkit/activity';
import type { StoredRow } from '@aepkit/history';

import type { CallRow, SessionRows, TurnRow } from './session-rows.js';
import { findSubagents, type Subagents, type SubagentWork } from './subagents.js';

type MessageRow = StoredRow<'messages'>;
type RequestRow = StoredRow<'requests'>;

interface Place {
  readonly id: string;
  readonly time: number;
  readonly turn: number | null;
}

/** An entry for one or more calls. */
export interface CallsEntry extends Place {
  readonly kind: 'calls' | 'edits' | 'call' | 'todos' | 'plan' | 'question' | 'subagent';
  readonly calls: [CallRow, ...CallRow[]];
  /** The permission prompt or the form of its only call. */
  readonly request: RequestRow | undefined;
  readonly work: SubagentWork | undefined;
}

/** An item of a conversation, as the rows that it consists of. */
export type Entry =
  | CallsEntry
  | (Place & { readonly kind: 'start' | 'end'; readonly row: TurnRow })
  | (Place & { readonly kind: 'message'; readonly row: MessageRow })
  | (Place & { readonly kind: 'request'; readonly row: RequestRow });

/** A row that has its own place in a turn. */
type Moment = { readonly time: number; readonly turn: number | null } & (
  { readonly message: MessageRow } | { readonly call: CallRow } | { readonly request: RequestRow }
);

/** What the entries of all turns need to know about calls, by their numbers. */
interface CallInfo {
  readonly subagents: Subagents;
  readonly requests: ReadonlyMap<number | null, RequestRow>;
  readonly editing: ReadonlySet<number>;
}

/** Returns the entries of a session, in the order in which people read them. */
export function buildEntries(rows: SessionRows): readonly Entry[] {
  const asked = rows.requests.filter(({ outcome }) => outcome !== 'auto');
  const info: CallInfo = {
    subagents: findSubagents(rows),
    requests: new Map(asked.map((request) => [request.call, request])),
    editing: new Set(Array.from(rows.edits.values(), ({ call }) => call)),
  };
  const byTurn = Map.groupBy(listMoments(rows, info), (moment) => findTurn(rows.turns, moment));

  return [undefined, ...rows.turns].flatMap((turn) => {
    const folder = new TurnFolder(turn, info);
    // The sort is stable. So at the same time, a text comes before its call.
    const moments = byTurn.get(turn?.number ?? null)?.sort((a, b) => a.time - b.time) ?? [];
    for (const moment of moments) folder.add(moment);
    return folder.finish();
  });
}

function listMoments({ messages, calls, requests }: SessionRows, info: CallInfo): Moment[] {
  const { byId } = info.subagents;
  // The start of a call moves past its wait for a person. Its place in the conversation does not.
  const findTime = ({ number, startedAt }: CallRow): number =>
    Math.min(startedAt, info.requests.get(number)?.askedAt ?? startedAt);
  const isInSubagent = ({ subagent }: CallRow | MessageRow): boolean => byId.has(subagent ?? '');
  const said = [...messages.values()].filter(
    (message) => message.kind !== 'delegation' && !isInSubagent(message),
  );
  // A question with a call is shown with that call.
  const answered = requests.filter(({ call, answer }) => call === null && answer !== null);
  return [
    ...said.map((message) => ({ time: message.time, turn: message.turn, message })),
    ...[...calls.values()]
      .filter((call) => !isInSubagent(call))
      .map((call) => ({ time: findTime(call), turn: call.turn, call })),
    ...answered.map((request) => ({ time: request.askedAt, turn: request.turn, request })),
  ];
}

/** Returns the number of the turn of a row: its own, or else that of the last turn before it. */
export function findTurn(
  turns: readonly TurnRow[],
  { turn, time }: Pick<Moment, 'turn' | 'time'>,
): number | null {
  return turn ?? turns.findLast(({ startedAt }) => startedAt <= time)?.number ?? null;
}

/** Collects the entries of one turn, or of what came before the first turn. */
class TurnFolder {
  readonly #turn: TurnRow | undefined;
  readonly #info: CallInfo;
  readonly #entries: Entry[] = [];
  /** Entries that take further calls, by kind. An agent often reads and edits by turns. */
  readonly #open = new Map<CallsEntry['kind'], CallsEntry>();
  /** Fingerprint of the latest text, until the agent calls a tool or gets a prompt. */
  #lastText: string | null = null;

  constructor(turn: TurnRow | undefined, info: CallInfo) {
    this.#turn = turn;
    this.#info = info;
    if (turn === undefined) return;
    this.#push({ kind: 'start', row: turn, ...this.#place('turn', turn.number, turn.startedAt) });
  }

  add(moment: Moment): void {
    if ('call' in moment) this.#addCall(moment.call);
    else if ('message' in moment) this.#addMessage(moment.message);
    else {
      const { request: row, time } = moment;
      this.#push({ kind: 'request', row, ...this.#place('request', row.number, time) });
    }
  }

  finish(): readonly Entry[] {
    const turn = this.#turn;
    if (turn !== undefined && turn.outcome !== 'working' && turn.outcome !== 'finished') {
      const place = this.#place('end', turn.number, turn.endedAt ?? turn.startedAt);
      this.#push({ kind: 'end', row: turn, ...place });
    }
    return this.#entries;
  }

  #addMessage(row: MessageRow): void {
    // The proposed end of a turn and its real end have the same answer.
    if (row.kind === 'text' && row.fingerprint === this.#lastText) return;
    if (row.kind === 'text') this.#lastText = row.fingerprint;
    if (row.kind === 'prompt') this.#lastText = null;
    this.#push({ kind: 'message', row, ...this.#place('message', row.number, row.time) });
  }

  #addCall(call: CallRow): void {
    if (call.subagent === null) this.#lastText = null;
    const request = this.#info.requests.get(call.number);
    const kind = this.#chooseKind(call, request);
    const group = request === undefined ? this.#findGroup(kind, call) : undefined;
    if (group !== undefined) {
      group.calls.push(call);
      return;
    }

    const work = this.#info.subagents.byCall.get(call.number);
    const place = this.#place(kind, call.number, call.startedAt);
    const entry: CallsEntry = { kind, calls: [call], request, work, ...place };
    const takesMore = request === undefined && (kind === 'calls' || kind === 'edits');
    if (takesMore) this.#open.set(kind, entry);
    // A running call will probably join an open entry, so it must not close them.
    if (takesMore || (kind === 'call' && call.outcome === 'running')) this.#entries.push(entry);
    else this.#push(entry);
  }

  #chooseKind(call: CallRow, request: RequestRow | undefined): CallsEntry['kind'] {
    if (this.#info.subagents.byCall.has(call.number)) return 'subagent';
    const action = findToolAction(call.tool);
    if (action === 'plan' || action === 'question') return action;
    if (call.outcome !== 'completed') return 'call';
    if (this.#info.editing.has(call.number)) return 'edits';
    if (action === 'todo') return 'todos';
    return request === undefined ? 'calls' : 'call';
  }

  /** Returns the entry that a call joins, if there is one. */
  #findGroup(kind: CallsEntry['kind'], call: CallRow): CallsEntry | undefined {
    const last = this.#entries.at(-1);
    if (last?.kind !== kind || last.request !== undefined) return this.#open.get(kind);
    if (kind === 'todos' || (kind === 'call' && isSameFailure(last.calls[0], call))) return last;
    return this.#open.get(kind);
  }

  /** Adds an entry that no later call can pass. */
  #push(entry: Entry): void {
    this.#entries.push(entry);
    this.#open.clear();
  }

  #place(name: string, number: number, time: number): Place {
    return { id: `${name}-${number}`, time, turn: this.#turn?.number ?? null };
  }
}

function isSameFailure(first: CallRow, call: CallRow): boolean {
  return (
    first.outcome === 'failed' &&
    call.outcome === 'failed' &&
    call.tool === first.tool &&
    call.inputDigest !== null &&
    call.inputDigest === first.inputDigest
  );
}

/** Returns the calls in an entry. For a subagent, these are its own. */
export function listCalls(entry: Entry): readonly CallRow[] {
  return 'calls' in entry ? (entry.work?.calls ?? entry.calls) : [];
}

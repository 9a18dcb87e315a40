// Links each subagent to the call that started it, so its work can be shown as one line.
import type { StoredRow } from '@aepkit/history';
import { findToolAction } from '@aepkit/model/activity';

import type { CallRow, SessionRows } from './session-rows.js';

type MessageRow = StoredRow<'messages'>;

export interface SubagentWork {
  readonly calls: CallRow[];
  /** What it said between its calls. */
  readonly messages: MessageRow[];
  /** Its latest report, unless that is the result of the call. */
  report?: MessageRow;
}

export interface Subagents {
  /** Keyed by the number of the call that started the subagent. */
  readonly byCall: ReadonlyMap<number, SubagentWork>;
  /** Keyed by subagent id. Subagents whose starting call is unknown are omitted. */
  readonly byId: ReadonlyMap<string, SubagentWork>;
}

/**
 * A call's result normally names its subagent. If there's no stored result, a new subagent is
 * assigned to the latest call that doesn't have one yet.
 */
export function linkSubagents({ calls, messages }: SessionRows): Subagents {
  const idsByCall = mapSubagentIds(messages.values());
  const byCall = new Map<number, SubagentWork>();
  const byId = new Map<string, SubagentWork>();
  const unassignedWork: SubagentWork[] = [];
  // A subagent that's named after a failed call must not be assigned to another call.
  const callIds = new Set([...calls.values()].map(({ callId }) => callId));
  const findOwner = (id: string) =>
    byId.get(id) ?? (callIds.has(id) ? undefined : unassignedWork.pop());
  for (const call of calls.values()) {
    const owner = call.subagent === null ? undefined : findOwner(call.subagent);
    if (owner !== undefined && call.subagent !== null) byId.set(call.subagent, owner);
    owner?.calls.push(call);
    if (!startsSubagent(call)) continue;

    // Nested subagents count toward the outer one.
    const work = owner ?? { calls: [], messages: [] };
    if (owner === undefined) byCall.set(call.number, work);
    const id = idsByCall.get(call.number);
    if (id === undefined) unassignedWork.push(work);
    else byId.set(id, work);
    // Some agents name a subagent after its call.
    if (call.callId !== null) byId.set(call.callId, work);
  }

  addMessages(byId, messages.values());
  return { byCall, byId };
}

/** Maps call numbers to the subagent ids named in their results. */
function mapSubagentIds(messages: Iterable<MessageRow>): ReadonlyMap<number | null, string> {
  const idsByCall = new Map<number | null, string>();
  for (const { kind, call, subagent } of messages) {
    if (kind === 'delegation' && subagent !== null) idsByCall.set(call, subagent);
  }
  return idsByCall;
}

function addMessages(byId: Subagents['byId'], messages: Iterable<MessageRow>): void {
  for (const message of messages) {
    const work = byId.get(message.subagent ?? '');
    if (work !== undefined && message.kind === 'report') work.report = message;
    if (message.kind === 'text') work?.messages.push(message);
  }
}

function startsSubagent({ tool, outcome }: CallRow): boolean {
  return outcome !== 'failed' && outcome !== 'denied' && findToolAction(tool) === 'delegate';
}

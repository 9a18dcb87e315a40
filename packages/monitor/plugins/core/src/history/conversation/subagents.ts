// Finds the call that has started each subagent, so that the work of a subagent is one line.
import { findToolAction } from '@aepkit/activity';
import type { StoredRow } from '@aepkit/history';

import type { CallRow, SessionRows } from './session-rows.js';

type MessageRow = StoredRow<'messages'>;

/** What the subagent of a call has done. */
export interface SubagentWork {
  readonly calls: CallRow[];
  /** Its latest report, unless that is the result of the call. */
  report?: MessageRow;
}

/** The subagents of a session. */
export interface Subagents {
  /** By the number of the call that has started the subagent. */
  readonly byCall: ReadonlyMap<number, SubagentWork>;
  /** By the id of the subagent. A subagent whose start is unknown is missing. */
  readonly byId: ReadonlyMap<string, SubagentWork>;
}

/**
 * Returns the subagents of a session. The result of a call names its subagent. Without a result, or
 * if it was not stored, a new subagent belongs to the latest call that has none.
 */
export function findSubagents({ calls, messages }: SessionRows): Subagents {
  const named = findNamedSubagents(messages.values());
  const byCall = new Map<number, SubagentWork>();
  const byId = new Map<string, SubagentWork>();
  const unnamed: SubagentWork[] = [];
  for (const call of calls.values()) {
    const owner = call.subagent === null ? undefined : (byId.get(call.subagent) ?? unnamed.pop());
    if (owner !== undefined && call.subagent !== null) byId.set(call.subagent, owner);
    owner?.calls.push(call);
    if (!startsSubagent(call)) continue;

    // The subagent of a subagent counts for the outer one.
    const work = owner ?? { calls: [] };
    if (owner === undefined) byCall.set(call.number, work);
    const id = named.get(call.number);
    if (id === undefined) unnamed.push(work);
    else byId.set(id, work);
    // Some agents name a subagent after its call.
    if (call.callId !== null) byId.set(call.callId, work);
  }

  addReports(byId, messages.values());
  return { byCall, byId };
}

/** Returns the ids of subagents, by the number of the call whose result names them. */
function findNamedSubagents(messages: Iterable<MessageRow>): ReadonlyMap<number | null, string> {
  const named = new Map<number | null, string>();
  for (const { kind, call, subagent } of messages) {
    if (kind === 'delegation' && subagent !== null) named.set(call, subagent);
  }
  return named;
}

function addReports(byId: Subagents['byId'], messages: Iterable<MessageRow>): void {
  for (const message of messages) {
    const work = message.kind === 'report' ? byId.get(message.subagent ?? '') : undefined;
    if (work !== undefined) work.report = message;
  }
}

function startsSubagent({ tool, outcome }: CallRow): boolean {
  return outcome !== 'failed' && outcome !== 'denied' && findToolAction(tool) === 'delegate';
}

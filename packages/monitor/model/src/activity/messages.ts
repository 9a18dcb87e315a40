// Tracks a session's messages, other than the prompts that start turns. Rows only point to their
// Events, so the text is stored once.
import { digest, type JsonValue } from '@aepkit/envelope';

import { type Step, stringAt } from './activity.js';
import { findString } from './payloads.js';
import type { Call, Message } from './rows.js';
import { findSubagentId } from './subagents.js';
import { updateFirstPrompt } from './title.js';
import { findToolAction } from './tools.js';
import { findTurn } from './turns.js';

/** Maps a message's `kind` to the kind of its row. */
const KINDS = new Map<string | null, Message['kind']>([
  ['reasoning', 'thinking'],
  ['plan', 'plan'],
  ['report', 'report'],
]);
/** A fingerprint covers the text's length and this many leading characters. */
const FINGERPRINT_CHARS = 100;

/** Returns the full text, given the data of the Event that a {@link Message} points to. */
export function findMessageText(data: JsonValue | undefined): string | undefined {
  return findString(data, 'text', 'summary');
}

/** Handles `x.*.message.replied` and `message.agent.replied` (AEP-0007 §2). */
export function addAgentMessage(step: Step): void {
  const kind = KINDS.get(stringAt(step.data, 'kind')) ?? 'text';
  addText(step, kind);
  if (kind === 'plan') notePlan(step);
  // A program that streams its text doesn't repeat the last message in `run.finished`.
  const turn = step.event.type === 'x.aepkit.message.replied' ? findTurn(step) : undefined;
  if (turn?.endEvent !== null) return;
  turn.answer = stringAt(step.data, 'text');
  step.changed({ kind: 'turn', row: turn });
}

/** An import can deliver the plan of an earlier turn, which mustn't replace the latest one's. */
function notePlan(step: Step): void {
  const turn = step.activity.recentTurns.at(-1);
  if (turn !== undefined && turn === findTurn(step)) step.activity.planTurn = turn.number;
}

/** Handles `x.*.message.submitted`, a prompt that the user typed during a turn. */
export function addPrompt(step: Step): void {
  addText(step, 'prompt');
  updateFirstPrompt(step, findMessageText(step.data));
}

/** Handles Events whose `summary` is an answer. Several of them can repeat the same answer. */
export function addAnswer(step: Step): void {
  addText(step, 'text');
}

/** Handles `session.compacted`. */
export function addCompaction(step: Step): void {
  addMessage(step, { kind: 'compaction' });
}

/** Notes which subagent a call has started, if its result says so. */
export function addDelegation(step: Step, call: Call, result: JsonValue | undefined): void {
  const subagent = findToolAction(call.tool) === 'delegate' ? findSubagentId(result) : null;
  if (subagent !== null) addMessage(step, { kind: 'delegation', subagent, call: call.number });
}

function addText(step: Step, kind: Message['kind']): void {
  const text = findMessageText(step.data)?.trim() ?? '';
  if (text === '') return;
  const fingerprint = digest([text.length, text.slice(0, FINGERPRINT_CHARS).toWellFormed()]);
  addMessage(step, { kind, fingerprint, subagent: stringAt(step.data, 'subagent') });
}

function addMessage(step: Step, details: Pick<Message, 'kind'> & Partial<Message>): void {
  const { activity, event, time } = step;
  activity.messages += 1;
  const row: Message = {
    number: activity.messages,
    // Without a run, `findTurn` would return the latest turn, even for a message from the past.
    turn: event.run === undefined ? null : (findTurn(step)?.number ?? null),
    time,
    event: event.id,
    fingerprint: null,
    subagent: null,
    call: null,
    ...details,
  };
  step.changed({ kind: 'message', row });
}

// Keeps track of what is said in a session, besides the prompts that start its turns. A row only
// points to its Event, so the text is stored once.
import { digest, type JsonValue } from '@aepkit/envelope';

import { type Step, stringAt } from './activity.js';
import { findString } from './payloads.js';
import type { Call, Message } from './rows.js';
import { findSubagentId } from './subagents.js';
import { notePrompt } from './title.js';
import { findToolAction } from './tools.js';
import { findTurn } from './turns.js';

/** Kinds of rows, by `kind` in the data of a message. */
const KINDS = new Map<string | null, Message['kind']>([
  ['reasoning', 'thinking'],
  ['plan', 'plan'],
  ['report', 'report'],
]);
/** The fingerprint of a text covers its length, and this many characters. */
const FINGERPRINT_CHARS = 100;

/** Returns the whole text in the data of the Event that a {@link Message} points to. */
export function findMessageText(data: JsonValue | undefined): string | undefined {
  return findString(data, 'text', 'summary');
}

/** Handles `x.*.message.replied` and `message.agent.replied` (AEP-0007 §2). */
export function addAgentMessage(step: Step): void {
  addText(step, KINDS.get(stringAt(step.data, 'kind')) ?? 'text');
}

/** Handles `x.*.message.submitted`: a prompt that a person has typed during a turn. */
export function addPrompt(step: Step): void {
  addText(step, 'prompt');
  notePrompt(step, findMessageText(step.data));
}

/** Handles the Events that have an answer as their `summary`. Several can have the same one. */
export function addAnswer(step: Step): void {
  addText(step, 'text');
}

/** Handles `session.compacted`. */
export function addCompaction(step: Step): void {
  delete step.activity.lastResponse;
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

// Hooks whose output answers a question of the agent. These functions need no state, so a hook
// command can use them without an adapter.
import type { AdapterSpec, QuestionHook } from './adapter-spec.js';
import { AdapterError } from './errors.js';
import type { Decision, TerminalPrompt } from './hook-adapter.js';
import { type HookCall, parseHookCall } from './hook-call.js';
import { findDamage } from './parse-payload.js';

/** Returns when the terminal asks the question of a call. Undefined if no hook can answer it. */
export function findTerminalPrompt(
  spec: AdapterSpec,
  payload: unknown,
): TerminalPrompt | undefined {
  const call = parseHookCall(payload, spec);
  // Nobody could see all that they would allow, so only the agent's own terminal may ask.
  if (findDamage(payload) !== undefined) return undefined;
  const question = findQuestionHook(spec, call);
  const isSubagent = spec.subagent?.(call) !== undefined;
  return isSubagent ? (question?.subagentTerminal ?? question?.terminal) : question?.terminal;
}

/** Returns what the hook prints for a decision. Throws {@link AdapterError} `invalid-payload`. */
export function createOutput(spec: AdapterSpec, payload: unknown, decision: Decision): string {
  const call = parseHookCall(payload, spec);
  const isWhole = findDamage(payload) === undefined;
  const output = isWhole ? findQuestionHook(spec, call)?.output(call, decision) : undefined;
  if (output === undefined) {
    throw new AdapterError('invalid-payload', '$', 'this decision does not answer the call');
  }
  return output;
}

function findQuestionHook(
  { questions = {} }: AdapterSpec,
  call: HookCall,
): QuestionHook | undefined {
  const question = Object.hasOwn(questions, call.hook) ? questions[call.hook] : undefined;
  return question?.accepts?.(call) === false ? undefined : question;
}

// Hooks whose output answers a request of the agent. These functions need no state, so a hook
// command can use them without an adapter.
import type { AdapterSpec, RequestHook } from './adapter-spec.js';
import { AdapterError } from './errors.js';
import type { Decision, TerminalPrompt } from './hook-adapter.js';
import { type HookCall, parseHookCall } from './hook-call.js';
import { findDamage } from './parse-payload.js';

/** Returns when the terminal asks the request of a call. Undefined if no hook can answer it. */
export function findTerminalPrompt(
  spec: AdapterSpec,
  payload: unknown,
): TerminalPrompt | undefined {
  const call = parseHookCall(payload, spec);
  // Nobody could see all that they would allow, so only the agent's own terminal may ask.
  if (findDamage(payload) !== undefined) return undefined;
  const hook = findRequestHook(spec, call);
  const isSubagent = spec.subagent?.(call) !== undefined;
  return isSubagent ? (hook?.subagentTerminal ?? hook?.terminal) : hook?.terminal;
}

/** Returns what the hook prints for a decision. Throws {@link AdapterError} `invalid-payload`. */
export function createOutput(spec: AdapterSpec, payload: unknown, decision: Decision): string {
  const call = parseHookCall(payload, spec);
  const isWhole = findDamage(payload) === undefined;
  const output = isWhole ? findRequestHook(spec, call)?.output(call, decision) : undefined;
  if (output === undefined) {
    throw new AdapterError('invalid-payload', '$', 'this decision does not answer the call');
  }
  return output;
}

function findRequestHook(
  { requestHooks = {} }: AdapterSpec,
  call: HookCall,
): RequestHook | undefined {
  const hook = Object.hasOwn(requestHooks, call.hook) ? requestHooks[call.hook] : undefined;
  return hook?.accepts?.(call) === false ? undefined : hook;
}

// Hooks whose output answers a request. These functions are stateless, so the hook command can use
// them without an adapter instance.
import type { AdapterSpec, RequestHook } from './adapter-spec.js';
import type { Decision, TerminalPrompt } from './adapter-types.js';
import { AdapterError } from './errors.js';
import { type HookCall, parseHookCall } from './hook-call.js';
import { findDamage } from './parse-payload.js';

/** Returns when the terminal prompts for this call, or undefined if the hook can't answer it. */
export function findTerminalPrompt(
  spec: AdapterSpec,
  payload: unknown,
): TerminalPrompt | undefined {
  const call = parseHookCall(payload, spec);
  // We can't show everything that the user would be allowing, so leave it to the terminal.
  if (findDamage(payload) !== undefined) return undefined;
  const hook = findRequestHook(spec, call);
  const isSubagent = spec.subagent?.(call) !== undefined;
  return isSubagent ? (hook?.subagentTerminal ?? hook?.terminal) : hook?.terminal;
}

/** @throws {@link AdapterError} `invalid-payload` if the decision doesn't answer the call */
export function createOutput(spec: AdapterSpec, payload: unknown, decision: Decision): string {
  const call = parseHookCall(payload, spec);
  const isIntact = findDamage(payload) === undefined;
  const output = isIntact ? findRequestHook(spec, call)?.output(call, decision) : undefined;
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

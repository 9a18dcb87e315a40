// Builds an adapter from a table of hooks. An adapter handles a hook call in two steps, which can
// run in different processes:
// 1. `read` maps the payload to a record, and removes content above the capture level. It needs no
//    state.
// 2. `place` gives the Events of the record their ids, positions and links. It needs the session.
import type { AdapterSpec } from './adapter-spec.js';
import type { AdapterOptions, TerminalPrompt } from './adapter-types.js';
import { AdapterError } from './errors.js';
import { HookAdapter } from './hook-adapter.js';
import type { HookEvent } from './hook-event.js';
import { type CallDescription, describeCall } from './read-call.js';
import { createOutput, findTerminalPrompt } from './request-hooks.js';

/** An agent's adapter, before it has any session state. */
export interface AdapterDefinition extends Pick<
  HookAdapter,
  'agent' | 'terminalPrompt' | 'output'
> {
  /** The hooks that have a mapping. */
  readonly hooks: readonly string[];
  /** The hooks that can answer a request, and when the terminal shows its own prompt for each. */
  readonly requestHooks: Readonly<Record<string, TerminalPrompt>>;
  /**
   * Maps a hook call without redacting or linking it. `events` overrides the hook's mapping.
   *
   * @throws {@link AdapterError} `invalid-payload` if the payload is malformed
   */
  describe(payload: unknown, events?: readonly HookEvent[]): CallDescription;
  /**
   * Creates an adapter instance with its own session state.
   *
   * @throws RangeError if an option is invalid
   */
  create(options: AdapterOptions): HookAdapter;
}

const AGENT_NAME = /^[a-z0-9][a-z0-9_-]{0,63}$/;

/**
 * Defines an agent's adapter.
 *
 * @throws {@link AdapterError} `invalid-definition` if the agent's name is invalid
 * @example
 * ```ts
 * const adapter = defineAdapter({
 *   agent: 'my-agent',
 *   hooks: { Prompt: () => ({ type: 'run.started', data: { trigger: 'user' } }) },
 * });
 * const instance = adapter.create({ host: 'laptop' });
 * const events = instance.handle({ session_id: 's1', hook_event_name: 'Prompt' });
 * ```
 */
export function defineAdapter(spec: AdapterSpec): AdapterDefinition {
  const { agent, requestHooks = {} } = spec;
  if (!AGENT_NAME.test(agent)) {
    throw new AdapterError(
      'invalid-definition',
      '$.agent',
      'may only contain lowercase letters, digits, - and _',
    );
  }
  const terminals = Object.entries(requestHooks).map(
    ([hook, { terminal }]) => [hook, terminal] as const,
  );
  return {
    agent,
    hooks: Object.freeze(Object.keys(spec.hooks)),
    requestHooks: Object.fromEntries(terminals),
    terminalPrompt: (payload) => findTerminalPrompt(spec, payload),
    output: (payload, decision) => createOutput(spec, payload, decision),
    describe: (payload, events) => describeCall(spec, payload, events),
    create: (options) => new HookAdapter(spec, options),
  };
}

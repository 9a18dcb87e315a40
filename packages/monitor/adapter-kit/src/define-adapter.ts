// Builds an adapter from a table of hooks. An adapter handles a hook call in two steps, which can
// run in different processes:
// 1. `read` maps the payload to a record, and removes content above the capture level. It needs no
//    state.
// 2. `place` gives the Events of the record their ids, positions and links. It needs the session.
import type { AdapterSpec } from './adapter-spec.js';
import { AdapterError } from './errors.js';
import type { AdapterOptions, HookAdapter, TerminalPrompt } from './hook-adapter.js';
import type { HookEvent } from './hook-event.js';
import { createOutput, findTerminalPrompt } from './request-hooks.js';
import { type CallDescription, describeCall } from './read-call.js';
import { TableAdapter } from './table-adapter.js';

/** The adapter of an agent. */
export interface AdapterDefinition extends Pick<
  HookAdapter,
  'agent' | 'terminalPrompt' | 'output'
> {
  /** Names of the hooks that have a mapping. */
  readonly hooks: readonly string[];
  /** Hooks that can answer a request, and when the terminal asks it. */
  readonly requestHooks: Readonly<Record<string, TerminalPrompt>>;
  /**
   * Returns what a hook call says, unredacted. `events` replace those from the table. Throws
   * {@link AdapterError} `invalid-payload`.
   */
  describe(payload: unknown, events?: readonly HookEvent[]): CallDescription;
  /** Creates an adapter with a state of its own. Throws RangeError for invalid options. */
  create(options: AdapterOptions): HookAdapter;
}

const AGENT_NAME = /^[a-z0-9][a-z0-9_-]{0,63}$/;

/**
 * Declares the adapter of an agent. Throws {@link AdapterError} `invalid-definition`.
 *
 * @example
 * const adapter = defineAdapter({
 *   agent: 'my-agent',
 *   hooks: { Prompt: () => ({ type: 'run.started', data: { trigger: 'user' } }) },
 * });
 * const mine = adapter.create({ host: 'laptop' });
 * const events = mine.handle({ session_id: 's1', hook_event_name: 'Prompt' });
 */
export function defineAdapter(spec: AdapterSpec): AdapterDefinition {
  const { agent, requestHooks = {} } = spec;
  if (!AGENT_NAME.test(agent)) {
    throw new AdapterError(
      'invalid-definition',
      '$.agent',
      'must have lower-case letters, digits, - and _ only',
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
    create: (options) => new TableAdapter(spec, options),
  };
}

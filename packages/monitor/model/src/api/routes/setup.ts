// The agents on this machine, their hooks, and the `aep` command.
import * as Type from 'typebox';

import { defineRoute, routeTable } from '../contract.js';
import { type Data, METADATA, NUMBER, NUMBER_OR_NULL } from '../schema.js';
import { integer, string } from './parameters.js';

const HOOK_STATE = Type.Object({
  lastCallAt: NUMBER_OR_NULL,
  lastProbe: Type.Optional(METADATA),
  waiting: Type.Optional(NUMBER),
  capture: METADATA,
  signals: Type.Array(
    Type.Object({ signal: METADATA, works: Type.Union([Type.Boolean(), Type.Null()]) }),
  ),
});
/**
 * The status of an agent's hooks.
 *
 * - `waiting` counts calls spooled to disk.
 * - `lastProbe` identifies the latest test call from `aep doctor`.
 * - `signals` are the sources besides hooks: `process`, `status` and `transcript`. `works` reflects
 *   the latest session with a turn, and is null if there is none.
 */
export type HookState = Data<typeof HOOK_STATE>;

const KNOWN_AGENT = Type.Object({
  agent: METADATA,
  title: METADATA,
  limits: Type.Array(METADATA),
  answers: Type.Enum(['on', 'off', 'never']),
  heldRequests: Type.Record(Type.String(), METADATA),
  canStop: Type.Boolean(),
  /** Set if a stop leaves a running command alone: what to type in the agent to end it. */
  killCommand: Type.Optional(METADATA),
  /** By default, its open sessions continue after a usage limit that resets within this time. */
  limitWaitMs: Type.Optional(NUMBER),
  hooks: Type.Optional(HOOK_STATE),
});
/**
 * A supported agent.
 * - `limits` lists what aepkit can't observe.
 * - `answers` is `never` if it takes no answers from aepkit, and `off` if the `hold` setting is 0.
 * - `heldRequests` describes, by `kind`, the requests that aepkit can only answer with `--hold`.
 */
export type KnownAgent = Data<typeof KNOWN_AGENT>;

/** Hook calls that were lost in the last week, and the time of the last loss. */
const LOST_CALLS = Type.Object({ count: NUMBER, time: NUMBER });

const ADD_ON_NAME = Type.Enum(['status-line', 'mcp'], { description: 'name of the add-on' });

const AGENT_SETUP = Type.Object({
  agent: METADATA,
  title: METADATA,
  file: Type.String(),
  found: Type.Boolean(),
  connected: Type.Boolean(),
  outdated: Type.Boolean(),
  isHidden: Type.Optional(Type.Boolean()),
  holdS: Type.Optional(NUMBER),
  addOns: Type.Array(
    Type.Object({
      name: ADD_ON_NAME,
      title: METADATA,
      description: METADATA,
      file: Type.String(),
      installed: Type.Boolean(),
    }),
  ),
  problems: Type.Array(Type.String()),
  notes: Type.Array(Type.String()),
});
/**
 * An agent on this machine.
 *
 * - `outdated`: reconnecting would change its hooks, for example after an upgrade.
 * - `isHidden`: its permission rules, if it supports any, keep it out of aepkit's files.
 * - `holdS`: how long its prompts wait in aepkit before its terminal shows them.
 * - `addOns`: optional integrations besides the hooks.
 */
export type AgentSetup = Data<typeof AGENT_SETUP>;

const SETUP_STATE = Type.Object({ agents: Type.Array(AGENT_SETUP) });

const COMMAND_SETUP = Type.Object({
  state: Type.Enum(['ready', 'added', 'missing', 'taken']),
  file: Type.String(),
  profile: Type.Optional(Type.Object({ file: Type.String(), line: Type.String() })),
});
/**
 * The status of the `aep` command: `ready` on the PATH, `added` for new terminals, `missing`, or
 * `taken` by another program. `profile` is the line that installing adds to the shell profile.
 */
export type CommandSetup = Data<typeof COMMAND_SETUP>;

const SERVICE_SETUP = Type.Object({ installed: Type.Boolean(), file: Type.String() });

const AGENT = { agent: string('name of the agent') };
const CONNECTION = {
  ...AGENT,
  holdS: integer('new `holdS` of the agent. 0 turns the wait off', 0, 3600),
};
const ADD_ON = { ...AGENT, addOn: ADD_ON_NAME };
const PREVIEW = {
  summary: 'shows how `POST` changes the file',
  scope: 'owner',
  parameters: AGENT,
  response: Type.Object({ file: Type.String(), diff: Type.String() }),
} as const;
const CHANGED_AGENT = Type.Object({ agent: AGENT_SETUP, backup: Type.Optional(Type.String()) });

export const SETUP_ROUTES = routeTable(
  defineRoute('GET /api/agents', {
    summary:
      'the agents that aepkit knows: their display names, what aepkit cannot observe, ' +
      'and the state of their hook calls',
    scope: 'observe',
    response: Type.Object({ agents: Type.Array(KNOWN_AGENT), lost: Type.Optional(LOST_CALLS) }),
  }),

  defineRoute('GET /api/setup', {
    summary: 'agents with their hooks and problems',
    scope: 'owner',
    response: SETUP_STATE,
  }),

  defineRoute('GET /api/setup/command', {
    summary: 'whether `aep` is on the PATH, and which files `POST` changes',
    scope: 'owner',
    response: COMMAND_SETUP,
  }),

  defineRoute('POST /api/setup/command', {
    summary: 'installs aepkit permanently, and puts `aep` on the PATH',
    scope: 'owner',
    response: COMMAND_SETUP,
  }),

  defineRoute('GET /api/setup/service', {
    summary:
      'whether the monitor starts when you log in, and the `text` that `PUT` writes to `file`. ' +
      'Without a `text`, this machine or monitor has no way to start at login',
    scope: 'owner',
    response: Type.Object({ ...SERVICE_SETUP.properties, text: Type.Optional(Type.String()) }),
  }),

  defineRoute('PUT /api/setup/service', {
    summary: 'starts the monitor at each login from now on',
    scope: 'owner',
    response: SERVICE_SETUP,
  }),

  defineRoute('DELETE /api/setup/service', {
    summary: 'no longer starts the monitor at login. It keeps running',
    scope: 'owner',
    response: SERVICE_SETUP,
  }),

  defineRoute('GET /api/setup/agents/{agent}/connect', { ...PREVIEW, parameters: CONNECTION }),

  defineRoute('POST /api/setup/agents/{agent}/connect', {
    summary: "adds hooks to an agent's settings",
    scope: 'owner',
    parameters: CONNECTION,
    response: CHANGED_AGENT,
  }),

  defineRoute('GET /api/setup/agents/{agent}/disconnect', PREVIEW),

  defineRoute('POST /api/setup/agents/{agent}/disconnect', {
    summary: "removes the hooks from an agent's settings",
    scope: 'owner',
    parameters: AGENT,
    response: CHANGED_AGENT,
  }),

  defineRoute('GET /api/setup/agents/{agent}/add-ons/{addOn}', {
    ...PREVIEW,
    summary: 'shows how `PUT` changes the file',
    parameters: ADD_ON,
  }),

  defineRoute('PUT /api/setup/agents/{agent}/add-ons/{addOn}', {
    summary: "adds aepkit's status line or MCP server to an agent's settings",
    scope: 'owner',
    parameters: ADD_ON,
    response: CHANGED_AGENT,
  }),

  defineRoute('DELETE /api/setup/agents/{agent}/add-ons/{addOn}', {
    summary: "removes an add-on from an agent's settings",
    scope: 'owner',
    parameters: ADD_ON,
    response: CHANGED_AGENT,
  }),

  defineRoute('GET /api/setup/agents/{agent}/hide', PREVIEW),

  defineRoute('POST /api/setup/agents/{agent}/hide', {
    summary: "adds rules that keep an agent from reading aepkit's data and settings",
    scope: 'owner',
    parameters: AGENT,
    response: CHANGED_AGENT,
  }),

  defineRoute('DELETE /api/setup/agents/{agent}/hide', {
    summary: 'removes the rules that `POST` has added',
    scope: 'owner',
    parameters: AGENT,
    response: CHANGED_AGENT,
  }),
);

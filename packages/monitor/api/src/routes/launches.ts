// Starting an agent on the collector's machine: a new session, or one that has ended.
import * as Type from 'typebox';

import { defineRoute, routeTable } from '../contract.js';
import { type Data, EMPTY, METADATA, nullable, NUMBER, NUMBER_OR_NULL } from '../schema.js';
import { IDEMPOTENCY_KEY, SESSION_ID, string } from './parameters.js';

const LAUNCH_OBSTACLE = Type.Object({
  code: Type.Enum([
    'starting-off',
    'not-owner',
    'central',
    'no-tmux',
    'too-many',
    'unsafe-settings',
    'unsupported',
    'not-installed',
    'not-connected',
    'unknown-project',
    'elsewhere',
    'running',
  ]),
  message: METADATA,
});
/** Why an agent can't be started. `message` tells the user what to do. */
export type LaunchObstacle = Data<typeof LAUNCH_OBSTACLE>;

const LAUNCH_OPTIONS = Type.Object({
  obstacle: nullable(LAUNCH_OBSTACLE),
  agents: Type.Array(
    Type.Object({ agent: METADATA, title: METADATA, obstacle: nullable(LAUNCH_OBSTACLE) }),
  ),
  worktrees: Type.Array(
    Type.Object({
      id: METADATA,
      project: Type.String(),
      path: Type.String(),
      branch: nullable(Type.String()),
    }),
  ),
  interrupted: Type.Array(NUMBER),
});
/**
 * What can be started, and where.
 * - `obstacle` applies to every start. With `not-owner` or `central`, the lists are empty.
 * - `worktrees` are the checkouts in which this machine's agents have worked, latest first.
 *   `project` is the `path` of a `Project`, and equals `path` for the main checkout.
 * - `interrupted` has the ids of the sessions that a reboot or a crash ended, until they are
 *   resumed or dismissed.
 */
export type LaunchOptions = Data<typeof LAUNCH_OPTIONS>;

const LAUNCH = Type.Object({
  id: METADATA,
  agent: METADATA,
  folder: Type.String(),
  state: Type.Enum(['starting', 'waiting', 'started', 'failed']),
  sessionId: NUMBER_OR_NULL,
  message: nullable(Type.String()),
  attachCommand: nullable(Type.String()),
});
/**
 * One start of an agent. Poll it while it's `starting` or `waiting`.
 * - `waiting`: the agent shows something other than its prompt, such as a login or a trust dialog.
 *   aepkit never answers those. The start continues if someone does so within ten minutes.
 * - `started`: `sessionId` is the session.
 * - `failed`: the agent exited, or never took the prompt.
 *
 * `message` explains `waiting` and `failed`. `attachCommand` opens the agent's terminal while it
 * runs.
 */
export type Launch = Data<typeof LAUNCH>;

const SESSION_LAUNCH = Type.Object({
  resumeObstacle: nullable(LAUNCH_OBSTACLE),
  canEnd: Type.Boolean(),
  worktree: nullable(METADATA),
  handoffObstacle: Type.Optional(LAUNCH_OBSTACLE),
});
/**
 * How a session can be carried on.
 * - `resumeObstacle` is null if it can be resumed now.
 * - `canEnd`: its agent is open, and aepkit can end it. A handoff then does so. False if `agent`
 *   isn't connected.
 * - `worktree` is the `id` of its checkout, or null if no agent may be started there.
 * - `handoffObstacle` is set if the settings of `agent` have changed there since its last start.
 */
export type SessionLaunch = Data<typeof SESSION_LAUNCH>;

/** Room for the longest prompt, even if every character is escaped. */
const MAX_BODY_BYTES = 131_072;

export const LAUNCH_ROUTES = routeTable(
  defineRoute('GET /api/launch-options', {
    summary: 'the agents that can be started, the worktrees for them, and the sessions to reopen',
    scope: 'control',
    response: LAUNCH_OPTIONS,
  }),

  defineRoute('DELETE /api/launch-options/interrupted', {
    summary: 'stops offering to reopen the interrupted sessions',
    scope: 'control',
    response: EMPTY,
  }),

  defineRoute('POST /api/launches', {
    summary:
      'starts an agent in a `worktree` of the launch options, with a first prompt. `id` is a ' +
      'new idempotency key. `continues` is the id of the session that hands off to it',
    scope: 'control',
    body: Type.Object(
      {
        id: IDEMPOTENCY_KEY,
        agent: Type.String(),
        worktree: Type.String(),
        prompt: Type.String(),
        continues: Type.Optional(Type.Integer({ minimum: 1 })),
      },
      { additionalProperties: false },
    ),
    maxBodyBytes: MAX_BODY_BYTES,
    response: LAUNCH,
  }),

  defineRoute('GET /api/launches/{id}', {
    summary: "a launch's progress",
    scope: 'control',
    parameters: { id: string('`id` of the launch') },
    response: LAUNCH,
  }),

  defineRoute('GET /api/sessions/{sessionId}/launch', {
    summary: 'whether a session can be resumed or ended, and where another agent would continue it',
    scope: 'control',
    parameters: { sessionId: SESSION_ID, agent: string('the agent that would take over') },
    response: SESSION_LAUNCH,
  }),

  defineRoute('POST /api/sessions/{sessionId}/end', {
    summary: 'stops the turn, quits the agent and waits for that. An ended session is left alone',
    scope: 'control',
    parameters: { sessionId: SESSION_ID },
    response: EMPTY,
  }),

  defineRoute('POST /api/sessions/{sessionId}/launch', {
    summary: 'resumes an ended session, optionally with a prompt. `id` is a new idempotency key',
    scope: 'control',
    parameters: { sessionId: SESSION_ID },
    body: Type.Object(
      { id: IDEMPOTENCY_KEY, prompt: Type.Optional(Type.String()) },
      { additionalProperties: false },
    ),
    maxBodyBytes: MAX_BODY_BYTES,
    response: LAUNCH,
  }),
);

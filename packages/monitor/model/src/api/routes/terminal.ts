// Getting back to a session: its terminal, or the command that continues it.
import * as Type from 'typebox';

import { defineRoute, routeTable } from '../contract.js';
import { CONTENT, type Data, nullable } from '../schema.js';
import { SESSION_ID } from './parameters.js';

const TERMINAL = Type.Object({
  program: Type.Enum(['tmux', 'Zellij', 'kitty']),
  name: Type.String(),
  socket: Type.String(),
  pane: Type.String(),
});
/**
 * The pane that an agent is running in. `name` is human-readable, such as `work:2.0`. `socket` is
 * where `program` listens, and `pane` is its id for the pane, such as `%3`.
 */
export type Terminal = Data<typeof TERMINAL>;

export const TERMINAL_ROUTES = routeTable(
  defineRoute('GET /api/sessions/{sessionId}/terminal', {
    summary: 'the terminal in which the agent runs, and the shell command that resumes the session',
    scope: 'observe',
    parameters: { sessionId: SESSION_ID },
    response: Type.Object({
      terminal: nullable(TERMINAL),
      resumeCommand: CONTENT,
      /** Set if the session has no terminal, and `resumeCommand` attaches to it. */
      isInBackground: Type.Optional(Type.Boolean()),
    }),
  }),

  defineRoute('POST /api/sessions/{sessionId}/terminal/focus', {
    summary: "focuses the agent's pane. `shown` is false if no terminal shows it",
    scope: 'control',
    parameters: { sessionId: SESSION_ID },
    response: Type.Object({
      shown: Type.Boolean(),
      attachCommand: nullable(Type.String()),
    }),
  }),
);

// Getting back to a session: its terminal, or the command that continues it.
import * as Type from 'typebox';

import { defineRoute, routeTable } from '../contract.js';
import { CONTENT, type Data, nullable } from '../schema.js';
import { SESSION_ID } from './parameters.js';

const TERMINAL = Type.Object({
  name: Type.String(),
  socket: Type.String(),
  pane: Type.String(),
});
/**
 * The tmux pane in which an agent runs now. `name` is for people, such as `work:2.0`. `socket` is
 * that of the tmux server, and `pane` is an id such as `%3`.
 */
export type Terminal = Data<typeof TERMINAL>;

/** Routes for the terminal of a session. */
export const TERMINAL_ROUTES = routeTable(
  defineRoute('GET /api/sessions/{sessionId}/terminal', {
    summary: 'the terminal in which the agent runs, and the shell command that resumes the session',
    scope: 'observe',
    parameters: { sessionId: SESSION_ID },
    response: Type.Object({ terminal: nullable(TERMINAL), resumeCommand: CONTENT }),
  }),

  defineRoute('POST /api/sessions/{sessionId}/terminal/focus', {
    summary:
      'selects the pane of the agent in tmux. `shown` is false if no terminal is attached to tmux',
    scope: 'control',
    parameters: { sessionId: SESSION_ID },
    response: Type.Object({
      shown: Type.Boolean(),
      attachCommand: Type.String(),
    }),
  }),
);

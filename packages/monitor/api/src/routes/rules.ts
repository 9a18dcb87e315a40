// Calls that the user keeps allowing, and the rules that would skip those prompts.
import * as Type from 'typebox';

import { defineRoute, routeTable } from '../contract.js';
import { CONTENT, type Data, METADATA, nullable, NUMBER } from '../schema.js';
import { folders, integer, string } from './parameters.js';

const OFTEN_ALLOWED = Type.Object({
  agent: METADATA,
  tool: METADATA,
  text: CONTENT,
  times: NUMBER,
  waitedMs: NUMBER,
  offer: nullable(Type.Object({ rule: Type.String(), effect: METADATA })),
});
/**
 * A command, file or address that you have allowed several times, and never denied. `offer` has the
 * agent's own rule for it, if aepkit can add one.
 */
export type OftenAllowed = Data<typeof OFTEN_ALLOWED>;

const AGENT = string('name of an agent');

export const RULE_ROUTES = routeTable(
  defineRoute('GET /api/allowed', {
    summary: 'the calls that the owner keeps allowing, longest wait first',
    scope: 'observe',
    parameters: {
      since: integer('start of the period; defaults to all time'),
      agent: AGENT,
      folder: folders("the session's folder, its project root, or an ancestor"),
    },
    response: Type.Object({ rows: Type.Array(OFTEN_ALLOWED) }),
  }),

  defineRoute('GET /api/rules/{agent}', {
    summary: 'previews the settings change that permanently allows a command',
    scope: 'owner',
    parameters: { agent: AGENT, command: string('the command') },
    response: Type.Object({ file: Type.String(), diff: Type.String() }),
  }),

  defineRoute('POST /api/rules/{agent}', {
    summary: 'makes that change, and backs up the file',
    scope: 'owner',
    parameters: { agent: AGENT },
    body: Type.Object({ command: Type.String() }),
    response: Type.Object({ file: Type.String() }),
  }),
);

// Parameters that several routes share. Times are in Unix milliseconds.
import * as Type from 'typebox';

import { FINDING_PATTERN, LIST_STATES } from '../choices.js';
import { COMMAS, type Data, EXPECTED, withDefault } from '../schema.js';

const MAX_FOLDERS = 40;

export function integer(description: string, minimum = 0, maximum = Number.MAX_SAFE_INTEGER) {
  return Type.Integer({ description, minimum, maximum });
}

export function string(description: string) {
  return Type.String({ description });
}

/** A list parameter, either repeated or comma-separated. */
export function list<Item extends Type.TSchema>(description: string, item: Item) {
  return Type.Array(item, { description, [COMMAS]: true });
}

/** A list of folders. The parameter must be repeated, because paths can contain commas. */
function folders(description: string) {
  return Type.Array(Type.String(), { description, maxItems: MAX_FOLDERS });
}

export function limit({
  max,
  defaultValue,
}: {
  readonly max: number;
  readonly defaultValue: number;
}) {
  return withDefault(integer('maximum number of rows in the response', 1, max), defaultValue);
}

export const FILTER = string('an attr-match filter, such as `{"type":"tool.*"}`');

export const SESSION_ID = integer("the session's numeric id");

export const IDEMPOTENCY_KEY = Type.String({ pattern: String.raw`^[\w-]{8,64}$` });

export const PERSON = string('only sessions from this person or sender (see `/api/senders`)');

/** The values of a set of parameters, all optional. */
export type ParameterValues<Parameters extends Readonly<Record<string, Type.TSchema>>> = {
  readonly [Name in keyof Parameters]?: Data<Parameters[Name]> | undefined;
};

/** A session must match every given parameter, and any one value within a list. */
export const SESSION_FILTER = {
  project: folders(
    'path of a project, or its name, such as `web` or `acme/web`, or `(none)`; needs a token',
  ),
  branch: Type.Array(Type.String(), {
    description: 'Git branch that the session has worked on; needs a token',
  }),
  agent: list('names of agents, such as `codex`', Type.String()),
  outcome: list("the latest turn's outcome, or the current state", Type.Enum([...LIST_STATES])),
  person: PERSON,
  folder: folders("the session's starting folder, its project root, or an ancestor; needs a token"),
  scope: folders("an agent's project root; limits results to the sessions it may read"),
  scopeWorktree: folders('with `scope`: a worktree that belongs to it'),
  scopeAlone: Type.Boolean({ description: 'with `scope`: leave out its subfolders' }),
  trusted: Type.Boolean({ description: 'leave out sessions that were sent without a token' }),
  since: integer('sessions that were active at this time or later'),
  until: integer('sessions that began before this time'),
};
/** The filter that the list of sessions, search, usage and insights share. */
export type SessionFilter = ParameterValues<typeof SESSION_FILTER>;

export const CURSOR = Type.String({
  description: 'the `next` value from the previous response',
  pattern: '^[\\w-]{1,1000}$',
  [EXPECTED]: 'the value of next in an earlier response',
});

export const ZONE = string(
  "time zone for day boundaries, such as `Europe/Berlin`; defaults to the monitor's",
);

export const FINDING_ID = Type.String({
  description: 'only sessions behind this `/api/insights` finding; pass the same filter',
  pattern: FINDING_PATTERN,
  [EXPECTED]: 'the id of a finding, such as f3a9c1b2',
});

// Projects: Git repositories with their worktrees and subfolders, or else folders.
import * as Type from 'typebox';

import { defineRoute, routeTable } from '../contract.js';
import { type Data, NUMBER, prefiltered } from '../schema.js';
import { PERSON } from './parameters.js';

/** Callers without content access get no projects at all. */
const TEXT = prefiltered(Type.String());

const PROJECT = Type.Object(
  {
    path: TEXT,
    name: TEXT,
    color: NUMBER,
    worktrees: Type.Array(TEXT),
    sessions: NUMBER,
    lastAt: NUMBER,
  },
  { title: 'Project' },
);
/**
 * A project.
 * - `path` is the `project` of its sessions, and selects them as a filter.
 * - `name` is its folder, with as many parents as it takes to be unique, such as `acme/web`.
 * - `color` is a number from 0 to 7. It was the least used one when the project was first listed.
 * - `worktrees` are the other checkouts that its sessions have used, latest first. Some may be
 *   deleted.
 */
export type Project = Data<typeof PROJECT>;

export const PROJECT_ROUTES = routeTable(
  defineRoute('GET /api/projects', {
    summary: 'all projects, most recent first. Empty without a token',
    scope: 'observe',
    parameters: { person: PERSON },
    response: Type.Object({ projects: Type.Array(PROJECT) }),
  }),
);

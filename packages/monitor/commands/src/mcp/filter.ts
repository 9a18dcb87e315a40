// The filter that the tools share. It can only narrow what an agent may read.
import { pastTime } from '@aepkit/commands';
import type { SessionFilter } from '@aepkit/model/api';
import { LIST_STATES } from '@aepkit/model/api/client';
import { ignoreErrors } from '@aepkit/utils';
import * as z from 'zod';

import type { Selection } from './project.js';

const nameSchema = (description: string) =>
  z.string().min(1).max(1000).optional().describe(description);
const timeSchema = (description: string) =>
  z
    .string()
    .max(40)
    .refine((text) => parseTime(text) !== undefined, 'use a form such as 2026-01-31, or 7d')
    .optional()
    .describe(`${description}: an ISO 8601 date or time, or how long ago, such as 2h or 7d`);

/** Spread this into a tool's input schema. */
export const FILTER_INPUT = {
  project: nameSchema('Name or path of a project, if the scope has several'),
  branch: nameSchema('Git branch'),
  agent: nameSchema('Agent name, as it appears in results'),
  outcome: z.enum(LIST_STATES).optional().describe('How the latest turn ended'),
  since: timeSchema('Only this time and later'),
  until: timeSchema('Only before this time'),
};

/** Converts a filter to API parameters, limited to the agent's scope. */
export function toFilter(
  { project, branch, agent, outcome, since, until }: z.output<z.ZodObject<typeof FILTER_INPUT>>,
  selection: Selection,
): SessionFilter {
  return {
    ...selection.filter,
    project: toList(project),
    branch: toList(branch),
    agent: toList(agent),
    outcome: toList(outcome),
    since: since === undefined ? undefined : parseTime(since),
    until: until === undefined ? undefined : parseTime(until),
  };
}

function toList<Value>(value: Value | undefined): Value[] | undefined {
  return value === undefined ? undefined : [value];
}

/** Reads the forms of `--since`, except that a date starts in UTC, like the times in results. */
function parseTime(text: string): number | undefined {
  return ignoreErrors(() => pastTime(/^\d{4}-\d\d-\d\d$/.test(text) ? `${text}T00:00Z` : text));
}

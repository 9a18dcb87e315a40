// The filter that the tools share. It can only narrow what an agent may read.
import type { SessionFilter } from '@aepkit/model/api';
import { LIST_STATES } from '@aepkit/model/api/client';
import * as z from 'zod';

import type { Selection } from './project.js';

const UNITS_MS: Readonly<Record<string, number>> = {
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
  w: 604_800_000,
};

const nameSchema = (description: string) =>
  z.string().min(1).max(1000).optional().describe(description);
const timeSchema = (description: string) =>
  z
    .string()
    .max(40)
    .refine((text) => !Number.isNaN(parseTime(text)), 'use a form such as 2026-01-31, or 7d')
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

/** Returns Unix milliseconds, or NaN. */
function parseTime(text: string): number {
  const [, count, unit = ''] = /^(\d{1,6})([mhdw])$/.exec(text) ?? [];
  const ago = Date.now() - Number(count) * (UNITS_MS[unit] ?? NaN);
  return Math.max(0, /^\d{4}-\d\d-\d\d/.test(text) ? Date.parse(text) : ago);
}

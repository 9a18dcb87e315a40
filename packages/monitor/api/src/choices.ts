// Values of parameters that clients offer as choices. This file loads no schema.

/** What the filter `outcome` takes: the six outcomes, and the two states of an open turn. */
export const LIST_STATES = [
  'needs-you',
  'working',
  'done',
  'stopped',
  'failed',
  'crashed',
  'limited',
  'interrupted',
] as const;

/** The value of the filter `project` that finds sessions without one. */
export const NO_PROJECT = '(none)';

/** The orders of the list. `latest` and `oldest` go by the last activity. */
export const SESSION_SORTS = [
  'latest',
  'oldest',
  'started',
  'cost',
  'changes',
  'turns',
  'title',
] as const;
/** One of {@link SESSION_SORTS}. */
export type SessionSort = (typeof SESSION_SORTS)[number];

/** Where words can be in an Event. `path` is the input of a tool that works on one file. */
export const EVENT_PLACES = [
  'prompt',
  'answer',
  'command',
  'path',
  'output',
  'error',
  'request',
  'thinking',
] as const;
/** Where a search can find words. */
export const PLACES = ['title', ...EVENT_PLACES] as const;

/** The form of a `finding`, the id of a row of the insights. */
export const FINDING_PATTERN = '^[a-z][0-9a-f]{7}$';

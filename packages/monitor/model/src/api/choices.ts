// Parameter values that clients offer as choices, kept apart so that clients don't load schemas.

/** The ways that a turn can end. */
export const OUTCOMES = ['done', 'stopped', 'failed', 'crashed', 'limited', 'interrupted'] as const;

/** Values for the `outcome` filter: the two states of an open turn, and the outcomes. */
export const LIST_STATES = ['needs-you', 'working', ...OUTCOMES] as const;

/** The `project` filter value that matches sessions without a project. */
export const NO_PROJECT = '(none)';

/** Sort orders for the session list. `latest` and `oldest` use the last activity. */
export const SESSION_SORTS = [
  'latest',
  'oldest',
  'started',
  'cost',
  'changes',
  'turns',
  'title',
] as const;
export type SessionSort = (typeof SESSION_SORTS)[number];

/** The searchable parts of an Event. `path` is the input of a single-file tool. */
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
export const PLACES = ['title', ...EVENT_PLACES] as const;

/** How search results label each place. */
export const PLACE_NAMES: Readonly<Record<(typeof PLACES)[number], string>> = {
  title: 'Title',
  prompt: 'You',
  answer: 'Agent',
  command: 'Command',
  path: 'File',
  output: 'Output',
  error: 'Error',
  request: 'Request',
  thinking: 'Thinking',
};

/** Matches a `finding`, the id of a row in the insights. */
export const FINDING_PATTERN = '^[a-z][0-9a-f]{7}$';

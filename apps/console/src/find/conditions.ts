import type { TextPlace } from '@aepkit/activity';

/** Names of the conditions in the address of the page. `GET /api/find` has parameters of the same names, except for `time`. */
export const CONDITIONS = ['time', 'since', 'until', 'session', 'agent', 'place', 'tool', 'outcome'] as const;
export type Condition = (typeof CONDITIONS)[number];

/** Where words were found, in words for people. */
export const PLACES: Readonly<Record<TextPlace, string>> = { prompt: 'Prompt', command: 'Command', path: 'File', output: 'Result', answer: 'Answer', error: 'Error', question: 'Question' };

/** How calls and turns ended. The keys are values of `outcome`. */
export const ENDS: Readonly<Record<string, string>> = {
  'completed,finished': 'well',
  failed: 'failed',
  denied: 'denied',
  'running,working': 'still open',
  cancelled: 'stopped',
  unfinished: 'no end reported',
};

/** Time ranges that a click offers, in milliseconds. */
export const TIMES: Readonly<Record<string, readonly [name: string, ms: number]>> = {
  '1d': ['last 24 hours', 86_400_000],
  '7d': ['last 7 days', 7 * 86_400_000],
  '30d': ['last 30 days', 30 * 86_400_000],
};

/** Returns the address of the view with a condition changed. Null removes it. */
export function withCondition(address: URL, changes: Readonly<Partial<Record<Condition | 'text', string | null>>>): string {
  const query = new URLSearchParams(address.search);
  for (const [name, value] of Object.entries(changes)) {
    if (value === null || value === '') query.delete(name);
    else query.set(name, value);
  }
  return `/find${query.size === 0 ? '' : `?${query.toString()}`}`;
}

/** Returns the parameters of `GET /api/find` for the address of the view. Without words, calls count once, and other Events do not count. */
export function apiQuery(search: string, now: number): URLSearchParams {
  const query = new URLSearchParams(search);
  const time = TIMES[query.get('time') ?? ''];
  query.delete('time');
  if (time !== undefined) query.set('since', String(now - time[1]));
  if (!query.has('text')) query.set('filter', '{"type":["run.started","tool.requested","attention.requested"]}');
  return query;
}

/** Returns the `aep search` command that finds the same. `session` is the id of the session, if the address has one. */
export function commandOf(search: string, session: string | undefined): string {
  const query = new URLSearchParams(search);
  if (session !== undefined) query.set('session', session);
  const flags = ['agent', 'tool', 'outcome', 'place', 'session'].flatMap((name) => (query.has(name) ? [`--${name}`, quote(query.get(name) ?? '')] : []));
  const since = query.get('time') ?? isoOf(query.get('since'));
  const until = isoOf(query.get('until'));
  flags.push(...(since === undefined ? [] : ['--since', since]), ...(until === undefined ? [] : ['--until', until]));
  // As in the search itself, words in double quotes follow each other. The command takes such words as one argument.
  const words = Array.from((query.get('text') ?? '').matchAll(/"([^"]+)"?|[^\s"]+/g), ([word, phrase]) => quote(phrase ?? word));
  const isFlag = words.some((word) => word.startsWith('-'));
  return ['npx --no aep search', ...(isFlag ? [...flags, '--', ...words] : [...words, ...flags])].join(' ');
}

function isoOf(ms: string | null): string | undefined {
  return ms === null ? undefined : new Date(Number(ms)).toISOString();
}

/** Quotes a word for a shell, where it needs quotes. */
function quote(text: string): string {
  return /^[\w.,/-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}

import { formatCount } from '@aepkit/utils';

import type { PhaseName } from './activity.js';
import type { Work } from './rows.js';
import type { SessionStatus } from './status.js';

/** Names of the states for people. */
export const STATE_NAMES: Readonly<Record<SessionStatus['state'], string>> = {
  'asks-you': 'Asks you',
  working: 'Working',
  failed: 'Failed',
  'your-turn': 'Your turn',
  quiet: 'Quiet',
  ended: 'Ended',
};

const PHASE_WORDS: Readonly<Record<PhaseName, string>> = {
  cancelling: 'Stopping',
  pausing: 'Pausing',
  paused: 'Paused',
};

/** Returns the state of a session for people. A phase, such as `Paused`, replaces `Working`. */
export function describeState(session: {
  readonly state: SessionStatus['state'];
  readonly phase?: { readonly name: PhaseName } | undefined;
}): string {
  const { state, phase } = session;
  return state === 'working' && phase !== undefined ? PHASE_WORDS[phase.name] : STATE_NAMES[state];
}

/** Returns `42 passed`, `2 failed`, `passed`, `failed` or `not retested`. */
export function describeTests({
  tests,
  testsPassed,
  testsFailed,
}: Pick<Work, 'tests' | 'testsPassed' | 'testsFailed'>): string | undefined {
  if (tests === null) return undefined;
  if (tests === 'stale') return 'not retested';
  const count = tests === 'passed' ? testsPassed : testsFailed;
  return count === null ? tests : `${count} ${tests}`;
}

/**
 * Returns what is known about the work of a turn or a session, such as `42 tests passed`,
 * `4 files +19 −4` and `committed`.
 */
export function describeWork(work: { readonly [Name in keyof Work]: Work[Name] | null }): string[] {
  const { tests, changedFiles, linesAdded, linesRemoved, uncommittedFiles } = work;
  const parts: string[] = [];
  if (tests === 'stale') parts.push('not retested');
  else if (tests !== null) {
    const count = tests === 'passed' ? work.testsPassed : work.testsFailed;
    parts.push(`${count === null ? 'tests' : formatCount(count, 'test')} ${tests}`);
  }
  if (changedFiles === 0 || changedFiles === null) return parts;

  parts.push(`${formatCount(changedFiles, 'file')} +${linesAdded} −${linesRemoved}`);
  if (uncommittedFiles === null) return parts;
  if (uncommittedFiles === 0) return [...parts, 'committed'];
  return [
    ...parts,
    uncommittedFiles < changedFiles ? `${uncommittedFiles} uncommitted` : 'uncommitted',
  ];
}

/**
 * Returns a length of time for people. A longer one is less exact: `6 min 40 s`, `12 min`,
 * `2 h 5 min`, `3 days`.
 */
export function formatDuration(ms: number): string {
  const seconds = Math.max(0, Math.round(ms / 1000));
  if (seconds < 60) return `${seconds} s`;
  const minutes = Math.floor(seconds / 60);
  if (minutes < 60) {
    return minutes < 10 && seconds % 60 !== 0
      ? `${minutes} min ${seconds % 60} s`
      : `${minutes} min`;
  }
  const hours = Math.floor(minutes / 60);
  if (hours < 24) return minutes % 60 === 0 ? `${hours} h` : `${hours} h ${minutes % 60} min`;
  return formatCount(Math.floor(hours / 24), 'day');
}

/** Returns the duration of a call, with tenths below ten seconds: `0.4 s`, `39 s`. */
export function formatCallDuration(ms: number): string {
  // From 9950 ms on, the tenths would round to `10.0 s`.
  return ms < 9950 ? `${(ms / 1000).toFixed(1)} s` : formatDuration(ms);
}

/** A cost, and what is uncertain about it. */
interface GuessedCost {
  readonly usd: number | null;
  /** The part for which a new model was priced like a relative. */
  readonly guessedUsd?: number;
  /** Tokens that `usd` leaves out, because their price is unknown. */
  readonly unpricedTokens?: number;
}

/**
 * Returns US dollars: `$1.20`, `<$0.01`, `~$1.20` if a price is guessed, `$1.20+` if one is
 * missing, or a dash if all are.
 */
export function formatCost(cost: number | GuessedCost | null | undefined): string {
  const parts: GuessedCost = typeof cost === 'number' ? { usd: cost } : (cost ?? { usd: null });
  const { usd, guessedUsd = 0, unpricedTokens = 0 } = parts;
  if (usd === null) return '–';
  const more = unpricedTokens > 0 ? '+' : '';
  if (usd > 0 && usd < 0.01 && more === '') return '<$0.01';
  const amount = usd.toLocaleString('en', { style: 'currency', currency: 'USD' });
  return `${guessedUsd > 0 ? '~' : ''}${amount}${more}`;
}

/** Explains the `~` of {@link formatCost}. */
export const GUESS_NOTE = '~ marks a new model that is priced like the newest of its family.';

/**
 * Returns a string with codes such as `\u202e` for control and format characters, which could hide
 * what a command does. Line feeds and tabs stay.
 */
export function visibleText(text: string): string {
  // After four accents on one letter, further ones become codes, too: a pile of them would cover
  // the lines above.
  return text.replace(
    /(?![\n\t])[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]|\p{M}(?<=\p{M}{5})/gu,
    (found) => `\\u${(found.codePointAt(0) ?? 0).toString(16).padStart(4, '0')}`,
  );
}

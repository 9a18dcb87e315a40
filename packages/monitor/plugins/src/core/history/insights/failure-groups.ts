// Groups failed calls by their cause. Each step takes what it can explain, and leaves the rest to
// the next: one file, then one error, then one command.
import type { FailureFinding } from '@aepkit/model/api';
import { Slices } from '@aepkit/utils/slices';

import { getOrCreate, median } from '../aggregate.js';
import { VARIABLE } from './error-patterns.js';

/** A failed call that may be part of a recurring problem. */
export interface Failure extends Omit<FailureFinding['calls'][number], 'sessionTitle'> {
  /** A routine miss by one of the agent's own tools. It only counts if it recurs on one file. */
  readonly isToolMiss: boolean;
  readonly project: string | null;
  readonly action: FailureFinding['action'];
  /** The command, the file, or else the tool. */
  readonly name: string;
  readonly line: string | null;
  /** Empty without a line. */
  readonly pattern: string;
}

/** Failures with one cause. */
export interface FailureGroup {
  /** One key per merged group, largest first. */
  readonly keys: readonly string[];
  readonly failures: readonly Failure[];
  /** Whether they were grouped by their error, and not by their file or command. */
  readonly hasOneError?: true;
}

const MIN_FAILURES = 3;
const MIN_SESSIONS = 2;
/** With this many files or more, a file must fail three times as often as the median to count. */
const MANY_FILES = 5;
const STANDOUT_FACTOR = 3;
/** A word with this many variants in the same error is treated as a name, such as a branch. */
const MIN_VARIANTS = 3;
/** Shorter errors have too little in common once a word is left out. */
const MIN_FIXED_WORDS = 2;
/** A variant with a larger share is a cause of its own. */
const OWN_CAUSE_SHARE = 1 / 3;
/** An error line that makes up this share of its group is treated as constant. */
const CONSTANT_SHARE = 0.8;

/**
 * Returns the recurring causes, most frequent first.
 *
 * @param failsMostly whether a command fails in at least half of its runs
 */
export async function groupFailures(
  failures: readonly Failure[],
  failsMostly: (command: string) => boolean,
): Promise<FailureGroup[]> {
  const slices = new Slices();
  const files = groupByFile(failures);
  await slices.next();
  const withError = excludeGrouped(failures, files).filter(
    ({ pattern, isToolMiss }) => pattern !== '' && !isToolMiss,
  );
  const variants = await mergeVariants(groupBy(withError, errorKey), slices);
  const errors = mergeAcrossNames(variants).filter(isRecurring);
  await slices.next();
  const unexplained = excludeGrouped(failures, [...files, ...errors]).filter(
    ({ action, name }) => action === 'command' && failsMostly(name),
  );
  const commands = groupBy(unexplained, ({ name }) => `command ${name}`).filter(isRecurring);
  return [...files, ...errors, ...commands].sort(bySize);
}

/** Returns the most frequent value and its share. Ties go to the last one. */
export function mostCommon<Value>(values: readonly Value[]): { value?: Value; share: number } {
  const counts = new Map<Value, number>();
  let best: { value?: Value; count: number } = { count: 0 };
  for (const value of values) {
    const count = (counts.get(value) ?? 0) + 1;
    counts.set(value, count);
    if (count >= best.count) best = { value, count };
  }
  return { ...best, share: best.count / values.length };
}

function errorKey({ action, name, pattern }: Failure): string {
  return JSON.stringify([action, name, pattern]);
}

/** If edits fail evenly across many files, none of them is the cause. */
function groupByFile(failures: readonly Failure[]): FailureGroup[] {
  return (['edit', 'read'] as const).flatMap((fileAction) => {
    const files = groupBy(
      failures.filter(({ action }) => action === fileAction),
      ({ project, name }) => JSON.stringify([fileAction, project, name, 'file']),
    );
    const medianSize = files.length < MANY_FILES ? 0 : (median(files.map(sizeOf)) ?? 0);
    return files.filter(
      (file) => isRecurring(file) && sizeOf(file) >= medianSize * STANDOUT_FACTOR,
    );
  });
}

/** Merges the errors of one command that differ in a single word. */
async function mergeVariants(
  groups: readonly FailureGroup[],
  slices: Slices,
): Promise<FailureGroup[]> {
  const templates = new Map<string, FailureGroup[]>();
  for (const group of groups) {
    for (const template of listTemplates(group)) {
      getOrCreate(templates, template, () => []).push(group);
    }
    await slices.next();
  }

  const unmerged = new Set(groups);
  const merged: FailureGroup[] = [];
  const candidates = [...templates.values()].filter(({ length }) => length >= MIN_VARIANTS);
  for (const variants of candidates.sort((a, b) => b.length - a.length)) {
    const limit = variants.reduce((sum, each) => sum + sizeOf(each), 0) * OWN_CAUSE_SHARE;
    const minorVariants = variants.filter(
      (variant) => unmerged.has(variant) && !(isRecurring(variant) && sizeOf(variant) > limit),
    );
    if (minorVariants.length < 2) continue;
    for (const variant of minorVariants) unmerged.delete(variant);
    merged.push(mergeGroups(minorVariants));
  }
  return [...unmerged, ...merged];
}

/** Returns one template per word of a group's error, with that word replaced by a wildcard. */
function listTemplates({ failures: [first] }: FailureGroup): string[] {
  if (first === undefined) return [];
  const words = first.pattern.split(' ');
  const fixedWords = new Set(words.filter((word) => word !== VARIABLE));
  if (fixedWords.size <= MIN_FIXED_WORDS) return [];
  // A name with a digit or a slash is a variable already, so the error itself is a template too.
  return [VARIABLE, ...fixedWords].map((omitted) => {
    const template = words.map((word) => (word === omitted ? VARIABLE : word));
    return `${first.action} ${first.name}\n${template.join(' ')}`;
  });
}

/**
 * Merges the same error across commands. Constant errors that differ stay separate, since one
 * command may always fail on port 5432 and another on 6379.
 */
function mergeAcrossNames(groups: readonly FailureGroup[]): FailureGroup[] {
  const summaries = groups.map((group) => {
    return { group, ...mostCommon(group.failures.map(({ line }) => line)) };
  });
  const constantLines = new Set(
    summaries
      .filter(({ group, share }) => isRecurring(group) && share >= CONSTANT_SHARE)
      .map(({ value }) => value),
  );
  const byPattern = Map.groupBy(summaries, ({ group: { failures }, value: line }) =>
    JSON.stringify([failures[0]?.action, failures[0]?.pattern, constantLines.has(line) && line]),
  );
  return Array.from(byPattern.values(), (members) =>
    mergeGroups(members.map(({ group }) => group)),
  );
}

function groupBy(failures: readonly Failure[], toKey: (each: Failure) => string): FailureGroup[] {
  return Array.from(Map.groupBy(failures, toKey), ([key, members]) => {
    return { keys: [key], failures: members };
  });
}

function mergeGroups(groups: readonly FailureGroup[]): FailureGroup {
  const sorted = groups.toSorted(bySize);
  return {
    hasOneError: true,
    keys: sorted.flatMap(({ keys }) => keys),
    failures: sorted.flatMap(({ failures }) => failures),
  };
}

function excludeGrouped(failures: readonly Failure[], groups: readonly FailureGroup[]): Failure[] {
  const groupedFailures = new Set(groups.flatMap((group) => group.failures));
  return failures.filter((failure) => !groupedFailures.has(failure));
}

function isRecurring({ failures }: FailureGroup): boolean {
  if (failures.length < MIN_FAILURES) return false;
  return new Set(failures.map(({ sessionId }) => sessionId)).size >= MIN_SESSIONS;
}

function sizeOf({ failures }: FailureGroup): number {
  return failures.length;
}

function bySize(a: FailureGroup, b: FailureGroup): number {
  return sizeOf(b) - sizeOf(a);
}

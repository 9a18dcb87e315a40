// Tracks the files that calls change.
import type { JsonValue } from '@aepkit/envelope';

import { type Step, stringAt } from './activity.js';
import { type CountedDiff, findFileDiffs, readSharedDiffs } from './file-diffs.js';
import { groupByFile } from './file-histories.js';
import { invalidateCounts } from './net-changes.js';
import { type DiffForm, sumLines } from './patches.js';
import { resolvePath } from './paths.js';
import type { Call, Edit } from './rows.js';

// These keep an activity's size bounded.
const MAX_OPEN_EDITS = 1000;
/** Calls that can still get `tool.diffs`. An older one keeps the diffs of its input. */
const MAX_AWAITED_DIFFS = 50;

/** A transcript may still improve on diffs of these forms: see {@link correctEdits}. */
const PROVISIONAL_FORMS = new Set<DiffForm>(['patch', 'write', 'unlisted']);

/** Adds a row for each file that a new call edits, and sets the call's line counts. */
export function addEdits(step: Step, call: Call, diffs: readonly CountedDiff[]): void {
  if (diffs.length === 0) return;
  const edits = diffs.map((diff, part) => addEdit(step, call, diff, part));
  setLineCounts(call, edits);
}

/** Refines a finished call's edits with whatever its result adds, and returns their rows. */
export function endEdits(step: Step, call: Call, result: JsonValue | undefined): readonly Edit[] {
  const { activity } = step;
  const edits = activity.openEdits.filter((open) => open.call === call.number);
  const isCorrected = edits.some(({ diffEvent }) => diffEvent !== null);
  const diffs = isCorrected ? [] : readResultDiffs(call, edits, result);
  for (const [part, diff] of diffs.entries()) {
    const edit = edits[part];
    if (edit === undefined) edits.push(addEdit(step, call, diff, part));
    else Object.assign(edit, toEditFields(step, diff));
  }
  if (edits.length === 0) return edits;

  for (const edit of edits) {
    edit.time = step.time;
    step.changed({ kind: 'edit', row: edit });
  }
  setLineCounts(call, edits);
  const { callId, number, turn, outcome } = call;
  const isFinal = isCorrected || (diffs.length > 0 && !diffs.some(isProvisional));
  if (callId !== null && outcome === 'completed' && !isFinal) {
    activity.awaitedDiffs.push({ callId, number, turn });
    if (activity.awaitedDiffs.length > MAX_AWAITED_DIFFS) activity.awaitedDiffs.shift();
  }
  forgetClosedEdits(step);
  return edits;
}

/** The input is gone by now, so a result that says nothing leaves the rows as they are. */
function readResultDiffs(
  { tool }: Call,
  edits: readonly Edit[],
  result: JsonValue | undefined,
): readonly CountedDiff[] {
  const [singleEdit] = edits.length === 1 ? edits : [];
  const diffs = findFileDiffs(tool, singleEdit && { path: singleEdit.path }, result);
  const [diff] = diffs;
  if (singleEdit === undefined || diff?.form !== 'unlisted' || readSharedDiffs(result).length > 0) {
    return diffs;
  }
  const { change, linesAdded, linesRemoved } = singleEdit;
  return [
    { ...diff, change: diff.change === 'added' ? 'added' : change, linesAdded, linesRemoved },
  ];
}

/** A call's counts also mark it as one that has edits, so they're never null. */
function setLineCounts(call: Call, edits: readonly Edit[]): void {
  const { linesAdded, linesRemoved } = sumLines(groupByFile(edits).flatMap((file) => file.edits));
  call.linesAdded = linesAdded ?? 0;
  call.linesRemoved = linesRemoved ?? 0;
}

function isProvisional({ form }: CountedDiff): boolean {
  return PROVISIONAL_FORMS.has(form);
}

/**
 * Handles `x.*.tool.diffs`, a transcript's report of diffs that hooks left out. It can arrive
 * before or after its call ends.
 */
export function correctEdits(step: Step): void {
  const { activity, data, event } = step;
  const id = stringAt(data, 'tool', 'call_id');
  const call = [...activity.openCalls, ...activity.awaitedDiffs].findLast(
    ({ callId }) => id !== null && callId === id,
  );
  const edits = activity.openEdits.filter((edit) => edit.call === call?.number);
  const diffs = readSharedDiffs(data);
  if (call === undefined || diffs.length !== edits.length) return;

  for (const [part, diff] of diffs.entries()) {
    const edit = edits[part];
    if (edit === undefined) continue;
    Object.assign(edit, toEditFields(step, diff), { diffEvent: event.id });
    step.changed({ kind: 'edit', row: edit });
  }
  invalidateCounts(activity, call.turn);
  if (!activity.awaitedDiffs.includes(call)) return;
  activity.awaitedDiffs = activity.awaitedDiffs.filter((awaited) => awaited !== call);
  forgetClosedEdits(step);
}

function addEdit(step: Step, call: Call, diff: CountedDiff, part: number): Edit {
  const { activity, event } = step;
  activity.edits += 1;
  const edit: Edit = {
    number: activity.edits,
    call: call.number,
    part,
    time: step.time,
    event: call.startEvent ?? event.id,
    diffEvent: null,
    ...toEditFields(step, diff),
  };
  step.changed({ kind: 'edit', row: edit });
  activity.openEdits.push(edit);
  if (activity.openEdits.length > MAX_OPEN_EDITS) activity.openEdits.shift();
  return edit;
}

function toEditFields({ activity }: Step, diff: CountedDiff) {
  const { path, from, change, linesAdded, linesRemoved } = diff;
  const resolve = (rawPath: string): string =>
    stringAt(resolvePath(rawPath, activity.folder)) ?? '';
  const movedFrom = from === undefined ? null : resolve(from);
  return { path: resolve(path), movedFrom, change, linesAdded, linesRemoved };
}

function forgetClosedEdits({ activity }: Step): void {
  const pendingCalls = new Set(
    [...activity.openCalls, ...activity.awaitedDiffs].map(({ number }) => number),
  );
  activity.openEdits = activity.openEdits.filter(({ call }) => pendingCalls.has(call));
}

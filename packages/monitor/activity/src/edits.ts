// Keeps track of the files that calls change. A `Step` has the Event that is being added, and the
// `activity` that it changes: the state of its session.
import type { JsonValue } from '@aepkit/envelope';

import { type Step, stringAt } from './activity.js';
import { countLines, findEditOutcomes, findFileDiffs } from './file-diffs.js';
import type { FileDiff } from './patches.js';
import { resolvePath } from './paths.js';
import type { Call, Edit } from './rows.js';
import { findToolAction } from './tools.js';

/** Keeps an activity from growing with the number of files in its open calls. */
const MAX_OPEN_EDITS = 1000;

/** Adds a row for each file of a new call, and gives the call their sums. */
export function addEdits(step: Step, call: Call, diffs: readonly FileDiff[]): void {
  const { activity, event } = step;
  if (diffs.length === 0) return;
  const isOpen = (edit: Edit): boolean =>
    activity.openCalls.some(({ number }) => number === edit.call);
  const openEdits = activity.openEdits.filter(isOpen);
  for (const [part, { path, change, hunks }] of diffs.entries()) {
    activity.edits += 1;
    const edit: Edit = {
      number: activity.edits,
      call: call.number,
      part,
      time: step.time,
      event: call.startEvent ?? event.id,
      path: stringAt(resolvePath(path, activity.folder)) ?? '',
      change,
      ...countLines(hunks),
    };
    step.changed({ kind: 'edit', row: edit });
    call.linesAdded = (call.linesAdded ?? 0) + edit.linesAdded;
    call.linesRemoved = (call.linesRemoved ?? 0) + edit.linesRemoved;
    openEdits.push(edit);
  }
  activity.openEdits = openEdits.slice(-MAX_OPEN_EDITS);
}

/** Returns the edits of a call that has ended, corrected by what its result says. */
export function endEdits(step: Step, call: Call, result: JsonValue | undefined): readonly Edit[] {
  const { activity } = step;
  // Only the result of a command says what it has changed.
  if (call.linesAdded === null && findToolAction(call.tool) === 'command') {
    addEdits(step, call, findFileDiffs(call.tool, undefined, result));
  }
  const edits = activity.openEdits.filter((open) => open.call === call.number);
  if (edits.length === 0) return edits;
  activity.openEdits = activity.openEdits.filter((open) => open.call !== call.number);

  const outcomes = findEditOutcomes(result, edits.length);
  for (const edit of edits) {
    const outcome = outcomes[edit.part];
    if (outcome === undefined) continue;
    const { linesAdded, linesRemoved } = edit;
    Object.assign(edit, outcome);
    call.linesAdded = (call.linesAdded ?? 0) + edit.linesAdded - linesAdded;
    call.linesRemoved = (call.linesRemoved ?? 0) + edit.linesRemoved - linesRemoved;
    step.changed({ kind: 'edit', row: edit });
  }
  return edits;
}

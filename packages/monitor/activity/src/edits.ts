// Keeps track of the files that calls change. A `Step` has the Event that is being added, and the
// `activity` that it changes: the state of its session.
import type { JsonValue } from '@aepkit/envelope';

import { type Step, stringAt } from './activity.js';
import { countLines, findDiffDetails } from './file-diffs.js';
import type { FileDiff } from './patches.js';
import { resolvePath } from './paths.js';
import type { Call, Edit } from './rows.js';

/** Adds a row for each file of a new call, and gives the call their sums. */
export function addEdits(step: Step, call: Call, diffs: readonly FileDiff[]): void {
  const { activity, event } = step;
  for (const [part, { path, change, hunks }] of diffs.entries()) {
    activity.edits += 1;
    const edit: Edit = {
      number: activity.edits,
      call: call.number,
      part,
      time: step.time,
      event: event.id,
      path: stringAt(resolvePath(path, activity.folder)) ?? '',
      change,
      ...countLines(hunks),
    };
    step.changed({ kind: 'edit', row: edit });
    call.linesAdded = (call.linesAdded ?? 0) + edit.linesAdded;
    call.linesRemoved = (call.linesRemoved ?? 0) + edit.linesRemoved;
    if (diffs.length === 1) rememberEdit(step, edit);
  }
}

/** Corrects the edit of a call that has ended, as far as its result says more than its input. */
export function endEdit(step: Step, call: Call, result: JsonValue | undefined): void {
  const { activity } = step;
  const edit = activity.openEdits.find((open) => open.call === call.number);
  if (edit === undefined) return;
  activity.openEdits = activity.openEdits.filter((open) => open !== edit);

  const { change = edit.change, hunks } = findDiffDetails(result);
  const lines = hunks === undefined ? {} : countLines(hunks);
  Object.assign(call, lines);
  Object.assign(edit, lines, { change });
  step.changed({ kind: 'edit', row: edit });
}

/** Only the edits of open calls stay, so their limit applies here, too. */
function rememberEdit({ activity }: Step, edit: Edit): void {
  const isOpen = ({ call }: Edit): boolean =>
    activity.openCalls.some(({ number }) => number === call);
  activity.openEdits = [...activity.openEdits.filter(isOpen), edit];
}

// The looks of files, edits and commits. An exported file has them too, so this file reads neither
// the address nor live data.
import type { ChangedFile, ChangedFiles, Edit } from '@aepkit/api';
import { hunksToLines } from '@aepkit/preview/lines';
import { useMemo } from 'preact/hooks';

import { splitPath } from '../conversation/parts.js';
import { Diff, DiffCounts } from '../diff.js';
import { Icon } from '../drawing.js';
import { formatClock, visible } from '../format.js';
import { Address } from '../marked-text.js';
import { toPlainLine } from '../text.js';

const CHANGE_WORDS: Readonly<Record<ChangedFile['change'], string>> = {
  added: 'new',
  modified: '',
  deleted: 'deleted',
};
const WITHOUT_DIFF = {
  binary: 'This is a binary file.',
  'not-reported': 'The agent did not report the lines.',
  'secret-file': "This kind of file holds secrets, so its lines aren't stored.",
};
const SHORT_HASH = 7;

/** Says what the list of files leaves out. */
export const EDITS_NOTE =
  'These are the edits that the agent reported. What its commands changed is not here.';

/** A file in a list: its name and counts, and below them its folder. */
export function FileChoice({ file }: { file: ChangedFile }) {
  const { folder, base } = splitPath(file.name ?? '');
  const notes = [folder.slice(0, -1), CHANGE_WORDS[file.change]].filter(Boolean);
  return (
    <>
      <span class="line">
        <span class="grow cut">{visible(base)}</span>
        <DiffCounts {...file} />
      </span>
      <small class="cut">{visible(notes.join(', '))}</small>
    </>
  );
}

/** The path of a file and its counts, for a parent with the class `line`. */
export function FileTitle({ file }: { file: ChangedFile }) {
  const { folder, base } = splitPath(file.name ?? '');
  return (
    <>
      <h2 class="mono quiet">
        {visible(folder)}
        <b>{visible(base)}</b>
      </h2>
      <DiffCounts {...file} />
      <small>{CHANGE_WORDS[file.change]}</small>
    </>
  );
}

/** When an edit was made, and for which prompt. For a parent with the classes `edit-head line`. */
export function EditOrigin({ edit: { time, prompt, turn } }: { edit: Edit }) {
  return (
    <>
      <time>{formatClock(time)}</time>
      <Icon shape="prompt" />
      <span class="cut">{toPlainLine(prompt ?? `Turn ${turn ?? 1}`)}</span>
    </>
  );
}

/** Returns the number of lines of an edit that its hunks do not have. */
export function countMissingLines({ hunks, lines }: Edit): number {
  return lines - hunks.reduce((sum, hunk) => sum + hunk.lines.length, 0);
}

/** The lines of an edit, or why it has none. */
export function EditDiff({ edit, showsOld }: { edit: Edit; showsOld: boolean }) {
  const { hunks, noDiff, change } = edit;
  const lines = useMemo(
    () => hunksToLines(hunks.map((hunk) => ({ ...hunk, lines: hunk.lines.map((l) => l ?? '') }))),
    [hunks],
  );
  if (lines.length > 0) return <Diff lines={lines} showsOld={showsOld} />;
  if (change === 'deleted') return <p class="nothing">The file was deleted.</p>;
  return <p class="nothing">{noDiff === null ? 'No line changed.' : WITHOUT_DIFF[noDiff]}</p>;
}

/** The commits and pull requests of the agent. A link opens only if it is http or https. */
export function Commits({ commits, pullRequests }: Pick<ChangedFiles, 'commits' | 'pullRequests'>) {
  if (commits.length + pullRequests.length === 0) return null;
  return (
    <section class="commits list">
      <h2>{pullRequests.length === 0 ? 'Commits' : 'Commits and pull requests'}</h2>
      {commits.map(({ hash, branch, title, time }, index) => (
        <div key={index}>
          <p>{toPlainLine(title ?? '')}</p>
          <p class="note cut">
            {formatClock(time)} <code>{visible(hash?.slice(0, SHORT_HASH) ?? '')}</code>
            {branch !== null && ` on ${visible(branch)}`}
          </p>
        </div>
      ))}
      {pullRequests.map(({ url, title }, index) => (
        <div key={index}>
          <p>{toPlainLine(title ?? 'Pull request')}</p>
          <p class="note">{url !== null && <Address href={url} />}</p>
        </div>
      ))}
    </section>
  );
}

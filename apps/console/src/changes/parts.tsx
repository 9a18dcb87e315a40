// The looks of files, edits and commits. An exported file has them too, so this file reads neither
// the address nor live data.
import type { ChangedFile, ChangedFiles, Diff as FileDiff, Edit } from '@aepkit/api';
import { describeDiff } from '@aepkit/api/client';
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
  renamed: 'renamed',
};
const SHORT_HASH = 7;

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

/** The lines of a diff, or why it has none. */
export function EditDiff({ edit, showsOld }: { edit: FileDiff; showsOld: boolean }) {
  const { hunks } = edit;
  const lines = useMemo(
    () => hunksToLines(hunks.map((hunk) => ({ ...hunk, lines: hunk.lines.map((l) => l ?? '') }))),
    [hunks],
  );
  const note = describeDiff(edit);
  if (lines.length === 0) return <p class="nothing">{note ?? 'No line changed.'}</p>;
  return (
    <>
      <Diff lines={lines} showsOld={showsOld} />
      {note !== undefined && <p class="nothing">{note}</p>}
    </>
  );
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

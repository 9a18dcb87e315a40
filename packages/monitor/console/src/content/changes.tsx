// Components for changed files. HTML exports use them, so they can't read the URL or live data.
import './changes.css';

import type { ChangedFile, ChangedFiles, Diff as StoredDiff } from '@aepkit/model/api';
import { describeDiff, describeSequence } from '@aepkit/model/api/client';
import { hunksToLines, type Line } from '@aepkit/model/preview/lines';
import type { ComponentChildren } from 'preact';
import { useMemo } from 'preact/hooks';

import { formatClock, shortHash, visible } from '../lib/format.js';
import { Diff, FilePath } from '../ui/diff.js';
import { ExternalLink } from '../ui/marked-text.js';
import { toPlainLine } from '../ui/text.js';
import { LineCounts } from '../ui/work.js';

const TAGS = { added: 'New', deleted: 'Deleted', renamed: 'Renamed', modified: undefined };

export function FileTitle({ file }: { file: ChangedFile }) {
  const { name, oldName, change, byCommand } = file;
  return (
    <>
      <h2>
        <FilePath path={name ?? ''} />
      </h2>
      <LineCounts {...file} />
      {TAGS[change] && <span class="tag">{TAGS[change]}</span>}
      {oldName !== null && <span class="small dim">from {visible(oldName)}</span>}
      <span class="end small dim">{byCommand && 'Changed by a shell command'}</span>
    </>
  );
}

interface FileDiffsProps {
  readonly file: ChangedFile;
  /** Overrides how each diff's lines are rendered. */
  readonly renderDiff?: (index: number) => ComponentChildren;
}

/** The net diff of a file, or its edits in order if they can't be combined. */
export function FileDiffs({ file, renderDiff }: FileDiffsProps) {
  const { name, diffs } = file;
  const sequence = describeSequence(file);
  return (
    <>
      {sequence && <p>{sequence}</p>}
      {diffs.map((diff, index) => (
        <>
          {diffs.length > 1 && (
            <h3 class="caption edit-number">
              Edit {index + 1} of {diffs.length}
            </h3>
          )}
          <FileDiff diff={diff} path={name ?? ''}>
            {renderDiff?.(index)}
          </FileDiff>
        </>
      ))}
    </>
  );
}

interface FileDiffProps {
  readonly diff: StoredDiff;
  readonly path: string;
  /** Replaces the plain lines. */
  readonly children?: ComponentChildren;
}

export function FileDiff({ diff, path, children }: FileDiffProps) {
  const isPlain = children === undefined;
  const lines = useMemo(() => (isPlain ? toLines(diff) : []), [diff, isPlain]);
  const note = describeDiff(diff);
  return (
    <>
      {note && <p>{note}</p>}
      {children ?? <Diff lines={lines} path={path} />}
    </>
  );
}

export function toLines({ hunks }: StoredDiff): Line[] {
  return hunksToLines(
    hunks.map((hunk) => ({ ...hunk, lines: hunk.lines.map((line) => line ?? '') })),
  );
}

export function Commits({ commits, pullRequests }: Pick<ChangedFiles, 'commits' | 'pullRequests'>) {
  if (commits.length + pullRequests.length === 0) return null;
  return (
    <section class="commits">
      <h2 class="caption">{pullRequests.length === 0 ? 'Commits' : 'Commits and pull requests'}</h2>
      {commits.map(({ hash, title, time }, index) => (
        <div key={index}>
          <p>{toPlainLine(title ?? '')}</p>
          <p class="small dim">
            {hash !== null && (
              <>
                <code>{shortHash(hash)}</code> ·{' '}
              </>
            )}
            {formatClock(time)}
          </p>
        </div>
      ))}
      {pullRequests.map(({ url, title }, index) => (
        <div key={index}>
          <p>{toPlainLine(title ?? 'Pull request')}</p>
          <p class="small dim">{url !== null && <ExternalLink href={url} />}</p>
        </div>
      ))}
    </section>
  );
}

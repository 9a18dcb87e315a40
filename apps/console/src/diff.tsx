import type { Line } from '@aepkit/preview/lines';

import { MarkedText } from './marked-text.js';

const SIGNS: Readonly<Record<Line['type'], string>> = {
  added: '+',
  removed: '−',
  same: '',
  hunk: '',
};

/**
 * Lines of a file, with their numbers and signs. Copying leaves out both. With `showsOld`, a wide
 * window also has the numbers of the old file.
 */
export function Diff({ lines, showsOld = false }: { lines: readonly Line[]; showsOld?: boolean }) {
  const highest = lines.reduce(
    (most, line) => Math.max(most, line.number ?? 0, line.oldNumber ?? 0),
    0,
  );
  const width = highest === 0 ? '0px' : `${Math.max(2, String(highest).length) + 1.5}ch`;
  return (
    <div class={showsOld ? 'diff mono with-old' : 'diff mono'} style={{ '--numbers': width }}>
      {lines.map(({ type, text, number, oldNumber, change, isRedacted }, index) => (
        <div key={index} class={type}>
          {showsOld && (
            <i class="desktop" aria-hidden="true">
              {oldNumber}
            </i>
          )}
          <i aria-hidden="true">{number}</i>
          {SIGNS[type] === '' ? (
            <i />
          ) : (
            <i role="img" aria-label={type}>
              {SIGNS[type]}
            </i>
          )}
          <code>
            <MarkedText text={text} change={change} />
            {isRedacted && (
              <span class="hidden-part" title="This isn't the real line: part of it wasn't stored">
                redacted line
              </span>
            )}
          </code>
        </div>
      ))}
    </div>
  );
}

/** The numbers of added and removed lines: `+2 −1`. */
export function DiffCounts({
  linesAdded,
  linesRemoved,
}: {
  linesAdded: number;
  linesRemoved: number;
}) {
  return (
    <small class="counts">
      {linesAdded > 0 && <span>{`${SIGNS.added}${linesAdded}`}</span>}
      {linesRemoved > 0 && <span>{`${SIGNS.removed}${linesRemoved}`}</span>}
    </small>
  );
}

import type { Line } from '@aepkit/preview/lines';

import { MarkedText } from './marked-text.js';

const SIGNS: Readonly<Record<Line['type'], string>> = {
  added: '+',
  removed: '−',
  same: '',
  hunk: '',
};

/** Lines of a file, with their numbers and signs. Copying leaves out both. */
export function Diff({ lines }: { lines: readonly Line[] }) {
  const highest = lines.findLast(({ number }) => number !== undefined)?.number;
  const width = highest === undefined ? '0px' : `${Math.max(2, String(highest).length) + 1.5}ch`;
  return (
    <div class="diff mono" style={{ '--numbers': width }}>
      {lines.map(({ type, text, number, change }, index) => (
        <div key={index} class={type}>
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
          </code>
        </div>
      ))}
    </div>
  );
}

/** The numbers of added and removed lines: `+2 −1`. */
export function DiffCounts({ lines }: { lines: readonly Line[] }) {
  const counts = (['added', 'removed'] as const).map((type) => ({
    type,
    count: lines.filter((line) => line.type === type).length,
  }));
  return (
    <small class="counts">
      {counts.map(
        ({ type, count }) => count > 0 && <span key={type}>{`${SIGNS[type]}${count}`}</span>,
      )}
    </small>
  );
}

import type { Edit } from '@aepkit/api';
import { countMissingLines } from '@aepkit/api/client';
import { formatCount } from '@aepkit/utils';
import { useState } from 'preact/hooks';

import { LoadError, useLoad } from '../load.js';
import { EditDiff } from './parts.js';

/** The route of edits. */
export const EDITS = 'GET /api/sessions/{sessionId}/edits';
/** Number of lines that a click adds. */
const NEXT_LINES = 2000;
/** The route has no longer diffs. */
const MAX_LINES = 100_000;

interface PagedEditProps {
  readonly sessionId: number;
  readonly edit: Edit;
  readonly showsOld: boolean;
}

/** The diff of an edit, with a button for the lines that are not loaded. */
export function PagedEdit({ sessionId, edit, showsOld }: PagedEditProps) {
  const [lines, setLines] = useState<number>();
  const longer = useLoad(
    EDITS,
    lines === undefined ? undefined : { sessionId, number: edit.number, lines },
  );
  const shown = longer.data?.edits[0] ?? edit;
  const missing = countMissingLines(shown);
  return (
    <>
      <EditDiff edit={shown} showsOld={showsOld} />
      {missing > 0 && (
        <button
          class="more"
          onClick={() => setLines(Math.min(MAX_LINES, (lines ?? 0) + NEXT_LINES))}
        >
          {formatCount(missing, 'more line')}
        </button>
      )}
      <LoadError {...longer} />
    </>
  );
}

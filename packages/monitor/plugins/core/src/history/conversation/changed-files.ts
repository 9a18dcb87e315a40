import { shortenPaths } from '@aepkit/activity';
import type { ChangedFile } from '@aepkit/api';
import type { StoredRow } from '@aepkit/history';

type EditRow = StoredRow<'edits'>;

/** Returns the files of some edits with their sums, in the order of their first edits. */
export function sumByFile(edits: readonly EditRow[], folder: string | null): ChangedFile[] {
  const byPath = Map.groupBy(edits, ({ path }) => path);
  return Array.from(byPath, ([path, ofFile]) => ({
    path,
    name: shortenPaths(path, folder),
    change: combineChanges(ofFile),
    ...sumLines(ofFile),
    edits: ofFile.length,
  }));
}

/** Returns the numbers of lines that some edits have added and removed. */
export function sumLines(
  edits: readonly EditRow[],
): Pick<ChangedFile, 'linesAdded' | 'linesRemoved'> {
  return {
    linesAdded: edits.reduce((sum, { linesAdded }) => sum + linesAdded, 0),
    linesRemoved: edits.reduce((sum, { linesRemoved }) => sum + linesRemoved, 0),
  };
}

function combineChanges(edits: readonly EditRow[]): ChangedFile['change'] {
  if (edits.at(-1)?.change === 'deleted') return 'deleted';
  return edits[0]?.change === 'added' ? 'added' : 'modified';
}

// Decides which edits the Changes tab shows. Once the user starts reading, new edits are held back,
// so lines don't move under a comment and unseen edits are never marked as reviewed.
import type { ChangedFile, ChangedFiles, Session } from '@aepkit/model/api';
import { ignoreNotFound } from '@aepkit/model/api/client';
import { useState } from 'preact/hooks';

import { type Loaded, useResource } from '../../../data/load.js';
import { api } from '../../../data/source.js';
import { readNumber, readQuery } from '../../../lib/route.js';
import { MAX_CHANGED_FILES } from '../shared/tab.js';
import type { Scope } from './file.js';
import { useReviewMark } from './use-review-mark.js';

export interface ChangesView {
  readonly scope: Scope;
  readonly changes: ChangedFiles;
  /** The files that haven't changed since the last review, if the view leaves them out. */
  readonly reviewedFiles: readonly ChangedFile[];
  readonly reviewedAt: number | undefined;
  /** Whether the agent has made edits that aren't shown yet. */
  readonly isBehind: boolean;
  readonly canMark: boolean;
  readonly hold: () => void;
  readonly release: () => void;
  readonly markReviewed: () => Promise<void>;
}

/** @param latest all of the session's changes, which are reloaded as the agent works */
export function useChanges(session: Session, latest: Loaded<ChangedFiles>): Loaded<ChangesView> {
  const { review, mark } = useReviewMark(session);
  const requestedScope = readScope(session.sessionId, review?.lastEdit);
  const { heldAt, holdAt, key } = useHeldEdit(requestedScope);
  const shown = useResource(latest.data && key, () => loadChanges(requestedScope, heldAt), {
    revision: latest.data,
  });
  if (latest.data === undefined) return { ...latest, data: undefined };
  if (shown.data === undefined) return { ...shown, data: undefined };

  const { scope, changes } = shown.data;
  // A turn is never marked as reviewed, so its changes stay live.
  const lastEdit = scope.turn === undefined && changes.total > 0 ? changes.lastEdit : null;
  const canMark = lastEdit !== null && lastEdit !== review?.lastEdit;
  const view: ChangesView = {
    ...shown.data,
    reviewedAt: review?.time,
    isBehind: heldAt !== undefined && heldAt !== latest.data.lastEdit,
    canMark,
    hold() {
      if (heldAt === undefined && lastEdit !== null && !shown.isStale) holdAt(lastEdit);
    },
    release: () => holdAt(undefined),
    markReviewed: () => (canMark ? mark(lastEdit) : Promise.resolve()),
  };
  return { ...shown, data: view };
}

/** Remembers the last edit to show, which only applies to the scope in which it was chosen. */
function useHeldEdit(scope: Scope) {
  const scopeKey = JSON.stringify(scope);
  const [held, setHeld] = useState<{ scopeKey: string; edit: string | undefined }>();
  const heldAt = held?.scopeKey === scopeKey ? held.edit : undefined;
  const holdAt = (edit: string | undefined): void => setHeld({ scopeKey, edit });
  return { heldAt, holdAt, key: `${scopeKey} ${heldAt}` };
}

function readScope(sessionId: number, reviewedEdit: string | undefined): Scope {
  const turn = readNumber('turn');
  const isSince = turn === undefined && readQuery('all') === undefined;
  return { sessionId, turn, after: isSince ? reviewedEdit : undefined };
}

async function loadChanges(
  scope: Scope,
  until: string | undefined,
): Promise<Pick<ChangesView, 'scope' | 'changes' | 'reviewedFiles'>> {
  const read = (input: Scope & { until?: string | undefined }) =>
    api.call('GET /api/sessions/{sessionId}/files', { ...input, count: MAX_CHANGED_FILES });
  const fullScope = { ...scope, after: undefined };
  const changes = await read({ ...scope, until }).catch(ignoreNotFound);
  // A session that was imported again may no longer have these edits.
  if (changes === undefined) {
    return { scope: fullScope, changes: await read(fullScope), reviewedFiles: [] };
  }
  if (scope.after === undefined) return { scope, changes, reviewedFiles: [] };

  const { files } = await read({ ...fullScope, until: scope.after });
  const changedPaths = new Set(changes.files.map(({ path }) => path));
  return { scope, changes, reviewedFiles: files.filter(({ path }) => !changedPaths.has(path)) };
}

// Decides which edits the Changes tab shows. Once the user starts reading, new edits are held back,
// so lines don't move under a comment and unseen edits are never marked as reviewed.
import type { ChangedFile, ChangedFiles, Session } from '@aepkit/model/api';
import { ignoreNotFound } from '@aepkit/model/api/client';
import { useState } from 'preact/hooks';

import { type Loaded, useResource } from '../../../data/load.js';
import { api } from '../../../data/source.js';
import { readNumber, readQuery, setQuery } from '../../../lib/route.js';
import { announce } from '../../../ui/announce.js';
import { MAX_CHANGED_FILES } from '../shared/tab.js';
import type { Scope } from './file.js';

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

/** @param allChanges the session's latest changes */
export function useChanges(
  session: Session,
  allChanges: Loaded<ChangedFiles>,
): Loaded<ChangesView> {
  const { review, mark } = useReviewMark(session);
  const requestedScope = readScope(session.sessionId, review?.lastEdit);
  const key = JSON.stringify(requestedScope);
  const [snapshot, setSnapshot] = useState<{ key: string; until: string }>();
  const until = snapshot?.key === key ? snapshot.until : undefined;
  const loaded = useResource(
    allChanges.data && `${key} ${until}`,
    () => loadChanges(requestedScope, until),
    {
      revision: allChanges.data,
    },
  );
  if (loaded.data === undefined || allChanges.data === undefined) {
    return { ...(allChanges.data ? loaded : allChanges), data: undefined };
  }

  const { scope, changes } = loaded.data;
  // A turn is never marked as reviewed, so its changes stay live.
  const lastEdit = scope.turn === undefined && changes.total > 0 ? changes.lastEdit : null;
  const canMark = lastEdit !== null && lastEdit !== review?.lastEdit;
  const view: ChangesView = {
    ...loaded.data,
    reviewedAt: review?.time,
    isBehind: until !== undefined && until !== allChanges.data.lastEdit,
    canMark,
    hold() {
      if (until === undefined && lastEdit !== null && !loaded.isStale) {
        setSnapshot({ key, until: lastEdit });
      }
    },
    release: () => setSnapshot(undefined),
    markReviewed: () => (canMark ? mark(lastEdit) : Promise.resolve()),
  };
  return { ...loaded, data: view };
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

/** Keeps a local copy of the review mark, since old sessions don't get live updates. */
function useReviewMark({ sessionId, review }: Session) {
  const [localMark, setLocalMark] = useState<{
    review: Session['review'];
    replaces: number | undefined;
  }>();
  const mark = async (lastEdit: string): Promise<void> => {
    const body = { reviewed: lastEdit };
    await api.call('PUT /api/sessions/{sessionId}/marks', { sessionId, body });
    setLocalMark({ review: { lastEdit, time: Date.now() }, replaces: review?.time });
    setQuery({ all: null, file: null });
    announce('Marked as reviewed');
  };
  const isLocalNewer = localMark !== undefined && localMark.replaces === review?.time;
  return { review: isLocalNewer ? localMark.review : review, mark };
}

// Decides which edits the Changes tab shows. Once the user starts reading, new edits are held back,
// so lines don't move under a comment and unseen edits are never marked as reviewed.
import type { ChangedFile, ChangedFiles, Session } from '@aepkit/api';
import { ignoreNotFound } from '@aepkit/api/client';
import { useState } from 'preact/hooks';

import { type Loaded, useResource } from '../../../data/load.js';
import { api } from '../../../data/source.js';
import { readNumber, readQuery, setQuery } from '../../../lib/route.js';
import { announce } from '../../../ui/announce.js';
import { MAX_CHANGED_FILES } from '../shared/tab.js';
import type { Scope } from './file.js';

export interface View {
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

/** @param all the session's latest changes */
export function useChanges(session: Session, all: Loaded<ChangedFiles>): Loaded<View> {
  const { review, mark } = useReviewMark(session);
  const wanted = readScope(session.sessionId, review?.lastEdit);
  const key = JSON.stringify(wanted);
  const [held, setHeld] = useState<{ key: string; until: string }>();
  const until = held?.key === key ? held.until : undefined;
  const loaded = useResource(all.data && `${key} ${until}`, () => loadChanges(wanted, until), {
    revision: all.data,
  });
  if (loaded.data === undefined || all.data === undefined) {
    return { ...(all.data ? loaded : all), data: undefined };
  }

  const { scope, changes } = loaded.data;
  // A turn is never marked as reviewed, so its changes stay live.
  const lastEdit = scope.turn === undefined && changes.total > 0 ? changes.lastEdit : null;
  const canMark = lastEdit !== null && lastEdit !== review?.lastEdit;
  const view: View = {
    ...loaded.data,
    reviewedAt: review?.time,
    isBehind: until !== undefined && until !== all.data.lastEdit,
    canMark,
    hold() {
      if (until === undefined && lastEdit !== null && !loaded.isStale) {
        setHeld({ key, until: lastEdit });
      }
    },
    release: () => setHeld(undefined),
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
): Promise<Pick<View, 'scope' | 'changes' | 'reviewedFiles'>> {
  const read = (input: Scope & { until?: string | undefined }) =>
    api.call('GET /api/sessions/{sessionId}/files', { ...input, count: MAX_CHANGED_FILES });
  const whole = { ...scope, after: undefined };
  const changes = await read({ ...scope, until }).catch(ignoreNotFound);
  // A session that was imported again may no longer have these edits.
  if (changes === undefined) return { scope: whole, changes: await read(whole), reviewedFiles: [] };
  if (scope.after === undefined) return { scope, changes, reviewedFiles: [] };

  const { files } = await read({ ...whole, until: scope.after });
  const shown = new Set(changes.files.map(({ path }) => path));
  return { scope, changes, reviewedFiles: files.filter(({ path }) => !shown.has(path)) };
}

/** Keeps a local copy of the review mark, since old sessions don't get live updates. */
function useReviewMark({ sessionId, review }: Session) {
  const [own, setOwn] = useState<{ review: Session['review']; replaces: number | undefined }>();
  const mark = async (lastEdit: string): Promise<void> => {
    const body = { reviewed: lastEdit };
    await api.call('PUT /api/sessions/{sessionId}/marks', { sessionId, body });
    setOwn({ review: { lastEdit, time: Date.now() }, replaces: review?.time });
    setQuery({ all: null, file: null });
    announce('Marked as reviewed');
  };
  return { review: own && own.replaces === review?.time ? own.review : review, mark };
}

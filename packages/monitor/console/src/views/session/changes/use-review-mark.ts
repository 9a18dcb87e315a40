import type { Session } from '@aepkit/model/api';
import { useState } from 'preact/hooks';

import { api } from '../../../data/source.js';
import { setQuery } from '../../../lib/route.js';
import { announce } from '../../../ui/announce.js';

/** Keeps a local copy of the review mark, since old sessions don't get live updates. */
export function useReviewMark({ sessionId, review }: Session) {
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

// A draft that's sent from this tab goes through these states:
//
//     pending → arrived, once the agent starts a turn with it
//     pending → returned, if it can't be delivered. Its text goes back into the draft
//     pending → withdrawn, if the user takes it out of the queue
//
// A reply from anywhere else is `foreign`, and only enters the draft if the user asks for it.
import type { Reply, ReplyState, Session } from '@aepkit/model/api';
import { useEffect, useRef } from 'preact/hooks';

import { now } from '../data/live.js';
import { useLoad } from '../data/load.js';
import { api, isPaired } from '../data/source.js';
import { useLatest } from '../lib/hooks.js';
import {
  getDraft,
  isTracked,
  markHandled,
  prependToDraft,
  setDraft,
  trackReply,
} from './drafts.js';

type Delivery = 'pending' | 'arrived' | 'returned' | 'withdrawn' | 'foreign';
type Polling = 'fast' | 'slow' | 'off';

/** Whether a withdrawn reply's text goes back into the draft. */
export type WithdrawMode = 'restore' | 'discard';

const DELIVERY_BY_STATE: Readonly<Record<Reply['state'], Delivery>> = {
  queued: 'pending',
  sending: 'pending',
  unconfirmed: 'pending',
  arrived: 'arrived',
  'not-sent': 'returned',
  'taken-back': 'withdrawn',
};
const POLL_INTERVAL_MS = { fast: 1000, slow: 5000 };
const TRANSIENT_OBSTACLES = ['sending', 'draft', 'no-input', 'suspended'];

/** Manages a session's draft and latest reply. `send` and `withdraw` reject on API errors. */
export function useReply(session: Session, onArrival?: () => void) {
  const { sessionId } = session;
  const { data, error, reload } = useReplyState(session);
  const latest = data?.latest ?? undefined;
  const delivery = useDelivery(sessionId, latest, onArrival);
  const draft = getDraft(sessionId);

  const send = async (): Promise<void> => {
    if (draft === undefined || !data?.channel) return;
    const body = { ...draft, turn: data.turn, after: latest?.id ?? null };
    trackReply(draft.id);
    try {
      await api.call('POST /api/sessions/{sessionId}/replies', { sessionId, body });
      // Keep anything that was typed while the request was in flight.
      const text = getDraft(sessionId)?.text ?? '';
      setDraft(sessionId, text.startsWith(draft.text) ? text.slice(draft.text.length) : text);
    } finally {
      await reload();
    }
  };

  const withdraw = async ({ id }: Reply, mode: WithdrawMode): Promise<void> => {
    try {
      const route = 'DELETE /api/sessions/{sessionId}/replies/{id}';
      const { text } = await api.call(route, { sessionId, id });
      if (mode === 'restore' && delivery !== 'returned') prependToDraft(sessionId, text);
    } finally {
      await reload();
    }
  };

  const write = (text: string): void => setDraft(sessionId, text);
  return { data, error, delivery, text: draft?.text ?? '', write, send, withdraw, reload };
}

/** Polls, because no Event announces obstacles such as text typed into the terminal. */
function useReplyState(session: Session) {
  const { sessionId, state, turns } = session;
  const previous = useRef<ReplyState | undefined>(undefined);
  const polling = choosePolling(session, previous.current);
  const tick = polling === 'off' ? 0 : Math.floor(now.value / POLL_INTERVAL_MS[polling]);
  const input = isPaired() ? { sessionId } : undefined;
  const revision = `${state} ${turns} ${tick}`;
  const loaded = useLoad('GET /api/sessions/{sessionId}/replies', input, { revision });
  previous.current = loaded.data;
  return loaded;
}

function choosePolling(session: Session, replies: ReplyState | undefined): Polling {
  // This includes ended sessions, since their queued reply only fails a moment later.
  if (replies?.latest?.state === 'queued') return 'fast';
  if (TRANSIENT_OBSTACLES.includes(replies?.obstacle?.code ?? '')) return 'fast';
  return session.state === 'ended' ? 'off' : 'slow';
}

/** Returns a reply's state, and handles its arrival or return exactly once. */
function useDelivery(sessionId: number, reply: Reply | undefined, onArrival?: () => void) {
  const delivery = reply && (isTracked(reply.id) ? DELIVERY_BY_STATE[reply.state] : 'foreign');

  const onArrivalRef = useLatest(onArrival);
  useEffect(() => {
    if (reply === undefined) return;
    if (delivery === 'arrived' && markHandled(reply.id)) onArrivalRef.current?.();
    if (delivery === 'returned' && markHandled(reply.id)) prependToDraft(sessionId, reply.text);
  }, [delivery, reply, sessionId, onArrivalRef]);
  return delivery;
}

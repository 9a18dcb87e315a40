// The state of the reply box: what the collector says, and the draft of the person.
import type { Reply, ReplyState, Session } from '@aepkit/api';
import { ignoreErrors } from '@aepkit/utils';
import { signal } from '@preact/signals';
import { useEffect, useMemo, useRef } from 'preact/hooks';

import { now } from '../data/live.js';
import { useLoad } from '../data/load.js';
import { api, isPaired } from '../data/source.js';
import { ROOT } from '../shell/route.js';
import { useLatest } from '../ui/hooks.js';

/** No Event says that a terminal has a draft now, so the box asks this often, in milliseconds. */
const RELOAD_MS = 5000;
/** The same while a reply is in flight, or something keeps the agent from taking one. */
const QUICK_RELOAD_MS = 1000;
const PASSING = ['sending', 'draft', 'no-input'];

/** The content of the box. Its `id` is the idempotency key, so a second click sends nothing new. */
interface Draft {
  readonly id: string;
  readonly text: string;
}

type Drafts = Readonly<Record<number, Draft | undefined>>;

const STORAGE_KEY = `drafts ${ROOT}`;
/** By session id. They survive a reload, and go away with the tab. */
const drafts = signal(
  ignoreErrors(() => JSON.parse(sessionStorage.getItem(STORAGE_KEY) ?? '{}') as Drafts) ?? {},
);
/** Ids of the replies that this page has sent, until they arrive or return to the box. */
const ownIds = new Set<string>();

function setDraft(sessionId: number, text: string): void {
  const id = crypto.getRandomValues(new Uint32Array(4)).join('-');
  drafts.value = { ...drafts.value, [sessionId]: text === '' ? undefined : { id, text } };
  ignoreErrors(() => sessionStorage.setItem(STORAGE_KEY, JSON.stringify(drafts.value)));
}

/** Puts text before the draft. */
function restore(sessionId: number, text: string | null): void {
  setDraft(sessionId, [text, drafts.value[sessionId]?.text].filter(Boolean).join('\n\n'));
}

function findPace(state: ReplyState | undefined): number {
  const isPassing =
    state?.latest?.state === 'queued' || PASSING.includes(state?.obstacle?.code ?? '');
  return isPassing ? QUICK_RELOAD_MS : RELOAD_MS;
}

/** Loads how a reply would arrive. `send` and `takeBack` reject with the error of the API. */
export function useReply({ sessionId, state, turns }: Session, onArrival?: () => void) {
  const pace = useRef(RELOAD_MS);
  const input = isPaired() ? { sessionId } : undefined;
  const revision = `${state} ${turns} ${state === 'ended' || Math.floor(now.value / pace.current)}`;
  const { data, reload } = useLoad('GET /api/sessions/{sessionId}/replies', input, { revision });
  const latest = data?.latest ?? undefined;
  pace.current = findPace(data);

  const isOwn = useMemo(() => ownIds.has(latest?.id ?? ''), [latest?.id]);
  const arrive = useLatest(onArrival);
  useEffect(() => {
    const hasEnded = latest?.state === 'arrived' || latest?.state === 'not-sent';
    if (!hasEnded || !ownIds.delete(latest.id)) return;
    if (latest.state === 'arrived') arrive.current?.();
    else restore(sessionId, latest.text);
  }, [latest, sessionId, arrive]);

  const draft = drafts.value[sessionId];
  const send = async (): Promise<void> => {
    if (draft === undefined || !data?.channel) return;
    const body = { ...draft, kind: data.channel.kind, turn: data.turn, after: latest?.id ?? null };
    ownIds.add(draft.id);
    try {
      await api.call('POST /api/sessions/{sessionId}/replies', { sessionId, body });
      // A person may have typed on in the meantime.
      const text = drafts.value[sessionId]?.text ?? '';
      setDraft(sessionId, text.startsWith(draft.text) ? text.slice(draft.text.length) : text);
    } finally {
      await reload();
    }
  };

  const takeBack = async ({ id, state: before }: Reply, keepsText: boolean): Promise<void> => {
    try {
      const route = 'DELETE /api/sessions/{sessionId}/replies/{id}';
      const { text } = await api.call(route, { sessionId, id });
      // The text of an own reply that was not sent is in the box already.
      if (keepsText && (before === 'queued' || !isOwn)) restore(sessionId, text);
    } finally {
      await reload();
    }
  };

  const write = (text: string): void => setDraft(sessionId, text);
  return { data, isOwn, text: draft?.text ?? '', write, send, takeBack };
}

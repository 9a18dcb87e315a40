// The state of the reply box: what the collector says, and the draft of the person.
import type { Reply, ReplyState, Session } from '@aepkit/api';
import { ignoreErrors } from '@aepkit/utils';
import { type Signal, signal } from '@preact/signals';
import { useEffect, useMemo, useRef } from 'preact/hooks';

import { now } from '../data/live.js';
import { useLoad } from '../data/load.js';
import { api, isPaired } from '../data/source.js';
import { useLatest } from '../lib/hooks.js';
import { ROOT } from '../lib/route.js';
import { randomId } from '../lib/utils.js';

/** No Event says that a terminal has a draft now, so the box asks this often, in milliseconds. */
const RELOAD_MS = 5000;
/** The same while a reply is in flight, or something keeps the agent from taking one. */
const QUICK_RELOAD_MS = 1000;
const MAX_OWN_IDS = 100;
const PASSING = ['sending', 'draft', 'no-input'];

/** The content of the box. Its `id` is the idempotency key, so a second click sends nothing new. */
interface Draft {
  readonly id: string;
  readonly text: string;
}

/** Returns a signal that survives a reload, and goes away with the tab. */
function tabSignal<T>(name: string, initial: T): Signal<T> {
  const key = `${name} ${ROOT}`;
  const saved = ignoreErrors(() => JSON.parse(sessionStorage.getItem(key) ?? '') as T);
  const value = signal(saved ?? initial);
  value.subscribe((each) => ignoreErrors(() => sessionStorage.setItem(key, JSON.stringify(each))));
  return value;
}

/** By session id. */
const drafts = tabSignal<Readonly<Record<number, Draft | undefined>>>('drafts', {});
/** Ids of the replies that this tab has sent, until they arrive or return to the box. */
const ownIds = tabSignal<readonly string[]>('replies', []);

function setDraft(sessionId: number, text: string): void {
  const draft = text === '' ? undefined : { id: randomId(), text };
  drafts.value = { ...drafts.value, [sessionId]: draft };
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
  // A queued reply is given up shortly after its session has ended.
  const isFinal = state === 'ended' && pace.current === RELOAD_MS;
  const revision = `${state} ${turns} ${isFinal || Math.floor(now.value / pace.current)}`;
  const { data, error, reload } = useLoad('GET /api/sessions/{sessionId}/replies', input, {
    revision,
  });
  const latest = data?.latest ?? undefined;
  pace.current = findPace(data);

  const isOwn = useMemo(() => ownIds.peek().includes(latest?.id ?? ''), [latest?.id]);
  const arrive = useLatest(onArrival);
  useEffect(() => {
    const hasEnded = latest?.state === 'arrived' || latest?.state === 'not-sent';
    if (!hasEnded || !ownIds.peek().includes(latest.id)) return;
    ownIds.value = ownIds.peek().filter((id) => id !== latest.id);
    if (latest.state === 'arrived') arrive.current?.();
    else restore(sessionId, latest.text);
  }, [latest, sessionId, arrive]);

  const draft = drafts.value[sessionId];
  const send = async (): Promise<void> => {
    if (draft === undefined || !data?.channel) return;
    const body = { ...draft, kind: data.channel.kind, turn: data.turn, after: latest?.id ?? null };
    ownIds.value = [...ownIds.peek().slice(-MAX_OWN_IDS), draft.id];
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
  return { data, error, isOwn, text: draft?.text ?? '', write, send, takeBack, reload };
}

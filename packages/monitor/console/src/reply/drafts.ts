// Unsent replies, which survive a reload but not closing the tab.
import { ignoreErrors } from '@aepkit/utils';
import { type Signal, signal } from '@preact/signals';

import { ROOT } from '../lib/route.js';
import { randomId } from '../lib/utils.js';

const MAX_SENT_IDS = 100;

interface Draft {
  /** The idempotency key. It only changes with the text, so a retry can't send a duplicate. */
  readonly id: string;
  readonly text: string;
}

function storedSignal<T>(name: string, initial: T): Signal<T> {
  const key = `${name} ${ROOT}`;
  const saved = ignoreErrors(() => JSON.parse(sessionStorage.getItem(key) ?? '') as T);
  const value = signal(saved ?? initial);
  value.subscribe((each) => ignoreErrors(() => sessionStorage.setItem(key, JSON.stringify(each))));
  return value;
}

const drafts = storedSignal<Readonly<Record<number, Draft | undefined>>>('drafts', {});
/** The replies sent from this tab, and those whose arrival or return it has handled. */
const sentIds = storedSignal<readonly string[]>('replies', []);
const handledIds = storedSignal<readonly string[]>('handled-replies', []);

export function getDraft(sessionId: number): Draft | undefined {
  return drafts.value[sessionId];
}

export function setDraft(sessionId: number, text: string): void {
  const draft = text === '' ? undefined : { id: randomId(), text };
  drafts.value = { ...drafts.value, [sessionId]: draft };
}

export function prependToDraft(sessionId: number, text: string | null): void {
  setDraft(sessionId, [text, getDraft(sessionId)?.text].filter(Boolean).join('\n\n'));
}

export function trackReply(id: string): void {
  sentIds.value = [...sentIds.peek().slice(-MAX_SENT_IDS), id];
}

export function isTracked(id: string): boolean {
  return sentIds.peek().includes(id);
}

/** Returns true only the first time, even across reloads. */
export function markHandled(id: string): boolean {
  if (handledIds.peek().includes(id)) return false;
  handledIds.value = [...handledIds.peek().slice(-MAX_SENT_IDS), id];
  return true;
}

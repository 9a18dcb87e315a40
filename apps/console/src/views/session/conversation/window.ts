// Loads the part of a conversation that is near the eye. A session can have thousands of items.
import type { Conversation, ConversationItem } from '@aepkit/api';
import { type Input, MAX_PAGE_ROWS } from '@aepkit/api/client';
import { useLayoutEffect, useMemo, useState } from 'preact/hooks';

import { connection } from '../../../data/live.js';
import { api } from '../../../data/source.js';
import { append, countUnfolded, MAX_ITEMS, prepend } from './items.js';

/** The route of a conversation. */
export const CONVERSATION = 'GET /api/sessions/{sessionId}/conversation';
/** Number of characters of each text that are loaded before a click. */
export const FIRST_CHARS = 10_000;
/** Number of items in the first load, enough to fill a tall window. */
const FIRST_ITEMS = 40;
/** Number of items that one step of scrolling adds. The browser draws them within a frame. */
const STEP_ITEMS = 12;
/** The same inside a fold, whose items aren't drawn. */
const FOLDED_STEP_ITEMS = 200;
/** Only this many items at the end change, apart from calls and subagents that still run. */
const CHANGING_ITEMS = 20;
/** Number of items before a target. */
const LEAD_ITEMS = 10;

/** A place in a conversation. If it names nothing, it is the end. */
export type Place = Pick<Input<typeof CONVERSATION>, 'turn' | 'call' | 'at'>;

/** The items that are loaded. */
export interface Window extends Conversation {
  /** The place that they were loaded for, and the id of its item. The end has no id. */
  readonly start: { readonly place: Place; readonly id: string | undefined };
}

/** What to load next. One request runs at a time, so each continues the result of the last. */
type Step = 'earlier' | 'later' | 'changes';

/** Returns whether a window has the last item of its conversation. */
export function hasEnd({ from, items, total }: Window): boolean {
  return from + items.length >= total;
}

/**
 * Loads the items around a place, and then their changes. Meanwhile the old items stay.
 *
 * @param place a new object loads again
 * @param revision any value. If it changes, the changes are loaded
 */
export function useWindow(sessionId: number, place: Place, revision: unknown) {
  const [state, setState] = useState<{ readonly loaded?: Window; readonly error?: unknown }>({});
  const loader = useMemo(() => {
    const steps = new Set<Step>();
    let loaded: Window | undefined;
    let isBusy = false;
    let isStopped = false;

    const work = async (): Promise<void> => {
      // The loop also visits the steps that are added meanwhile.
      for (const step of steps) {
        steps.delete(step);
        const next = await loadStep({ sessionId, place, step }, loaded);
        if (isStopped) return;
        if (next !== loaded) setState({ loaded: next });
        loaded = next;
      }
    };
    const load = (step: Step): void => {
      steps.add(step);
      if (isBusy) return;
      isBusy = true;
      work()
        .catch((error: unknown) => isStopped || setState((old) => ({ ...old, error })))
        .finally(() => {
          isBusy = false;
        });
    };
    const stop = (): void => {
      isStopped = true;
    };
    return { load, stop };
  }, [sessionId, place]);

  useLayoutEffect(() => loader.stop, [loader]);
  const isLive = connection.value.live;
  useLayoutEffect(() => loader.load('changes'), [loader, revision, isLive]);
  return { ...state, load: loader.load };
}

async function loadStep(
  { sessionId, place, step }: { sessionId: number; place: Place; step: Step },
  known: Window | undefined,
): Promise<Window> {
  const fetchItems = (query: Omit<Input<typeof CONVERSATION>, 'sessionId'>) =>
    api.call(CONVERSATION, { ...query, sessionId, chars: FIRST_CHARS });

  if (known === undefined) {
    const page = await fetchItems({ ...place, lead: LEAD_ITEMS, count: FIRST_ITEMS });
    const target = page.target === undefined ? undefined : page.items[page.target - page.from];
    return { ...page, start: { place, id: target?.id } };
  }

  const { from, items, start } = known;
  if (step === 'earlier') {
    if (from === 0) return known;
    const count = Math.min(from, findStepSize(items[0]));
    const page = await fetchItems({ from: from - count, count });
    return { ...page, ...prepend(known, page), start };
  }

  if (step === 'later' && hasEnd(known)) return known;
  const first = step === 'later' ? Math.max(0, items.length - 1) : findFirstChanging(items);
  // New items must not push out those that a person reads.
  const room = step === 'later' ? findStepSize(items.at(-1)) : countRoom(known);
  const count = Math.min(MAX_PAGE_ROWS, items.length - first + room) || 1;
  const page = await fetchItems({ from: from + first, count });
  return { ...page, ...append(known, page), start };
}

function findStepSize(edge: ConversationItem | undefined): number {
  return edge?.fold === undefined ? STEP_ITEMS : FOLDED_STEP_ITEMS;
}

function findFirstChanging(items: readonly ConversationItem[]): number {
  const nearEnd = Math.max(0, items.length - CHANGING_ITEMS);
  const running = items.findIndex(
    (item) => 'call' in item && /running|held/.test(item.call?.outcome ?? ''),
  );
  // A call that ends can join the item before it.
  return running < 0 ? nearEnd : Math.min(nearEnd, Math.max(0, running - 1));
}

function countRoom(known: Window): number {
  return hasEnd(known) ? Math.min(FIRST_ITEMS, MAX_ITEMS - countUnfolded(known.items)) : 0;
}

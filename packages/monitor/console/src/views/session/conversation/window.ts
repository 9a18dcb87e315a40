// Loads a sliding window of a conversation, since a session can have thousands of items.
import type { Call, Conversation, ConversationItem } from '@aepkit/model/api';
import { type Input, MAX_PAGE_ROWS } from '@aepkit/model/api/client';
import { type Dispatch, type StateUpdater, useLayoutEffect, useMemo, useState } from 'preact/hooks';

import { connection } from '../../../data/live.js';
import { api } from '../../../data/source.js';
import { append, countUnfolded, MAX_ITEMS, prepend } from './items.js';

export const CONVERSATION = 'GET /api/sessions/{sessionId}/conversation';
/** How much of each text is loaded before it's expanded. */
export const FIRST_CHARS = 10_000;
/** The size of the first page, which is enough to fill a tall viewport. */
const FIRST_ITEMS = 40;
/** The page size while scrolling, which is small enough to render within a frame. */
const STEP_ITEMS = 12;
/** The page size inside a fold, whose items aren't rendered. */
const FOLDED_STEP_ITEMS = 200;
/** Only this many trailing items can still change, apart from running calls and subagents. */
const CHANGING_ITEMS = 20;
/** How many items to load before a target. */
const LEAD_ITEMS = 10;

/** A position to scroll to. An empty object means the end of the conversation. */
export type ScrollTarget = Pick<Input<typeof CONVERSATION>, 'turn' | 'call' | 'at'>;

export interface ItemWindow extends Conversation {
  /** Where the window was opened. */
  readonly start: {
    readonly target: ScrollTarget;
    /** The id of the item there, which is undefined for the end. */
    readonly id: string | undefined;
    /** The call that a search hit is in. */
    readonly call: Call | undefined;
  };
}

/** What to load next. */
type Step = 'earlier' | 'later' | 'changes';

interface State {
  readonly loaded?: ItemWindow;
  readonly error?: unknown;
}

export function hasEnd({ from, items, total }: ItemWindow): boolean {
  return from + items.length >= total;
}

/**
 * Loads the items around a target and keeps them up to date. Old items stay visible while loading.
 *
 * @param target compared by identity, so a new object starts over
 * @param revision changing this value refreshes the loaded items
 */
export function useItemWindow(sessionId: number, target: ScrollTarget, revision: unknown) {
  const [state, setState] = useState<State>({});
  const loader = useMemo(() => createLoader(sessionId, target, setState), [sessionId, target]);
  useLayoutEffect(() => loader.stop, [loader]);
  const isLive = connection.value.live;
  useLayoutEffect(() => loader.load('changes'), [loader, revision, isLive]);
  return { ...state, load: loader.load };
}

/** Runs steps one at a time, so that each builds on the previous result. */
function createLoader(
  sessionId: number,
  target: ScrollTarget,
  setState: Dispatch<StateUpdater<State>>,
) {
  const steps = new Set<Step>();
  let loaded: ItemWindow | undefined;
  let isBusy = false;
  let isStopped = false;

  const drain = async (): Promise<void> => {
    // Iterating a Set also visits steps that are added during the loop.
    for (const step of steps) {
      steps.delete(step);
      const next = await loadStep({ sessionId, target, step }, loaded);
      if (isStopped) return;
      if (next !== loaded) setState({ loaded: next });
      loaded = next;
    }
  };
  const load = (step: Step): void => {
    steps.add(step);
    if (isBusy) return;
    isBusy = true;
    drain()
      .catch((error: unknown) => {
        if (!isStopped) setState((previous) => ({ ...previous, error }));
      })
      .finally(() => {
        isBusy = false;
      });
  };
  const stop = (): void => {
    isStopped = true;
  };
  return { load, stop };
}

async function loadStep(
  { sessionId, target, step }: { sessionId: number; target: ScrollTarget; step: Step },
  current: ItemWindow | undefined,
): Promise<ItemWindow> {
  const fetchItems = (query: Omit<Input<typeof CONVERSATION>, 'sessionId'>) =>
    api.call(CONVERSATION, { ...query, sessionId, chars: FIRST_CHARS });

  if (current === undefined) {
    const page = await fetchItems({ ...target, lead: LEAD_ITEMS, count: FIRST_ITEMS });
    const targetItem = page.target === undefined ? undefined : page.items[page.target - page.from];
    return { ...page, start: { target, id: targetItem?.id, call: page.targetCall } };
  }

  const { from, items, start } = current;
  if (step === 'earlier') {
    if (from === 0) return current;
    const count = Math.min(from, getPageSize(items[0]));
    const page = await fetchItems({ from: from - count, count });
    return { ...page, ...prepend(current, page), start };
  }

  if (step === 'later' && hasEnd(current)) return current;
  const firstIndex = step === 'later' ? Math.max(0, items.length - 1) : findFirstChanging(items);
  // Limit a refresh, so that new items don't evict the ones being read.
  const extraCount = step === 'later' ? getPageSize(items.at(-1)) : countFreeSlots(current);
  const count = Math.min(MAX_PAGE_ROWS, items.length - firstIndex + extraCount) || 1;
  const page = await fetchItems({ from: from + firstIndex, count });
  return { ...page, ...append(current, page), start };
}

function getPageSize(edge: ConversationItem | undefined): number {
  return edge?.fold === undefined ? STEP_ITEMS : FOLDED_STEP_ITEMS;
}

function findFirstChanging(items: readonly ConversationItem[]): number {
  const nearEnd = Math.max(0, items.length - CHANGING_ITEMS);
  const runningIndex = items.findIndex(
    (item) => 'call' in item && ['running', 'held'].includes(item.call?.outcome ?? ''),
  );
  // A call that ends can join the item before it.
  return runningIndex < 0 ? nearEnd : Math.min(nearEnd, Math.max(0, runningIndex - 1));
}

function countFreeSlots(current: ItemWindow): number {
  return hasEnd(current) ? Math.min(FIRST_ITEMS, MAX_ITEMS - countUnfolded(current.items)) : 0;
}

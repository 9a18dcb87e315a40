import { signal } from '@preact/signals';
import type { VNode } from 'preact';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';

import { answer, type Payload, type Question } from './api.js';
import { time, visible } from './format.js';
import { now, questions, settled } from './live.js';
import { RequestCard } from './request-card.js';

/** After cards moved, clicks on them do nothing for this long: they may have been meant for another card. */
const SETTLE_MS = 500;

/**
 * Questions that wait, the oldest first. While the pointer or the focus is among them, none of them moves: an answered one keeps its place.
 *
 * @param session only questions of this session
 */
export function Requests({ session }: { readonly session?: number }): VNode {
  const waiting = session === undefined ? questions.value : questions.value.filter((question) => question.session === session);
  const [shown, setShown] = useState<readonly Question[]>(waiting);
  const [hasPointer, setPointer] = useState(false);
  const [hasFocus, setFocus] = useState(false);
  const isHeld = hasPointer || hasFocus;
  const list = useRef<HTMLDivElement>(null);
  useEffect(() => {
    const isOpen = (question: Question): boolean => waiting.some((each) => isSame(each, question));
    setShown((known) => {
      const kept = known.filter((question) => isHeld || isOpen(question));
      const added = waiting.filter((question) => !known.some((each) => isSame(each, question)));
      return kept.length === known.length && added.length === 0 ? known : [...kept, ...added];
    });
  }, [questions.value, isHeld]);
  useLayoutEffect(() => (list.current === null ? undefined : disableAfterMoves(list.current)), [shown]);
  return (
    <div
      ref={list} class="requests" role="group" onPointerEnter={() => setPointer(true)} onPointerLeave={() => setPointer(false)} onFocusIn={() => setFocus(true)}
      onFocusOut={(event) => !event.currentTarget.contains(event.relatedTarget as Node | null) && setFocus(false)}
      onClickCapture={(event) => {
        if (event.currentTarget.ariaDisabled !== 'true') return;
        event.preventDefault();
        event.stopPropagation();
      }}
    >
      {shown.map((question) => {
        const current = waiting.find((each) => isSame(each, question));
        return <Slot key={keyOf(question)} question={question} current={current} />;
      })}
    </div>
  );
}

/** Disables a list for a moment: now, and whenever a card grows or shrinks. Returns a function that ends this. */
function disableAfterMoves(list: HTMLElement): () => void {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const disable = (): void => {
    list.ariaDisabled = 'true';
    clearTimeout(timer);
    timer = setTimeout(() => (list.ariaDisabled = null), SETTLE_MS);
  };
  const observer = new ResizeObserver(disable);
  observer.observe(list);
  disable();
  return () => {
    observer.disconnect();
    clearTimeout(timer);
  };
}

function isSame(a: Question, b: Question): boolean {
  return a.event === b.event && a.session === b.session;
}

function keyOf({ session, event }: Question): string {
  return `${session} ${event}`;
}

/** Returns how a person answered: `Allowed`. */
export function answerWord({ answer }: Question): string {
  return answer === 'allow' ? 'Allowed' : answer === 'deny' ? 'Denied' : 'Answered';
}

/** Where an answer came from, by the name of its sender. */
const SENDERS = new Map<string | null, string>([['aep-cli', 'in the terminal'], ['aepkit-notification', 'from a notification']]);

function resultOf(question: Question | undefined, isFromHere: boolean): string {
  if (question?.outcome === 'expired') return 'Nobody answered in time';
  if (question?.outcome !== 'answered') return 'No longer asked';
  const where = question.answeredVia === 'control' ? (SENDERS.get(question.answeredBy) ?? (isFromHere ? 'here' : 'elsewhere')) : 'in the terminal';
  return `${answerWord(question)} ${where}`;
}

interface SlotProps {
  readonly question: Question;
  /** Undefined if it no longer waits. */
  readonly current: Question | undefined;
}

/** Place of a question. It keeps its height when the question is answered, so that those below do not move. */
function Slot({ question, current }: SlotProps): VNode {
  const slot = useRef<HTMLDivElement>(null);
  const height = useRef(0);
  const hasFocus = slot.current?.contains(document.activeElement) === true;
  const [isFromHere, setFromHere] = useState(false);
  // The open card is still in the page while its result is rendered for the first time.
  if (current === undefined) height.current ||= slot.current?.offsetHeight ?? 0;
  const give = async (given: Payload): Promise<void> => {
    setFromHere(true);
    await answer(question, given).catch((error: unknown) => {
      setFromHere(false);
      throw error;
    });
  };
  return (
    <div class="slot-of-card" ref={slot} style={{ minHeight: current === undefined ? `${height.current}px` : '' }}>
      {current === undefined ? <Settled question={question} isFromHere={isFromHere} takesFocus={hasFocus} /> : <RequestCard question={current} onAnswer={give} />}
    </div>
  );
}

/** Result of a question. If its buttons had the focus, it takes it, so that the keyboard keeps its place. */
function Settled({ question, isFromHere, takesFocus }: { readonly question: Question; readonly isFromHere: boolean; readonly takesFocus: boolean }): VNode {
  const card = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    if (takesFocus) card.current?.focus();
  }, []);
  const last = settled.value.find((each) => isSame(each, question));
  const result = resultOf(last, isFromHere);
  return <article class="card settled" tabIndex={-1} ref={card}><header><h3 class="cut">{visible(question.name)}</h3><span class="quiet">{result} {time(last?.settledAt ?? now.value, now.value)}</span></header></article>;
}

export const isDrawerOpen = signal(false);

/** Brings the oldest question into focus. On other views than Now, it opens the drawer first. Its buttons need further keys. */
export function focusOldest(): void {
  if (questions.value.length === 0) return;
  if (location.pathname !== '/') isDrawerOpen.value = true;
  requestAnimationFrame(() => {
    const card = document.querySelector<HTMLElement>(`${location.pathname === '/' ? '.asks' : '.drawer'} .card:not(.settled)`);
    if (card === null) return;
    card.tabIndex = -1;
    card.focus();
  });
}

/** Questions beside any view. */
export function Drawer(): VNode | null {
  if (!isDrawerOpen.value) return null;
  return (
    <aside class="drawer" aria-label="Questions">
      <div class="head"><h2>Asks you<span>{questions.value.length}</span></h2><button type="button" class="say" onClick={() => (isDrawerOpen.value = false)}>Close</button></div>
      {questions.value.length === 0 && <p class="nothing">Nobody waits for you.</p>}
      <Requests />
    </aside>
  );
}

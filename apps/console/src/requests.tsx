// Lists of the questions that agents ask, which the API calls requests. A click must never answer a card that has just moved under the pointer.
import { signal } from '@preact/signals';
import type { VNode } from 'preact';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';

import { type Payload, type Question, send } from './api.js';
import { time, visible } from './format.js';
import { useListener } from './keys.js';
import { loaded, now, questions, settled } from './live.js';
import { RequestCard } from './request-card.js';

/** After cards moved, clicks on them do nothing for this long: they may have been meant for another card. */
const SETTLE_MS = 500;

/**
 * Questions that wait, the oldest first. While the pointer or the focus is among them, none of them moves: an answered one keeps its place.
 *
 * @param session only questions of this session
 * @param rowsAbove number of rows above the questions. New ones can push them down
 */
export function Requests({ session, rowsAbove }: { readonly session?: number; readonly rowsAbove?: number | undefined }): VNode {
  const waiting = session === undefined ? questions.value : questions.value.filter((question) => question.session === session);
  const [shown, setShown] = useState<readonly Question[]>(waiting);
  const [hasPointer, setPointer] = useState(false);
  const [hasFocus, setFocus] = useState(false);
  const isFrozen = hasPointer || hasFocus;
  const list = useRef<HTMLDivElement>(null);
  useEffect(() => {
    const isOpen = (question: Question): boolean => waiting.some((each) => isSame(each, question));
    setShown((known) => {
      const kept = known.filter((question) => isFrozen || isOpen(question));
      const added = waiting.filter((question) => !known.some((each) => isSame(each, question)));
      return kept.length === known.length && added.length === 0 ? known : [...kept, ...added];
    });
  }, [questions.value, isFrozen]);
  const [top, setTop] = useState<number>();
  useLayoutEffect(() => setTop(shown.length === 0 ? undefined : list.current?.getBoundingClientRect().top), [shown, rowsAbove]);
  const [uncoveredAt, setUncoveredAt] = useState(0);
  // Another site can open this page below its own window, and close that window in the middle of a double click.
  useListener('focus', ({ target }) => target === window && !navigator.userActivation.hasBeenActive && setUncoveredAt(Date.now()));
  useLayoutEffect(() => (list.current === null ? undefined : disableAfterMoves(list.current)), [shown, top, uncoveredAt]);
  return (
    <div
      ref={list} class="requests stack" role="group" onPointerEnter={() => setPointer(true)} onPointerLeave={() => setPointer(false)} onFocusIn={() => setFocus(true)}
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
export function answerWord({ answer }: Pick<Question, 'answer'>): string {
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
  const sendAnswer = async (given: Payload): Promise<void> => {
    // A second click can come between the response and the news that the question is settled.
    if (isFromHere) return;
    setFromHere(true);
    await send('POST', `sessions/${question.session}/requests/${encodeURIComponent(question.event)}/answer`, { answer: given }).catch((error: unknown) => {
      setFromHere(false);
      throw error;
    });
  };
  return (
    <div ref={slot} style={{ minHeight: current === undefined ? `${height.current}px` : '' }}>
      {current === undefined ? <Settled question={question} isFromHere={isFromHere} takesFocus={hasFocus} /> : <RequestCard question={current} onAnswer={sendAnswer} />}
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
  return <article class="card box settled" tabIndex={-1} ref={card}><header class="line"><h3 class="cut">{visible(question.name)}</h3><span class="quiet">{result} {time(last?.settledAt ?? now.value, now.value)}</span></header></article>;
}

/** Whether {@link Drawer} is shown. */
export const isDrawerOpen = signal(false);

/** Brings the oldest question into focus. On other views than Now, it opens the drawer first. Its buttons need further keys. */
export function focusOldest(): void {
  if (questions.value.length === 0) return;
  if (location.pathname !== '/') isDrawerOpen.value = true;
  requestAnimationFrame(() => document.querySelector<HTMLElement>('aside .card:not(.settled)')?.focus());
}

/** Questions of all sessions, under a heading that counts them. `children` are beside the heading. */
export function AllRequests({ children }: { readonly children?: VNode }): VNode {
  const count = loaded.value ? questions.value.length : undefined;
  return (
    <>
      <div class="head line"><h2>Asks you <span class="ask">{count}</span></h2>{children}</div>
      <Requests />
      {count === 0 && <p class="quiet">Nobody waits for you.</p>}
    </>
  );
}

/** Questions beside any view. */
export function Drawer(): VNode | null {
  if (!isDrawerOpen.value) return null;
  return (
    <aside class="drawer overlay" aria-label="Questions">
      <AllRequests><button class="say push" onClick={() => (isDrawerOpen.value = false)}>Close</button></AllRequests>
    </aside>
  );
}

// Lists of the questions that agents ask, which the API calls requests.
// A click must never answer a card that has just moved under the pointer.
import { computeOutcome, QUIET_AFTER_MS } from '@aepkit/activity';
import type { Request } from '@aepkit/api';
import { signal } from '@preact/signals';
import type { TargetedEvent, VNode } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';

import { api, type Payload } from './api.js';
import { LazyCard } from './card/lazy-card.js';
import { formatTime, visible } from './format.js';
import { hasLoaded, minute, now, type Question, questions, sent, settled } from './live.js';
import { address } from './route.js';
import { team } from './senders.js';
import { useListener } from './shortcuts.js';
import { SessionName } from './strip.js';

/**
 * After cards moved, clicks on them do nothing for this long: they may have been meant for another
 * card.
 */
const SETTLE_MS = 500;

/**
 * Questions that wait, the oldest first. An answered one shrinks to its result. That stays while
 * the pointer or the focus is in the list, and until the agent confirms the answer.
 *
 * @param sessionId only questions of this session
 * @param heightAbove height of the content above the questions, in pixels. New content
 *   pushes the questions down, which starts the guard against wrong clicks
 */
export function Requests({
  sessionId,
  heightAbove,
}: {
  sessionId?: number;
  heightAbove?: number | undefined;
}) {
  const waiting = questions.value;
  // An agent that stays silent must not fill the list with its answers for ever.
  const unconfirmed = sent.value.filter(
    ({ settledAt }) => minute.value - (settledAt ?? 0) < QUIET_AFTER_MS,
  );
  const current = [...waiting, ...unconfirmed].filter(
    (question) => sessionId === undefined || question.sessionId === sessionId,
  );
  const [hasPointer, setPointer] = useState(false);
  const [hasFocus, setFocus] = useState(false);
  // A map keeps the order in which its keys were first added.
  const shown = useRef(new Map<string, Question>()).current;
  const isInUse = hasPointer || hasFocus;
  for (const question of current) shown.set(questionKey(question), question);
  for (const [key, question] of shown) {
    if (!isInUse && !current.includes(question)) shown.delete(key);
  }
  const list = useClickGuard([...shown.keys()].join(), heightAbove);
  // A card can shrink away from a pointer that rests. So only a move, or leaving the page, counts.
  useListener('pointermove', ({ target }) => {
    setPointer(list.current?.contains(target as Node) === true);
  });
  return (
    <div
      ref={list}
      class="requests stack"
      role="group"
      onClickCapture={ignoreIfDisabled}
      onPointerEnter={() => setPointer(true)}
      onPointerLeave={({ relatedTarget }) => setPointer(relatedTarget !== null)}
      onFocusIn={() => setFocus(true)}
      onFocusOut={(event) =>
        setFocus(event.currentTarget.contains(event.relatedTarget as Node | null))
      }
    >
      {[...shown].map(([key, question]) => (
        <Slot key={key} question={question} isWaiting={waiting.includes(question)} />
      ))}
    </div>
  );
}

/**
 * Returns the `ref` for a list that ignores clicks after it has changed, moved or come into view.
 * `cardKeys` names its cards.
 */
function useClickGuard(cardKeys: string, heightAbove: number | undefined) {
  const list = useRef<HTMLDivElement>(null);
  // `top` and `uncoveredAt` exist only so that a new value runs `disableAfterMoves` again.
  const [top, setTop] = useState<number>();
  useLayoutEffect(
    () => setTop(cardKeys === '' ? undefined : list.current?.getBoundingClientRect().top),
    [cardKeys, heightAbove],
  );
  const [uncoveredAt, setUncoveredAt] = useState(0);
  // Another site can open this page below its own window, and close that window in the middle of a
  // double click. So if nobody has clicked or typed in this page yet (`hasBeenActive`), the list
  // ignores clicks just after the window gets the focus.
  useListener('focus', ({ target }) => {
    if (target === window && !navigator.userActivation.hasBeenActive) setUncoveredAt(Date.now());
  });
  useLayoutEffect(
    () => (list.current === null ? undefined : disableAfterMoves(list.current)),
    [cardKeys, top, uncoveredAt],
  );
  return list;
}

function ignoreIfDisabled(click: TargetedEvent<HTMLElement>): void {
  if (click.currentTarget.ariaDisabled !== 'true') return;
  click.preventDefault();
  click.stopPropagation();
}

/**
 * Disables a list for a moment: now, and whenever a card grows or shrinks, or a notice comes or
 * goes. Returns a function that ends this.
 */
function disableAfterMoves(list: HTMLElement): () => void {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const disable = (): void => {
    list.ariaDisabled = 'true';
    clearTimeout(timer);
    timer = setTimeout(() => {
      list.ariaDisabled = null;
    }, SETTLE_MS);
  };
  const observer = new ResizeObserver(disable);
  for (const element of [list, ...document.querySelectorAll('#notices')]) observer.observe(element);
  disable();
  return () => {
    observer.disconnect();
    clearTimeout(timer);
  };
}

/** Returns a string that identifies a question. */
export function questionKey({ sessionId, event }: Question): string {
  return `${sessionId} ${event}`;
}

const DECISION_WORDS = new Map<string | null, string>([
  ['allow', 'Allowed'],
  ['always-allow', 'Allowed'],
  ['deny', 'Denied'],
  ['deny-call', 'Denied'],
  ['go-on', 'Resumed'],
]);

/** Returns a decision that the agent has confirmed: `Allowed`. */
export function describeDecision({ decision }: Pick<Question, 'decision'>): string {
  return DECISION_WORDS.get(decision) ?? 'Answered';
}

/** Returns who gave a decision: `by kim`. Undefined on the page of one person. */
export function describeApprover({ approver }: Pick<Question, 'approver'>): string | undefined {
  const name = approver === null ? undefined : team.value?.labelSender(approver);
  return name && `by ${name}`;
}

const SENT_WORDS = new Map<string | null, string>([
  ['allow', 'Allow'],
  ['always-allow', 'Always allow'],
  ['deny', 'Deny'],
]);

/** Returns a decision that the agent has not confirmed: `Allow sent`. Undefined for any other. */
function describeUnconfirmed(request: Request): string | undefined {
  const word = SENT_WORDS.get(request.decision) ?? 'Answer';
  if (request.outcome === 'unconfirmed') return `${word} not confirmed`;
  if (request.outcome !== 'sent') return undefined;
  return isOverdue(request) ? `${word} not confirmed` : `${word} sent`;
}

function isOverdue(request: Request): boolean {
  return computeOutcome(request, now.value) === 'unconfirmed';
}

/** Where a decision came from, by the name of its sender. */
const SENDERS = new Map<string | null, string>([
  ['aep-cli', 'in the terminal'],
  ['aepkit-notification', 'from a notification'],
]);

/**
 * Returns how a question ended. `page` is the word for a decision from a browser: `here` for this
 * page, `elsewhere` for another.
 */
function describeResult(question: Question | undefined, page: 'here' | 'elsewhere'): string {
  if (question?.outcome === 'expired') return 'Nobody answered in time';
  if (question?.outcome !== 'answered') {
    return (question && describeUnconfirmed(question)) ?? 'No longer asked';
  }
  const where =
    question.decidedVia === 'control'
      ? (SENDERS.get(question.decidedBy) ?? page)
      : 'in the terminal';
  return `${describeDecision(question)} ${describeApprover(question) ?? where}`;
}

interface SlotProps {
  readonly question: Question;
  readonly isWaiting: boolean;
}

/** Place of a question, and then of its answer. */
function Slot({ question, isWaiting }: SlotProps) {
  const slot = useRef<HTMLDivElement>(null);
  const hasFocus = slot.current?.contains(document.activeElement) === true;
  const [isFromHere, setFromHere] = useState(false);
  // If a button had the focus, the result takes it, so that the keyboard keeps its place.
  useLayoutEffect(() => {
    if (hasFocus) slot.current?.querySelector('article')?.focus();
  }, [isWaiting]);

  const sendDecision = async (decision: Payload): Promise<void> => {
    // A second click can come between the response and the news that the question is settled.
    if (isFromHere) return;
    setFromHere(true);

    const input = { sessionId: question.sessionId, event: question.event, body: { decision } };
    try {
      await api.call('POST /api/sessions/{sessionId}/requests/{event}/decision', input);
    } catch (error) {
      setFromHere(false);
      throw error;
    }
  };

  return (
    <div ref={slot}>
      {isWaiting ? (
        <LazyCard question={question} onDecide={sendDecision} />
      ) : (
        <Result question={question} isFromHere={isFromHere} />
      )}
    </div>
  );
}

/** What has become of a question that no longer waits. */
function Result({ question, isFromHere }: { question: Question; isFromHere: boolean }) {
  const isSame = (each: Question): boolean => questionKey(each) === questionKey(question);
  const unconfirmed = sent.value.find(isSame);
  const ended = unconfirmed ?? settled.value.find(isSame);
  const isLate = unconfirmed !== undefined && isOverdue(unconfirmed);
  return (
    <article class={isLate ? 'card box settled late' : 'card box settled'} tabIndex={-1}>
      <header class="line">
        <h3 class="line">
          <SessionName name={question.name} id={question.sessionId} />
        </h3>
        <span class={isLate ? 'ask' : 'quiet'} role="status">
          {describeResult(ended, isFromHere ? 'here' : 'elsewhere')}{' '}
          {formatTime(ended?.settledAt ?? now.value, now.value)}
        </span>
      </header>
      {ended?.outcome === 'answered' && ended.decision === 'always-allow' && (
        <p class="note">The agent got the rule, too. To undo that, use its own settings.</p>
      )}
      {unconfirmed && (
        <>
          <p class="mono cut">{visible(question.text ?? question.tool ?? '')}</p>
          <p class="note">
            {isLate
              ? 'The agent may not have got it. Check its terminal.'
              : 'Waiting for the agent to confirm it.'}
          </p>
        </>
      )}
    </article>
  );
}

/** Whether {@link Drawer} is shown. */
export const isDrawerOpen = signal(false);

/** Opens or closes the {@link Drawer}. */
export function toggleDrawer(): void {
  isDrawerOpen.value = !isDrawerOpen.value;
}

/**
 * Focuses the card of the oldest question, not a button, so that Enter answers nothing. Outside the
 * start view, Now, it opens the drawer first.
 */
export function focusOldest(): void {
  if (questions.value.length === 0) return;
  if (address.peek().pathname !== '/') isDrawerOpen.value = true;
  requestAnimationFrame(() =>
    document.querySelector<HTMLElement>('aside .card:not(.settled)')?.focus(),
  );
}

/**
 * Questions of all sessions, under a heading that counts them. `children` are beside the heading.
 */
export function AllRequests({ children }: { children?: VNode }) {
  const count = hasLoaded.value ? questions.value.length : undefined;
  return (
    <>
      <div class="head line">
        <h2>
          Asks you <span class="ask">{count}</span>
        </h2>
        {children}
      </div>
      <Requests />
      {count === 0 && <p class="quiet">No agent asks you.</p>}
    </>
  );
}

/** Questions beside any view but Now, which has its own list. */
export function Drawer() {
  if (!isDrawerOpen.value || address.value.pathname === '/') return null;
  return (
    <aside class="drawer overlay" aria-label="Questions">
      <AllRequests>
        <button class="text-btn push" onClick={toggleDrawer}>
          Close
        </button>
      </AllRequests>
    </aside>
  );
}

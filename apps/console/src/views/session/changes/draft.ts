// The review that a person is writing. It stays in this browser until the agent has it.
import type { Session } from '@aepkit/api';
import { ignoreErrors } from '@aepkit/utils';
import { signal } from '@preact/signals';

import { ROOT } from '../../../shell/route.js';
import { randomId } from '../../../ui/format.js';
import type { Comment, Quote } from './comment.js';

interface Review {
  readonly message: string;
  readonly comments: readonly Comment[];
}

export interface Draft extends Review {
  /** The idempotency key of its reply. Every change renews it. */
  readonly id: string;
  readonly changedAt: number;
  /** The part that's on its way as the reply `id`, which follows the turn `turn`. */
  readonly sent?: (Review & { readonly id: string; readonly turn: number }) | undefined;
}

type Drafts = Readonly<Record<string, Draft | undefined>>;

const STORAGE_KEY = `reviews ${ROOT}`;
/** Drafts quote code, so forgotten ones don't stay for good. */
const KEEP_MS = 14 * 86_400_000;
const EMPTY: Draft = { id: '', changedAt: 0, message: '', comments: [] };

const drafts = signal(readDrafts());
addEventListener('storage', ({ key }) => {
  if (key === STORAGE_KEY) drafts.value = readDrafts();
});

/** Id of the comment whose editor is open. */
export const editing = signal<string>();

function readDrafts(): Drafts {
  const read = () => prune(JSON.parse(localStorage.getItem(STORAGE_KEY) ?? '{}') as Drafts);
  return ignoreErrors(read) ?? {};
}

function prune(all: Drafts): Drafts {
  const isKept = ({ changedAt, message, comments, sent }: Draft): boolean =>
    Date.now() - changedAt < KEEP_MS && (message !== '' || comments.length > 0 || !!sent);
  return Object.fromEntries(Object.entries(all).filter(([, draft]) => draft && isKept(draft)));
}

/** Returns the draft of a session, and what changes it. Reading `draft` subscribes to it. */
export function openDraft({ sessionId, session }: Pick<Session, 'sessionId' | 'session'>) {
  // After a restore, another session can have the same number.
  const key = `${sessionId} ${session}`;
  const change = (toChanges: (draft: Draft) => Partial<Draft>): void => {
    const before = drafts.peek()[key] ?? EMPTY;
    const draft = { ...before, ...toChanges(before), id: randomId(), changedAt: Date.now() };
    drafts.value = prune({ ...drafts.peek(), [key]: draft });
    ignoreErrors(() => localStorage.setItem(STORAGE_KEY, JSON.stringify(drafts.peek())));
  };
  const dropEmpty = ({ comments }: Draft) => comments.filter(({ text }) => text.trim() !== '');

  return {
    get draft(): Draft {
      return drafts.value[key] ?? EMPTY;
    },
    /** Adds an empty comment, and opens its editor. */
    add(quote: Quote): void {
      const id = randomId();
      change((draft) => ({ comments: [...dropEmpty(draft), { ...quote, id, text: '' }] }));
      editing.value = id;
    },
    write(id: string, text: string): void {
      change(({ comments }) => ({
        comments: comments.map((each) => (each.id === id ? { ...each, text } : each)),
      }));
    },
    openEditor(id: string): void {
      editing.value = id;
    },
    closeEditor(): void {
      change((draft) => ({ comments: dropEmpty(draft) }));
      editing.value = undefined;
    },
    remove(id: string): void {
      change(({ comments }) => ({ comments: comments.filter((each) => each.id !== id) }));
    },
    writeMessage: (message: string): void => change(() => ({ message })),
    clear: (): void => change(() => ({ message: '', comments: [] })),
    /** Whatever was written while the request was in flight stays a draft. */
    markSent(review: Review, reply: { id: string; turn: number }): void {
      change(({ message, comments, sent }) => ({
        message: message === review.message ? '' : message,
        comments: comments.filter((each) => !review.comments.includes(each)),
        sent: { ...join(sent, review), ...reply },
      }));
    },
    /** What hasn't arrived becomes a draft again. */
    settle(hasArrived: boolean): void {
      change((draft) => ({ ...join(hasArrived ? undefined : draft.sent, draft), sent: undefined }));
    },
  };
}

export type OpenDraft = ReturnType<typeof openDraft>;

function join(first: Review | undefined, second: Review): Review {
  return {
    message: [first?.message, second.message].filter(Boolean).join(' '),
    comments: [...(first?.comments ?? []), ...second.comments],
  };
}

// Review drafts, which are kept in localStorage until they've reached the agent.
import type { Session } from '@aepkit/model/api';
import { ignoreErrors } from '@aepkit/utils';
import { signal } from '@preact/signals';

import { HOUR_MS } from '../../../lib/format.js';
import { ROOT } from '../../../lib/route.js';
import { randomId } from '../../../lib/utils.js';
import type { Comment, Quote } from './comment.js';

interface Review {
  readonly message: string;
  readonly comments: readonly Comment[];
}

export interface Draft extends Review {
  /** The reply's idempotency key, which is regenerated on every change. */
  readonly id: string;
  readonly changedAt: number;
  /** The part of the review that's in flight, with its reply's id and the turn that it follows. */
  readonly sent?: (Review & { readonly id: string; readonly turn: number }) | undefined;
}

type Drafts = Readonly<Record<string, Draft | undefined>>;

const STORAGE_KEY = `reviews ${ROOT}`;
/** Drafts contain code, so abandoned ones expire. */
const DRAFT_TTL_MS = 14 * 24 * HOUR_MS;
const EMPTY: Draft = { id: '', changedAt: 0, message: '', comments: [] };

const drafts = signal(readDrafts());
addEventListener('storage', ({ key }) => {
  if (key === STORAGE_KEY) drafts.value = readDrafts();
});

/** The id of the comment that's being edited. */
export const editingId = signal<string>();

function readDrafts(): Drafts {
  const read = () => prune(JSON.parse(localStorage.getItem(STORAGE_KEY) ?? '{}') as Drafts);
  return ignoreErrors(read) ?? {};
}

function prune(all: Drafts): Drafts {
  const isKept = ({ changedAt, message, comments, sent }: Draft): boolean =>
    Date.now() - changedAt < DRAFT_TTL_MS && (message !== '' || comments.length > 0 || !!sent);
  return Object.fromEntries(Object.entries(all).filter(([, draft]) => draft && isKept(draft)));
}

/** Returns a session's draft and methods to edit it. Reading `draft` subscribes to changes. */
export function openDraft({ sessionId, session }: Pick<Session, 'sessionId' | 'session'>) {
  // The numeric id isn't enough, since it can be reused after a backup is restored.
  const key = `${sessionId} ${session}`;
  const update = (toChanges: (draft: Draft) => Partial<Draft>): void => {
    const previous = drafts.peek()[key] ?? EMPTY;
    const draft = { ...previous, ...toChanges(previous), id: randomId(), changedAt: Date.now() };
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
      update((draft) => ({ comments: [...dropEmpty(draft), { ...quote, id, text: '' }] }));
      editingId.value = id;
    },
    write(id: string, text: string): void {
      update(({ comments }) => ({
        comments: comments.map((each) => (each.id === id ? { ...each, text } : each)),
      }));
    },
    openEditor(id: string): void {
      editingId.value = id;
    },
    closeEditor(): void {
      update((draft) => ({ comments: dropEmpty(draft) }));
      editingId.value = undefined;
    },
    remove(id: string): void {
      update(({ comments }) => ({ comments: comments.filter((each) => each.id !== id) }));
    },
    writeMessage: (message: string): void => update(() => ({ message })),
    clear: (): void => update(() => ({ message: '', comments: [] })),
    /** Moves a review to `sent`. Anything written while it was being posted stays in the draft. */
    markSent(review: Review, reply: { id: string; turn: number }): void {
      update(({ message, comments, sent }) => ({
        message: message === review.message ? '' : message,
        comments: comments.filter((each) => !review.comments.includes(each)),
        sent: { ...mergeReviews(sent, review), ...reply },
      }));
    },
    clearSent: (): void => update(() => ({ sent: undefined })),
    /** Moves an undelivered review back into the draft. */
    restoreSent: (): void =>
      update((draft) => ({ ...mergeReviews(draft.sent, draft), sent: undefined })),
  };
}

export type OpenDraft = ReturnType<typeof openDraft>;

function mergeReviews(first: Review | undefined, second: Review): Review {
  return {
    message: [first?.message, second.message].filter(Boolean).join(' '),
    comments: [...(first?.comments ?? []), ...second.comments],
  };
}

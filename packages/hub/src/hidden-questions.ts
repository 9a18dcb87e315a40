// An agent doesn't know that a server has hidden a part of its question, and would accept any
// Allow. So the stored question is marked, and each answer is checked against that mark.
import type { Principal } from '@aepkit/access';
import type { AepEvent, JsonObject, WireEvent } from '@aepkit/envelope';
import { attributesOf, parseStored, seal } from '@aepkit/envelope/internal';
import {
  hidesQuestion,
  isShownWhole,
  needsWholeText,
  offersAllow,
  QUESTION_MEMBERS,
  REQUEST_ENDS,
  SHOWN_IN,
  type ShownIn,
  shownIn,
} from '@aepkit/taxonomy/internal';
import { BoundedMap, elementsOf, JsonEditor, own, ownString } from '@aepkit/utils';

import type { Refused } from './contracts.js';
import { callLog } from './errors.js';
import type { Admission, EventLog } from './event-log.js';
import type { HubState } from './hub-state.js';

const QUESTION = 'attention.requested';
const MAX_QUESTIONS = 10_000;
const MAX_TOTAL_CHARS = 16 * 1024 ** 2;

const DENY_ONLY: Refused = {
  type: 'refused',
  code: 'unauthorized',
  detail:
    'part of this request is hidden, so you can only deny it here. Allow it where all of it is shown',
};

/** An open question, as it was before this process altered it. It's only ever in memory. */
interface Original {
  /** Its `kind`, `prompt`, `options` and `fields`. */
  readonly request: JsonObject;
  readonly sender: string;
}

interface Entry {
  readonly stored: WireEvent;
  /** Only kept for a preview. */
  readonly original: Original | undefined;
}

export class HiddenQuestions {
  /** Set by a server with previews: whether a caller can load a stored question's real text. */
  hasPreview: ((question: AepEvent, caller: Principal) => boolean) | undefined;
  readonly #hub: HubState;
  /** A log may evict a question that's still open. */
  readonly #altered = new BoundedMap<Entry>(MAX_QUESTIONS, { maxSize: MAX_TOTAL_CHARS });

  constructor(hub: HubState) {
    this.#hub = hub;
  }

  /** Returns the copies, with a mark on each question that hides a part of its original. */
  mark(originals: readonly WireEvent[], copies: readonly WireEvent[]): WireEvent[] {
    return copies.map((copy, index) => {
      const original = originals[index] ?? copy;
      if (!isAlteredQuestion(original, copy) || copy.event.data === undefined) return copy;
      const location = this.#locate(original.event.data, copy.event.data);
      return location === undefined ? copy : withMark(copy, location);
    });
  }

  /** Takes note of the questions that have just been stored as altered copies. */
  remember(
    originals: readonly WireEvent[],
    copies: readonly WireEvent[],
    admissions: readonly Admission[],
    sender: string,
  ): void {
    for (const [index, stored] of copies.entries()) {
      const original = originals[index] ?? stored;
      // A duplicate may say something else than the question that's stored.
      if (!isAlteredQuestion(original, stored) || admissions[index] === 'duplicate') continue;
      const { session, id, data } = original.event;
      const key = toKey(session, id);
      // Another source may reuse the id, to put harmless text in the place of the real one.
      if (!isShownWhole(data) || isWhole(stored.event) || this.#altered.has(key)) continue;

      const members = Object.entries(data ?? {}).filter(([name]) => isQuestionMember(name));
      const real = { request: Object.fromEntries(members), sender };
      const entry = {
        stored,
        original: shownIn(stored.event.data) === 'preview' ? real : undefined,
      };
      this.#altered.set(key, entry, stored.json.length + original.json.length);
    }
    this.forgetClosed(copies);
  }

  forgetClosed(events: readonly WireEvent[]): void {
    if (this.#altered.size === 0) return;
    for (const { type, session, subject } of events.map(attributesOf)) {
      if (REQUEST_ENDS.has(type)) this.#altered.delete(toKey(session, subject));
    }
  }

  /** Returns the real text of an open question that's marked as having a preview. */
  find(session: string, id: string): Original | undefined {
    return this.#altered.get(toKey(session, id))?.original;
  }

  /**
   * Refuses a command that may allow what its sender can't see.
   *
   * @throws HubError `unavailable` if the log fails
   */
  async check({ event }: WireEvent, caller: Principal): Promise<Refused | undefined> {
    const { type, session = '', subject = '', data } = event;
    if (type !== 'control.attention.respond' || own(data?.answer, 'option') === 'deny') return;

    const { options, redaction } = this.#hub;
    const stored = await callLog(() => findOpenQuestions(options.events, session, subject));
    const altered = this.#altered.get(toKey(session, subject))?.stored;
    const questions = altered === undefined ? stored : [...stored, altered];
    // Such a caller gets a `full` question through the pipeline.
    const pipeline = caller.ceiling === 'redacted' ? redaction : undefined;
    const seen = (await pipeline?.redactAll(questions, caller)) ?? questions;
    const isBlind = seen.some(
      ({ event: question }) => mayAllow(question, data?.answer) && !this.#canSee(question, caller),
    );
    return isBlind ? DENY_ONLY : undefined;
  }

  #canSee(question: AepEvent, caller: Principal): boolean {
    if (isWhole(question)) return true;
    return shownIn(question.data) === 'preview' && this.hasPreview?.(question, caller) === true;
  }

  /** Returns where a question can be seen in full, unless that's still its copy. */
  #locate(original: unknown, copy: unknown): ShownIn | undefined {
    if (!isShownWhole(original)) return shownIn(original);
    // A server doesn't know the agent's home folder, so even a `~` hides something.
    if (!hidesQuestion(original, copy)) return undefined;
    // A preview only restores the prompt and labels.
    const hasPreview = this.hasPreview !== undefined && listIds(original) === listIds(copy);
    return hasPreview ? 'preview' : 'terminal';
  }
}

function isAlteredQuestion(original: WireEvent, copy: WireEvent): boolean {
  return copy !== original && attributesOf(original).type === QUESTION;
}

function isQuestionMember(name: string): boolean {
  return QUESTION_MEMBERS.some((member) => member === name);
}

/** At the level `none`, there's no room for a mark, and nothing to see either. */
function isWhole({ data }: AepEvent): boolean {
  return data !== undefined && isShownWhole(data);
}

function listIds(payload: unknown): string {
  const ids = elementsOf(own(payload, 'options')).map((option) => own(option, 'id'));
  return JSON.stringify([own(payload, 'kind'), ids]);
}

/** The agent may take text for the option with that label, and a label may be what's hidden. */
function mayAllow({ data }: AepEvent, answer: unknown): boolean {
  const option = own(answer, 'option');
  const text = ownString(answer, 'text')?.trim().toLowerCase();
  if (option !== undefined || text === undefined) return needsWholeText(data, option);
  return data === undefined ? needsWholeText(data, text) : text !== 'deny' && offersAllow(data);
}

/** Edits the text, so that the other members stay exactly as they are. */
function withMark({ event, json }: WireEvent, location: ShownIn): WireEvent {
  const isEmpty = Object.keys(event.data ?? {}).every((member) => member === SHOWN_IN);
  const editor = new JsonEditor(json);
  editor.filter('{', (name) => {
    if (name !== 'data') return true;
    if (isEmpty) editor.replace(JSON.stringify({ [SHOWN_IN]: location }));
    else {
      editor.filter('{', (member) => member !== SHOWN_IN);
      editor.append(SHOWN_IN, JSON.stringify(location));
    }
    return true;
  });
  const marked = editor.result();
  return seal({ json: marked, event: parseStored(marked) });
}

/**
 * An answer names no source, so several questions can have its id. A closed one is left to its
 * agent, which acknowledges a retry again and rejects anything else.
 */
async function findOpenQuestions(log: EventLog, session: string, id: string): Promise<WireEvent[]> {
  await log.shared?.sync();
  const hint = { sessions: new Set([session]), typePrefixes: ['attention.'] };
  const bySource = new Map<string, WireEvent>();
  for await (const items of log.replay({ type: 'all' }, log.offset(), hint)) {
    for (const item of items) {
      if (item.type !== 'event') continue;
      const event = attributesOf(item.wire);
      if (event.session !== session) continue;
      if (event.type === QUESTION && event.id === id) bySource.set(event.source, item.wire);
      if (REQUEST_ENDS.has(event.type) && event.subject === id) bySource.delete(event.source);
    }
  }
  return [...bySource.values()];
}

function toKey(session = '', id = ''): string {
  return JSON.stringify([session, id]);
}

// An agent doesn't know that a server has hidden a part of its question, and would accept any
// Allow. So the stored question is marked, and each answer is checked against that mark.
import { isOutsidePrefixes, type Principal } from '@aepkit/access/internal/principal';
import type { AepEvent, JsonObject, WireEvent } from '@aepkit/envelope';
import { attributesOf, parseStored, seal } from '@aepkit/envelope/internal';
import {
  gateTrusted,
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
import type { Admission, CommittedBatch } from './event-log.js';
import type { HubState } from './hub-state.js';
import {
  MAX_QUESTIONS,
  MAX_TOTAL_CHARS,
  OpenQuestions,
  QUESTION,
  toKey,
} from './open-questions.js';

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

export class HiddenQuestions {
  /** Set by a server with previews: whether a caller can load a stored question's real text. */
  hasPreview: ((question: AepEvent, caller: Principal) => boolean) | undefined;
  readonly #hub: HubState;
  readonly #open: OpenQuestions;
  readonly #originals = new BoundedMap<Original>(MAX_QUESTIONS, { maxSize: MAX_TOTAL_CHARS });

  constructor(hub: HubState) {
    this.#hub = hub;
    this.#open = new OpenQuestions(hub.options.events);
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

  /** Keeps the real text of the questions that have just been stored with a preview of ours. */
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
      if (!isShownWhole(data) || this.#originals.has(key)) continue;
      if (shownIn(stored.event.data) !== 'preview') continue;
      const members = Object.entries(data ?? {}).filter(([name]) => isQuestionMember(name));
      const request = Object.fromEntries(members);
      this.#originals.set(key, { request, sender }, original.json.length);
    }
    this.#forgetClosed(copies);
  }

  observe(batch: CommittedBatch): void {
    this.#open.observe(batch);
    this.#forgetClosed(batch.events);
  }

  /** Returns the real text of an open question that's marked as having a preview. */
  find(session: string, id: string): Original | undefined {
    return this.#originals.get(toKey(session, id));
  }

  /**
   * Refuses a command that may allow what its sender can't see.
   *
   * @throws HubError `unavailable` if the log fails
   */
  async check({ event }: WireEvent, caller: Principal): Promise<Refused | undefined> {
    const { type, session = '', subject = '', data } = event;
    if (type !== 'control.attention.respond' || own(data?.answer, 'option') === 'deny') return;
    // The router refuses these all alike. Our refusal would reveal a neighbor's question.
    if (isOutsidePrefixes(caller, session)) return;

    const open = await callLog(() => this.#open.find(session, subject));
    const questions = open.filter((question) => mayAllow(question.event, data?.answer));
    const copies = caller.checksShownText ? questions : await this.#lowerFor(caller, questions);
    return copies.every((copy) => this.#canSee(copy.event, caller)) ? undefined : DENY_ONLY;
  }

  async #lowerFor(caller: Principal, questions: readonly WireEvent[]): Promise<WireEvent[]> {
    const { ceiling = 'full' } = caller;
    const pipeline = ceiling === 'redacted' ? this.#hub.redaction : undefined;
    if (pipeline !== undefined) return await pipeline.redactAll(questions, caller);
    const copies = questions.map((question) => gateTrusted(question, ceiling));
    return this.mark(questions, copies);
  }

  #forgetClosed(events: readonly WireEvent[]): void {
    if (this.#originals.size === 0) return;
    for (const { type, session, subject } of events.map(attributesOf)) {
      if (REQUEST_ENDS.has(type)) this.#originals.delete(toKey(session, subject));
    }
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

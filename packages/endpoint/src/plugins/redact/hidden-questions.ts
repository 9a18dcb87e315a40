// An agent doesn't know that the server has hidden a part of its question, and would accept any
// Allow. So the server remembers the question, and refuses an Allow from whoever can't see it.
import type { Principal } from '@aepkit/access';
import { checkAnswer } from '@aepkit/client/control';
import { RESPOND } from '@aepkit/client/internal/control';
import type { AepEvent, JsonObject, WireEvent } from '@aepkit/envelope';
import { attributesOf, headOf } from '@aepkit/envelope/internal';
import { HubError, type Ingress } from '@aepkit/hub';
import {
  isShownWhole,
  needsWholeText,
  REQUEST_ENDS,
  SHOWN_IN,
  shownIn,
} from '@aepkit/taxonomy/internal';
import { BoundedMap, defined } from '@aepkit/utils';

const MAX_QUESTIONS = 10_000;
const MAX_TOTAL_CHARS = 16 * 1024 ** 2;

/** An open question, as it was before its secrets were removed. It's only ever in memory. */
export interface HiddenQuestion {
  /** Its `kind`, `prompt`, `options` and `fields`. */
  readonly request: JsonObject;
  readonly sender: string;
}

interface Entry {
  readonly request: JsonObject;
  readonly source: string;
  /** Only set if a preview can show the question. */
  readonly sender?: string | undefined;
}

export class HiddenQuestions {
  readonly #entries = new BoundedMap<Entry>(MAX_QUESTIONS, { maxSize: MAX_TOTAL_CHARS });

  /** Remembers an Event that has just been stored as `copy`, if it's an altered question. */
  add({ event }: WireEvent, { event: copy }: WireEvent, sender: string): void {
    if (event.type !== 'attention.requested' || !isShownWhole(event.data)) return;
    if (copy.data !== undefined && isShownWhole(copy.data)) return;
    // Another source may reuse the id, to put harmless text in the place of the real one.
    const earlier = this.#entries.get(toKey(event.session, event.id));
    if (earlier?.sender !== undefined || (earlier && earlier.source !== event.source)) return;
    this.#remember(event, shownIn(copy.data) === 'preview' ? sender : undefined);
  }

  /** Remembers the stored questions that are marked as hidden, since a replica may have done so. */
  addMarked(events: readonly WireEvent[]): void {
    for (const wire of events) {
      if (headOf(wire).type !== 'attention.requested') continue;
      const { event } = wire;
      const isKnown = this.#entries.has(toKey(event.session, event.id));
      if (!isKnown && event.data?.[SHOWN_IN] === 'terminal') this.#remember(event, undefined);
    }
  }

  /** Forgets the questions that these Events close. */
  observe(events: readonly WireEvent[]): void {
    if (this.#entries.size === 0) return;
    for (const event of events.map(attributesOf)) {
      if (REQUEST_ENDS.has(event.type)) this.#entries.delete(toKey(event.session, event.subject));
    }
  }

  find(session: string, id: string): HiddenQuestion | undefined {
    const entry = this.#entries.get(toKey(session, id));
    return entry?.sender === undefined
      ? undefined
      : { request: entry.request, sender: entry.sender };
  }

  /** @throws HubError `command-refused` if a command allows what its sender can't see */
  check(
    events: readonly WireEvent[],
    { principal, via }: Ingress,
    mayPreview: ((caller: Principal) => boolean) | undefined,
  ): void {
    // A command is alone in its batch.
    const [first] = events;
    if (via !== 'connection' || first === undefined || headOf(first).type !== RESPOND) return;
    const command = first.event;
    const entry = this.#entries.get(toKey(command.session, command.subject));
    if (entry === undefined) return;
    if (entry.sender !== undefined && mayPreview?.(principal) === true) return;

    const checked = checkAnswer({ data: entry.request }, command.data?.answer);
    // An answer that we can't read may still mean Allow to the agent.
    const option = checked.type === 'valid' ? checked.answer.option : undefined;
    if (!needsWholeText(entry.request, option)) return;
    const detail =
      'part of this request is hidden, so you can only deny it here. Allow it where all of it is shown';
    const refusal = { type: 'refused', code: 'unauthorized', detail } as const;
    throw new HubError('command-refused', detail, { index: 0, refusal });
  }

  #remember({ session, id, source, data }: AepEvent, sender: string | undefined): void {
    const { kind, prompt, options, fields } = data ?? {};
    const request = defined({ kind, prompt, options, fields });
    const size = JSON.stringify(request).length;
    this.#entries.set(toKey(session, id), { request, source, sender }, size);
  }
}

function toKey(session = '', id = ''): string {
  return JSON.stringify([session, id]);
}

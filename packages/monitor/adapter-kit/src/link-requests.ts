// Opens and closes requests: the questions of an agent to a person.
import { digest, type JsonObject } from '@aepkit/envelope';
import { captureRank } from '@aepkit/envelope/internal';
import { gateData } from '@aepkit/taxonomy';
import {
  ceilingOf,
  type OpenCall,
  type OpenRequest,
  toRequestMemory,
} from '@aepkit/taxonomy/producer';
import { defined, isObject, own } from '@aepkit/utils';

import type { EventWriter, InferredAttributes } from './event-writer.js';
import { answersByField } from './forms.js';
import type { RecordedEvent } from './hook-event.js';
import type { HookRecord } from './hook-record.js';
import type { HookSession } from './hook-session.js';
import { isSameAnswer, toBarePayload } from './sent-answers.js';

/**
 * A reminder of a permission prompt can arrive this long after the answer, in milliseconds. A later
 * reminder belongs to a new permission prompt.
 */
const LATE_REMINDER_MS = 2000;

/** Makes the Events about requests, for one hook call. */
export class RequestLinker {
  readonly #writer: EventWriter;
  readonly #record: HookRecord;
  readonly #session: HookSession;

  constructor(writer: EventWriter) {
    this.#writer = writer;
    this.#record = writer.record;
    this.#session = writer.session;
  }

  /**
   * Opens a request. Hooks report three kinds:
   *
   * - A full request names its tool or subject. `PermissionRequest` and `Elicitation` of Claude
   *   Code are examples.
   * - A reminder has `unless`. `Notification` of Claude Code reports a dialog that a full request
   *   reports as well, before or after it.
   * - A bare request has none of these. `Notification` of Gemini CLI and Copilot CLI is their only
   *   report of a permission prompt.
   */
  open(event: RecordedEvent): void {
    if (this.#isNeedlessReminder(event)) return;
    const { tool, subject } = event;
    const isReminder = event.unless !== undefined;
    const isBare = !isReminder && tool === undefined && subject === undefined;
    const askedCall =
      tool === undefined ? undefined : this.#session.findCall(tool, { preferUnasked: true });
    // A bare request is about the call that was reported last.
    const call = isBare ? this.#session.openCalls().at(-1) : askedCall;
    if (this.#isDuplicateRequest(event, call)) return;
    // An agent doesn't wait for our hook once another one has refused the call.
    if (askedCall?.callId !== undefined && this.#session.abandonedCalls.has(askedCall)) return;

    const run = this.#writer.findRun(event);
    // If the reminder came first, this request replaces it, because it says more.
    if (!isReminder) {
      for (const reminder of this.#openReminders(tool === undefined ? 'input' : 'permission')) {
        this.dismiss(reminder, 'auto', run);
      }
    }
    this.#writer.emit(defined({ subject: call?.name, ...event }), { run, cause: call?.id });
  }

  /**
   * Returns true only if it is certain. Different requests look the same at `none`, or if their
   * calls were not reported yet.
   */
  #isDuplicateRequest(event: RecordedEvent, call: OpenCall | undefined): boolean {
    if (event.data === undefined) return false;
    if (event.tool !== undefined && call === undefined) return false;
    return this.#session.requests().some((open) => open.call === call?.id && asksSame(open, event));
  }

  /**
   * Stored Events have no `unless`. So any open request without a call and a subject counts as a
   * reminder.
   */
  #openReminders(kind: string): readonly OpenRequest[] {
    return this.#session
      .requests()
      .filter(
        ({ call, memory }) =>
          memory.kind === kind && call === undefined && memory.subject === undefined,
      );
  }

  /**
   * Returns whether the dialog of a reminder is open already, or was just answered. `unless` lists
   * the kinds that this dialog can have.
   */
  #isNeedlessReminder({ unless = [] }: RecordedEvent): boolean {
    if (this.#session.requests().some(({ memory }) => unless.includes(memory.kind))) return true;
    return (
      unless.includes('permission') &&
      Math.abs(this.#record.time - this.#session.permissionAnsweredAt) < LATE_REMINDER_MS
    );
  }

  /**
   * Returns the open requests about a call. If the agent asked before it reported the call, a
   * single request about the same tool counts.
   */
  findAbout({ tool }: RecordedEvent, call: OpenCall | undefined): readonly OpenRequest[] {
    const linked = call === undefined ? [] : this.#session.requestsAbout(call.id);
    if (linked.length > 0) return linked;
    const unlinked = this.#session
      .requests()
      .filter((open) => open.call === undefined && isAboutTool(open, tool?.name));
    return unlinked.length === 1 ? unlinked : [];
  }

  /** Closes a request that a person has answered or left in the terminal. How is not known. */
  close(request: OpenRequest, how: 'answered' | 'dismissed'): void {
    if (how === 'answered') this.settle(request, {});
    else this.dismiss(request);
  }

  /**
   * Answers or dismisses a form. The hook does not know the id of the request, so it is found by
   * tool or subject.
   */
  answerForm(event: RecordedEvent): void {
    const { type, subject, tool, marks } = event;
    const call = this.#writer.findCall(event);
    const request =
      tool === undefined
        ? this.#session
            .requests()
            .findLast((open) => open.call === undefined && open.memory.subject === subject)
        : this.findAbout(event, call).find(({ memory }) => memory.kind === 'form');
    if (request === undefined) return;
    const run = call?.run ?? this.#writer.findRun(event);
    if (type === 'attention.resolved') {
      this.dismiss(request, 'dismissed', run);
      return;
    }

    const { fields = [] } = request.memory;
    const given = own(own(event.data, 'answer'), 'values');
    // The record may lack the chosen strings. Their marks, which are short digests, find them among
    // the choices.
    const values = marks === undefined ? given : answersByField(fields, given, marks);
    const data = {
      ...event.data,
      answer: isObject(values) && Object.keys(values).length > 0 ? { values } : {},
    };
    // `gateData` returns the same object if it finds no content to remove.
    const isOnlyMetadata =
      gateData(type, data, 'metadata', { agent: this.#record.agent, fields }) === data;
    const capture = isOnlyMetadata ? 'metadata' : event.capture;
    this.settle(request, data.answer, { run, capture });
  }

  /**
   * Closes a request with the answer that the agent has applied. Unless that answer was sent to it,
   * the person gave it in the interface of the agent (`oob`: out of band).
   */
  settle(
    { memory: { id } }: OpenRequest,
    answer: JsonObject,
    { run = this.#session.run?.id, capture = 'metadata' }: InferredAttributes = {},
  ): void {
    const sent = this.#session.sentAnswers.get(id);
    if (sent !== undefined && isSameAnswer(sent, answer)) this.#confirm(id);
    else this.#closeAsAnswered({ answer, via: 'oob' }, { subject: id, run, cause: id, capture });
  }

  #closeAsAnswered(data: JsonObject, attributes: InferredAttributes): void {
    const { subject, run } = attributes;
    const cause = this.#writer.emitInferred('attention.answered', data, attributes);
    this.#writer.emitInferred(
      'attention.resolved',
      { resolution: 'answered' },
      { subject, run, cause },
    );
  }

  /**
   * Closes a request without an answer (AEP-0002 §7.2).
   *
   * @param resolution `dismissed`: the person left the dialog or denied it in the agent. `auto`: it
   *   was closed without a person
   */
  dismiss(
    { memory: { id } }: OpenRequest,
    resolution: 'dismissed' | 'auto' = 'dismissed',
    run: string | undefined = this.#session.run?.id,
  ): void {
    this.#writer.emitInferred(
      'attention.resolved',
      { resolution },
      { subject: id, run, cause: id },
    );
  }

  /** Closes a request with the answer that was sent to it. */
  #confirm(id: string): void {
    const sent = this.#session.sentAnswers.get(id);
    if (sent === undefined) return;
    const level = captureRank(ceilingOf(this.#record, 'attention.answered'));
    const { whole } = sent;
    const { capture, data } =
      whole !== undefined && captureRank(whole.capture) <= level ? whole : toBarePayload(sent);
    const run = this.#session.request(id)?.run;
    this.#closeAsAnswered(data, { subject: id, run, cause: sent.command, capture });
  }

  /** The agent has continued without the call of a request. That confirms a denial. */
  closeAsNotRun(request: OpenRequest, resolution: 'dismissed' | 'auto' = 'dismissed'): void {
    const { id } = request.memory;
    if (this.#session.sentAnswers.get(id)?.option === 'deny') this.#confirm(id);
    else this.dismiss(request, resolution);
  }
}

/**
 * Returns the `answer` for an option. It is empty for forms and requests for input, which have no
 * options.
 */
export function answerTo(
  { memory: { kind } }: OpenRequest,
  option: string | undefined,
  text?: string,
): JsonObject {
  const isEmpty = option === undefined || kind === 'form' || kind === 'input';
  return isEmpty ? {} : defined({ option, text });
}

function asksSame({ memory, prompt }: OpenRequest, event: RecordedEvent): boolean {
  const { kind, subject, fields } = toRequestMemory(event);
  return (
    memory.kind === kind &&
    memory.subject === subject &&
    prompt === digest(own(event.data, 'prompt') ?? null) &&
    JSON.stringify(memory.fields) === JSON.stringify(fields)
  );
}

/**
 * A request that names a tool can be of any kind: a tool that asks questions has a form, and at
 * `none` the kind is unknown. Without a name, only a permission prompt is about a tool.
 */
function isAboutTool(
  { memory: { kind, subject } }: OpenRequest,
  tool: string | undefined,
): boolean {
  return subject === tool && (tool !== undefined || kind === 'permission');
}

import { digest, type JsonObject } from '@aepkit/envelope';
import { captureRank } from '@aepkit/envelope/internal';
import { gateData } from '@aepkit/taxonomy';
import {
  ceilingOf,
  type OpenCall,
  type OpenRequest,
  toRequestMemory,
} from '@aepkit/taxonomy/internal';
import { defined, isObject, own } from '@aepkit/utils';

import type { EventWriter, InferredAttributes } from './event-writer.js';
import { answersByField } from './forms.js';
import type { RecordedEvent } from './hook-event.js';
import type { HookRecord } from './hook-record.js';
import type { HookSession } from './hook-session.js';
import { isSameAnswer, toBarePayload } from './sent-answers.js';

/** A reminder can arrive this long after its prompt was answered. Any later, it's a new prompt. */
const LATE_REMINDER_MS = 2000;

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
   * - A full request has a tool or subject, like Claude Code's `PermissionRequest` and
   *   `Elicitation`.
   * - A reminder has `unless`, like Claude Code's `Notification`. A full request reports the same
   *   dialog, either earlier or later.
   * - A bare request has none of these. Gemini CLI and Copilot CLI only report permission prompts
   *   this way.
   */
  open(event: RecordedEvent): void {
    if (this.#isRedundantReminder(event)) return;
    const { tool, subject } = event;
    const isReminder = event.unless !== undefined;
    const isBare = !isReminder && tool === undefined && subject === undefined;
    const askedCall =
      tool === undefined ? undefined : this.#session.findCall(tool, { preferUnasked: true });
    // A bare request refers to the most recent call.
    const call = isBare ? this.#session.openCalls().at(-1) : askedCall;
    if (this.#isDuplicateRequest(event, call)) return;
    // An agent doesn't wait for our hook once another one has refused the call.
    if (askedCall?.callId !== undefined && this.#session.abandonedCalls.has(askedCall)) return;

    const run = this.#writer.findRun(event);
    // A full request supersedes an earlier reminder.
    if (!isReminder) {
      for (const reminder of this.#openReminders(tool === undefined ? 'input' : 'permission')) {
        this.dismiss(reminder, 'auto', run);
      }
    }
    this.#writer.emit(defined({ subject: call?.name, ...event }), { run, cause: call?.id });
  }

  /**
   * Errs toward false, since distinct requests look alike at the `none` level, or before their
   * calls are reported.
   */
  #isDuplicateRequest(event: RecordedEvent, call: OpenCall | undefined): boolean {
    if (event.data === undefined) return false;
    if (event.tool !== undefined && call === undefined) return false;
    return this.#session
      .requests()
      .some((open) => open.call === call?.id && isSameRequest(open, event));
  }

  /** `unless` isn't stored, so any open request with neither call nor subject is a reminder. */
  #openReminders(kind: string): readonly OpenRequest[] {
    return this.#session
      .requests()
      .filter(
        ({ call, memory }) =>
          memory.kind === kind && call === undefined && memory.subject === undefined,
      );
  }

  /** Returns whether a reminder's dialog is already open, or was just answered. */
  #isRedundantReminder({ unless = [] }: RecordedEvent): boolean {
    if (this.#session.requests().some(({ memory }) => unless.includes(memory.kind))) return true;
    return (
      unless.includes('permission') &&
      Math.abs(this.#record.time - this.#session.permissionAnsweredAt) < LATE_REMINDER_MS
    );
  }

  /**
   * Returns a call's open requests. In case the agent asked before reporting the call, falls back
   * to an unambiguous request for the same tool.
   */
  findForCall({ tool }: RecordedEvent, call: OpenCall | undefined): readonly OpenRequest[] {
    const linked = call === undefined ? [] : this.#session.requestsForCall(call.id);
    if (linked.length > 0) return linked;
    const unlinked = this.#session
      .requests()
      .filter((open) => open.call === undefined && isAboutTool(open, tool?.name));
    return unlinked.length === 1 ? unlinked : [];
  }

  /** Answers or dismisses a form. Hooks don't know request ids, so match by tool or subject. */
  answerForm(event: RecordedEvent): void {
    const { type, subject, tool, marks } = event;
    const call = this.#writer.findCall(event);
    const request =
      tool === undefined
        ? this.#session
            .requests()
            .findLast((open) => open.call === undefined && open.memory.subject === subject)
        : this.findForCall(event, call).find(({ memory }) => memory.kind === 'form');
    if (request === undefined) return;
    const run = call?.run ?? this.#writer.findRun(event);
    if (type === 'attention.resolved') {
      this.dismiss(request, 'dismissed', run);
      return;
    }

    const { fields = [] } = request.memory;
    const reportedValues = own(own(event.data, 'answer'), 'values');
    // The chosen strings may have been stripped from the record, so recover them from their marks.
    const values =
      marks === undefined ? reportedValues : answersByField(fields, reportedValues, marks);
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
   * Closes a request with the answer that the agent applied. Unless we sent that answer, the user
   * gave it out of band (`oob`), in the agent's own UI.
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
   * @param resolution `dismissed` if the user closed or denied the dialog, `auto` if nobody did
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

  /** Closes a request with the answer that we sent. */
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

  /** The agent moved on without running the call, which confirms any denial that we sent. */
  closeAsNotRun(request: OpenRequest, resolution: 'dismissed' | 'auto' = 'dismissed'): void {
    const { id } = request.memory;
    if (this.#session.sentAnswers.get(id)?.option === 'deny') this.#confirm(id);
    else this.dismiss(request, resolution);
  }
}

/**
 * Builds the `answer` for an option. Forms and input requests have no options, so theirs is empty.
 */
export function buildAnswer(
  { memory: { kind } }: OpenRequest,
  option: string | undefined,
  text?: string,
): JsonObject {
  const isEmpty = option === undefined || kind === 'form' || kind === 'input';
  return isEmpty ? {} : defined({ option, text });
}

function isSameRequest({ memory, prompt }: OpenRequest, event: RecordedEvent): boolean {
  const { kind, subject, fields } = toRequestMemory(event);
  return (
    memory.kind === kind &&
    memory.subject === subject &&
    prompt === digest(own(event.data, 'prompt') ?? null) &&
    JSON.stringify(memory.fields) === JSON.stringify(fields)
  );
}

/**
 * A request that names a tool can be of any kind, since question tools use forms and the kind is
 * unknown at `none`. Without a name, only permission prompts qualify.
 */
function isAboutTool(
  { memory: { kind, subject } }: OpenRequest,
  tool: string | undefined,
): boolean {
  return subject === tool && (tool !== undefined || kind === 'permission');
}

// Hooks report single moments: they omit ends, repeat each other, and do not know the ids of
// earlier Events. This file fills in `run` and `cause`, drops duplicates, and adds the missing
// ends. A run is a turn. A call is a tool call. A request is a question to a person. `none` is the
// capture level without any `data`.
import { captureRank, digest, type JsonObject, type WireEvent } from '@aepkit/envelope';
import { gateData } from '@aepkit/taxonomy';
import {
  ceilingOf,
  type OpenCall,
  type OpenRequest,
  RUN_ENDS,
  TOOL_ENDS,
  toRequestMemory,
  UNFINISHED,
  unfinishedCall,
} from '@aepkit/taxonomy/producer';
import { defined, isObject, own, ownString } from '@aepkit/utils';

import { answersByField } from './forms.js';
import type { PlaceOptions } from './hook-adapter.js';
import type { Payload, RecordedEvent } from './hook-event.js';
import type { HookRecord } from './hook-record.js';
import { dataDigest, type HookSession } from './hook-session.js';
import { idAfter } from './idempotency-key.js';
import { ADDED_PROMPT } from './prompts.js';
import { BACKGROUND, CONTINUED, OTHER_ANSWER, PROPOSED_END } from './run-events.js';
import { isSameAnswer, toBarePayload } from './sent-answers.js';

/**
 * A reminder of a permission prompt can arrive this long after the answer, in milliseconds. A later
 * reminder belongs to a new permission prompt.
 */
const LATE_REMINDER_MS = 2000;

/** How the Events of a hook call are made. */
export interface LinkOptions extends PlaceOptions {
  readonly session: HookSession;
  readonly createId: () => string;
  /** Whether a call belongs to the run that it names and to no other. */
  readonly namedRuns: boolean;
}

/**
 * Makes the Events of a hook call: links them to what is open in the session, and closes what they
 * end.
 */
export function linkEvents(record: HookRecord, options: LinkOptions): readonly WireEvent[] {
  const linker = new Linker(record, options);
  for (const event of record.events) linker.add(event);
  linker.endCalls(record.endedCalls ?? []);
  return linker.events;
}

type Link = Readonly<Partial<Record<'run' | 'cause', string | undefined>>>;

/** Attributes of an Event that no hook reports. */
interface InferredAttributes extends Link {
  readonly subject?: string | undefined;
  readonly capture?: RecordedEvent['capture'];
}

/** Collects the Events of one hook call. */
export class Linker {
  readonly events: WireEvent[] = [];
  readonly #record: HookRecord;
  readonly #options: LinkOptions;
  readonly #session: HookSession;
  /**
   * Whether the next `tool.requested` of this hook call repeats an open call. Qwen Code reports a
   * call with its permission prompt, without an id. Once the call is allowed, another hook reports
   * the answer and then the same call with an id, so `isDuplicate` cannot match the two.
   */
  #isNextCallRepeated = false;

  constructor(record: HookRecord, options: LinkOptions) {
    this.#record = record;
    this.#options = options;
    this.#session = options.session;
  }

  add(event: RecordedEvent): void {
    const { type } = event;
    if (type.startsWith('run.') && this.#isImportedRun()) return;

    if (type === 'run.started') this.#startRun(event);
    else if (RUN_ENDS.has(type)) this.#endRun(event);
    else if (type === 'session.ended') this.#endSession(event);
    else if (this.#isDuplicate(event)) return;
    else this.#addOther(event);
    if (type === 'session.compacted') this.#endCompaction();

    // If too many calls are open, give up the oldest one.
    const overdue = this.#session.overdueCall();
    if (overdue !== undefined) this.#markUnfinished(overdue);
  }

  /**
   * Closes the tool calls with these ids. For a call that a person has denied, no other hook
   * reports an end.
   */
  endCalls(ids: readonly string[]): void {
    for (const id of ids) {
      // Only the id is known, so a match by name does not count.
      const call = this.#session.findCall({ name: '', call: id });
      if (call?.callId !== id) continue;
      for (const request of this.#session.requestsAbout(call.id)) this.#closeAsNotRun(request);
      if (!call.unfinished) this.#markUnfinished(call);
    }
  }

  /** Closes a request that a person has answered or left in the terminal. How is not known. */
  close(request: OpenRequest, how: 'answered' | 'dismissed'): void {
    if (how === 'answered') this.#settle(request, {});
    else this.#dismiss(request);
  }

  /** Finishes the open run as its last `Stop` has proposed, if there is such a proposal. */
  confirmEnd(): void {
    const { run, proposedEnd } = this.#session;
    if (run === undefined || proposedEnd === undefined) return;
    const end = { type: 'run.finished', ...proposedEnd.payload, endsCalls: true };
    this.#closeWithRun(end);
    this.#emit(end, { run: run.id, cause: run.event }, proposedEnd.time);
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
  #closeAsNotRun(request: OpenRequest): void {
    const { id } = request.memory;
    if (this.#session.sentAnswers.get(id)?.option === 'deny') this.#confirm(id);
    else this.#dismiss(request);
  }

  /**
   * If the run ended after the time of this hook call, an import of the transcript has added the
   * run already.
   */
  #isImportedRun(): boolean {
    const { run, time } = this.#record;
    if (run === undefined || run === this.#session.run?.id) return false;
    return this.#session.hasEndedAfter(run, time);
  }

  #isDuplicate(event: RecordedEvent): boolean {
    if (event.type === 'tool.requested' && this.#isNextCallRepeated) return true;
    // Hooks that are installed twice report a call twice, with the same ids.
    return this.#session.isDuplicate(event, this.#record.time);
  }

  #addOther(event: RecordedEvent): void {
    const { type } = event;
    if (TOOL_ENDS.has(type)) {
      this.#endCall(event);
    } else if (type === 'attention.requested') {
      this.#openRequest(event);
    } else if (isPermissionAnswer(event)) {
      this.#answerPermission(event);
    } else if (type === 'attention.answered' || type === 'attention.resolved') {
      this.#answerForm(event);
    } else if (type === 'delegation.subagent.stopped') {
      this.#emit(event, { run: this.#findRun(event), cause: this.#session.findCause(event) });
    } else {
      if (type === 'tool.requested' && event.data?.subagent === undefined) this.#withdrawEnd();
      this.#emit(event, { run: this.#findRun(event) });
    }
  }

  /** A compaction that a person has asked for is a run of its own. */
  #endCompaction(): void {
    const { run } = this.#session;
    if (run?.isCompaction !== true) return;
    this.#emitInferred('run.finished', {}, { run: run.id, cause: run.event });
  }

  #startRun(event: RecordedEvent): void {
    const { run } = this.#record;
    // The user's prompt starts no run if it adds to the open run, was reported twice, or names a
    // run that has ended.
    if (run !== undefined) {
      if (run === this.#session.run?.id) {
        this.#addPrompt(event, run);
        return;
      }
      if (this.#options.namedRuns && this.#session.hasEnded(run)) return;
    }
    if (this.#continueRun(event)) return;

    this.confirmEnd();
    for (const request of this.#session.requests()) {
      // The user's prompt answers a request for input. The user has left any other request without
      // an answer.
      if (request.memory.kind === 'input' && request.call === undefined) this.#settle(request, {});
      else this.#dismiss(request);
    }
    this.#markAllUnfinished();
    // An interrupted turn has no hook for its end.
    this.#cancelRun();
    // If the agent has no new name for the run, use the idempotency key of the hook call. It stays
    // the same if the call arrives again.
    this.#emit(event, {
      run: this.#namedRunUnlessEnded() ?? this.#record.key ?? this.#options.createId(),
    });
  }

  /** Continues the open run if the prompt is the notice of a background task. */
  #continueRun({ data }: RecordedEvent): boolean {
    const { run } = this.#session;
    if (run === undefined || data?.trigger !== 'agent' || this.#options.namedRuns) return false;
    this.#withdrawEnd();
    this.#emitInferred(this.#vendorType(CONTINUED), {}, { subject: this.#record.run, run: run.id });
    return true;
  }

  /** Stores a prompt that a person has typed during a run. It is content as a whole. */
  #addPrompt({ data, capture }: RecordedEvent, run: string): void {
    const text = ownString(data, 'prompt');
    if (text === undefined || data?.trigger !== 'user') return;
    // Hooks that are installed twice report each prompt twice.
    if (this.#session.isLatestPrompt(text)) return;

    const type = this.#vendorType(ADDED_PROMPT);
    if (captureRank(ceilingOf(this.#record, type)) < captureRank(capture)) return;
    this.#emit({ type, capture, data: { text } }, { run });
  }

  #endRun(event: RecordedEvent): void {
    const open = this.#session.run;
    const run = this.#exactRun() ?? open?.id ?? this.#namedRunUnlessEnded();
    if (run === undefined || this.#session.hasEnded(run)) {
      this.#addLateAnswer(event);
      return;
    }
    if (open?.id === run && this.#proposeEnd(event, run)) return;
    // The end of another run says nothing about what is open in this one.
    if (open === undefined || open.id === run) this.#closeWithRun(event);
    this.#emit(event, { run, cause: open?.id === run ? open.event : undefined });
  }

  /** Returns whether the end of the open run has to wait for its confirmation. */
  #proposeEnd(end: RecordedEvent, run: string): boolean {
    const { proposedEnd } = this.#session;
    const isFinished = end.type === 'run.finished';
    const isSame = isFinished && dataDigest(end) === dataDigest(proposedEnd?.payload ?? {});
    if (!isSame) this.#withdrawEnd();

    const hasBackgroundWork = end.hasBackgroundWork === true;
    if (!isFinished || !(hasBackgroundWork || this.#options.isObserved === true)) return false;
    const subject = hasBackgroundWork ? BACKGROUND : undefined;
    this.#emitAnswer(PROPOSED_END, end, { subject, run });
    return true;
  }

  /** The agent has continued after `Stop`. What it said there is not its last answer. */
  #withdrawEnd(): void {
    const { run, proposedEnd } = this.#session;
    if (run === undefined || proposedEnd === undefined) return;
    this.#emitAnswer(OTHER_ANSWER, proposedEnd.payload, { run: run.id });
  }

  /** A hook has made the agent continue, but nothing showed that before the run had finished. */
  #addLateAnswer(end: RecordedEvent): void {
    const { finishedRun } = this.#session;
    if (end.isRepeated !== true || finishedRun === undefined) return;
    // Hooks that are installed twice report each answer twice.
    if (finishedRun.answer === dataDigest(end)) return;
    this.#emitAnswer(OTHER_ANSWER, end, { run: finishedRun.id });
  }

  /** Makes a vendor Event with the payload of a `run.finished`, which has the same category. */
  #emitAnswer(
    name: string,
    { capture, data }: Payload,
    { subject, run }: InferredAttributes,
  ): void {
    this.#emit(defined({ type: this.#vendorType(name), subject, capture, data }), { run });
  }

  /**
   * Tool calls can outlast their run, and so can their requests. A permission prompt without a call
   * ends with the run.
   */
  #closeWithRun(end: RecordedEvent): void {
    const endsCalls = end.endsCalls === true || end.type === 'run.cancelled';
    for (const request of this.#session.requests()) {
      const isWithoutCall = request.call === undefined && request.memory.kind === 'permission';
      if (!endsCalls && !isWithoutCall) continue;
      // The person may have interrupted a call that they had allowed in the terminal.
      if (end.type === 'run.cancelled') this.#dismiss(request);
      else this.#closeAsNotRun(request);
    }
    if (endsCalls) this.#markAllUnfinished();
  }

  /**
   * A session has one `session.ended` (AEP-0002 §2.5), so the end of a resumed one has a type of
   * its own.
   */
  #endSession(event: RecordedEvent): void {
    this.confirmEnd();
    for (const request of this.#session.requests()) this.#dismiss(request);
    this.#markAllUnfinished();
    this.#cancelRun();
    if (!this.#session.ended) this.#emit(event);
    else if (this.#session.resumed) {
      this.#emit({ ...event, type: this.#vendorType('session.ended') });
    }
  }

  #endCall(event: RecordedEvent): void {
    const call = this.#findCall(event);
    const run = call?.run ?? this.#findRun(event);
    for (const request of this.#requestsAbout(event, call)) {
      // A rule of the agent has denied the call, so no person was needed.
      if (event.type === 'tool.denied') this.#dismiss(request, 'auto', run);
      // A tool that ran was allowed to.
      else this.#settle(request, answerTo(request, 'allow'), { run });
    }
    this.#emit(event, { run, cause: call?.id });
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
  #openRequest(event: RecordedEvent): void {
    if (this.#isNeedlessReminder(event)) return;
    const { tool, subject } = event;
    const isReminder = event.unless !== undefined;
    const isBare = !isReminder && tool === undefined && subject === undefined;
    const askedCall =
      tool === undefined ? undefined : this.#session.findCall(tool, { preferUnasked: true });
    // A bare request is about the call that was reported last.
    const call = isBare ? this.#session.openCalls().at(-1) : askedCall;
    if (this.#isDuplicateRequest(event, call)) return;

    const run = this.#findRun(event);
    // If the reminder came first, this request replaces it, because it says more.
    if (!isReminder) {
      for (const reminder of this.#openReminders(tool === undefined ? 'input' : 'permission')) {
        this.#dismiss(reminder, 'auto', run);
      }
    }
    this.#emit(defined({ subject: call?.name, ...event }), { run, cause: call?.id });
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
   * Records that a person has allowed or denied a call in the terminal. At `none` the Event has no
   * data, so `option` is undefined and the call stays open.
   */
  #answerPermission(event: RecordedEvent): void {
    const call = this.#findCall(event);
    const option = ownString(own(event.data, 'answer'), 'option');
    const [request] = this.#requestsAbout(event, call);
    if (request !== undefined) {
      // A denied form has no answer, and so must not confirm the values that were sent.
      const isDeclined = option === 'deny' && request.memory.kind === 'form';
      if (isDeclined) this.#dismiss(request, 'dismissed', call?.run);
      else this.#settle(request, answerTo(request, option), { run: call?.run });
    }
    if (call === undefined || call.unfinished) return;
    if (option === 'deny') {
      this.#markUnfinished(call);
      return;
    }
    // Without a request or a digest, only the name of the tool has matched. That could be another
    // call.
    const isCertain = request !== undefined || call.digest !== undefined;
    this.#isNextCallRepeated = call.callId === undefined && isCertain;
  }

  /**
   * Answers or dismisses a form. The hook does not know the id of the request, so it is found by
   * tool or subject.
   */
  #answerForm(event: RecordedEvent): void {
    const { type, subject, tool, marks } = event;
    const call = this.#findCall(event);
    const request =
      tool === undefined
        ? this.#session
            .requests()
            .findLast((open) => open.call === undefined && open.memory.subject === subject)
        : this.#requestsAbout(event, call).find(({ memory }) => memory.kind === 'form');
    if (request === undefined) return;
    const run = call?.run ?? this.#findRun(event);
    if (type === 'attention.resolved') {
      this.#dismiss(request, 'dismissed', run);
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
    this.#settle(request, data.answer, { run, capture });
  }

  /**
   * Closes a request with the answer that the agent has applied. Unless that answer was sent to it,
   * the person gave it in the interface of the agent (`oob`: out of band).
   */
  #settle(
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
    const cause = this.#emitInferred('attention.answered', data, attributes);
    this.#emitInferred('attention.resolved', { resolution: 'answered' }, { subject, run, cause });
  }

  /**
   * Closes a request without an answer (AEP-0002 §7.2).
   *
   * @param resolution `dismissed`: the person left the dialog or denied it in the agent. `auto`: it
   *   was closed without a person
   */
  #dismiss(
    { memory: { id } }: OpenRequest,
    resolution: 'dismissed' | 'auto' = 'dismissed',
    run = this.#session.run?.id,
  ): void {
    this.#emitInferred('attention.resolved', { resolution }, { subject: id, run, cause: id });
  }

  #markAllUnfinished(): void {
    for (const call of this.#session.openCalls()) this.#markUnfinished(call);
  }

  #markUnfinished(call: OpenCall): void {
    const { data, ...link } = unfinishedCall(call);
    this.#emitInferred(this.#vendorType(UNFINISHED), data, link);
  }

  #cancelRun(): void {
    const { run } = this.#session;
    if (run !== undefined) {
      this.#emitInferred('run.cancelled', {}, { run: run.id, cause: run.event });
    }
  }

  /** Makes an Event that no hook reports. */
  #emitInferred(
    type: string,
    data: JsonObject,
    { subject, capture = 'metadata', ...link }: InferredAttributes,
  ): string {
    const isHidden = ceilingOf(this.#record, type) === 'none';
    const payload = isHidden ? { capture: 'none' as const } : { capture, data };
    return this.#emit(defined({ type, subject, ...payload }), link);
  }

  #vendorType(name: string): string {
    return `x.${this.#record.agent}.${name}`;
  }

  #emit(event: RecordedEvent, link: Link = {}, time = this.#record.time): string {
    const { key: idempotencyKey } = this.#record;
    const id =
      idempotencyKey === undefined
        ? this.#options.createId()
        : idAfter(idempotencyKey, this.events.length);
    this.events.push(this.#session.place(event, { ...link, id, time }));
    return id;
  }

  #findCall({ tool }: RecordedEvent): OpenCall | undefined {
    return tool === undefined ? undefined : this.#session.findCall(tool);
  }

  /**
   * Returns the open requests about a call. If the agent asked before it reported the call, a
   * single request about the same tool counts.
   */
  #requestsAbout({ tool }: RecordedEvent, call: OpenCall | undefined): readonly OpenRequest[] {
    const linked = call === undefined ? [] : this.#session.requestsAbout(call.id);
    if (linked.length > 0) return linked;
    const unlinked = this.#session
      .requests()
      .filter((open) => open.call === undefined && isAboutTool(open, tool?.name));
    return unlinked.length === 1 ? unlinked : [];
  }

  /**
   * Returns the run of an Event. A reliable name comes first, then the open run, then any other
   * name.
   */
  #findRun({ type, outsideRun }: RecordedEvent): string | undefined {
    if (outsideRun === true || type === 'session.started') return undefined;
    return this.#exactRun() ?? this.#session.run?.id ?? this.#namedRunUnlessEnded();
  }

  /** Returns the run that the hook names, if this agent's names are reliable. */
  #exactRun(): string | undefined {
    return this.#options.namedRuns ? this.#record.run : undefined;
  }

  #namedRunUnlessEnded(): string | undefined {
    const { run } = this.#record;
    return run === undefined || this.#session.hasEnded(run) ? undefined : run;
  }
}

/** The answer to a form can name a tool as well, but it comes with the `fields` of the form. */
function isPermissionAnswer({ type, tool, fields }: RecordedEvent): boolean {
  return type === 'attention.answered' && tool !== undefined && fields === undefined;
}

/**
 * Returns the `answer` for an option. It is empty for forms and requests for input, which have no
 * options.
 */
function answerTo({ memory: { kind } }: OpenRequest, option: string | undefined): JsonObject {
  return option === undefined || kind === 'form' || kind === 'input' ? {} : { option };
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

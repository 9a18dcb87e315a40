// Hooks are stateless: they miss ends, duplicate each other, and don't know the ids of earlier
// Events. This file fills in `run` and `cause`, drops duplicates, and infers the missing ends. For
// a run's states and the other stages, see docs/contributing/turns.md.
import type { WireEvent } from '@aepkit/envelope';
import { captureRank } from '@aepkit/envelope/internal';
import { UNREPORTED, type VendorName, vendorName } from '@aepkit/model/activity/vendor-events';
import {
  ceilingOf,
  type OpenCall,
  type OpenRequest,
  RUN_ENDS,
  TOOL_ENDS,
  UNFINISHED,
  unfinishedCall,
} from '@aepkit/taxonomy/internal';
import { defined, own, ownString } from '@aepkit/utils';

import { EventWriter, type InferredAttributes, type LinkOptions } from './event-writer.js';
import { BY_RULE, type Payload, type RecordedEvent } from './hook-event.js';
import type { HookRecord } from './hook-record.js';
import { dataDigest, type HookSession } from './hook-session.js';
import { buildAnswer, RequestLinker } from './link-requests.js';
import { BACKGROUND, CRASHED, UNANNOUNCED } from './run-events.js';

/** A prompt carried over into a new session can predate that session by this much. */
const FIRST_PROMPT_LEAD_MS = 10_000;
/** Events of these types are pointless once their content is stripped. */
const CONTENT_ONLY_TYPES = new Set<VendorName | undefined>([
  'message.replied',
  'tool.diffs',
  'tool.exited',
]);

/** Links a hook call's Events to what's open in the session, and closes whatever they end. */
export function linkEvents(record: HookRecord, options: LinkOptions): readonly WireEvent[] {
  const linker = new Linker(record, options);
  if (options.isRestarted === true) linker.crashRun(options.session.lastAt);
  for (const event of record.events) linker.add(event);
  linker.endCalls(record.endedCalls ?? []);
  return linker.events;
}

/** Collects the Events of one hook call. */
export class Linker {
  readonly requests: RequestLinker;
  readonly #writer: EventWriter;
  readonly #record: HookRecord;
  readonly #options: LinkOptions;
  readonly #session: HookSession;
  /**
   * Whether this hook call's next `tool.requested` repeats an open call. Qwen Code first reports a
   * call in its permission prompt, without an id. Once it's allowed, another hook reports the
   * answer and then the same call with an id, so `isDuplicate` can't match the two.
   */
  #isNextCallRepeated = false;

  constructor(record: HookRecord, options: LinkOptions) {
    this.#writer = new EventWriter(record, options);
    this.requests = new RequestLinker(this.#writer);
    this.#record = record;
    this.#options = options;
    this.#session = options.session;
  }

  get events(): readonly WireEvent[] {
    return this.#writer.events;
  }

  add(event: RecordedEvent): void {
    const { type } = event;
    if (type.startsWith('run.') && this.#isImportedRun() && !this.#isLatePrompt(event)) return;
    if (CONTENT_ONLY_TYPES.has(vendorName(type)) && event.data === undefined) return;
    if (this.#revealsRun(event)) this.#inferRun();

    if (type === 'run.started') this.#handlePrompt(event);
    else if (RUN_ENDS.has(type)) this.#endRun(event);
    else if (type === 'session.ended') this.#endSession(event);
    else if (isEndOfCalls(event)) this.#markAllUnfinished();
    else if (this.#isDuplicate(event)) return;
    else this.#addOther(event);
    if (type === 'session.compacted') this.#endCompaction();

    // If too many calls are open, give up on the oldest.
    const overdueCall = this.#session.overdueCall();
    if (overdueCall !== undefined) this.#markUnfinished(overdueCall);
  }

  /** Closes tool calls by id. No other hook reports the end of a call that the user denied. */
  endCalls(ids: readonly string[]): void {
    for (const id of ids) {
      // Only the id is known, so a match by name does not count.
      const call = this.#session.findCall({ name: '', call: id });
      if (call?.callId !== id) continue;
      for (const request of this.#session.requestsForCall(call.id)) {
        this.requests.closeAsNotRun(request);
      }
      this.#abandon(call);
    }
  }

  /** Finishes the open run if a `Stop` has proposed that. */
  confirmEnd(): void {
    const { run, proposedEnd } = this.#session;
    if (run === undefined || proposedEnd === undefined) return;
    const end = { type: 'run.finished', ...proposedEnd.payload, endsCalls: true };
    this.#closeWithRun(end);
    this.#writer.emit(end, { run: run.id, cause: run.event }, proposedEnd.time);
  }

  /**
   * Fails the open run because the agent's process is gone. Returns false if no run is open, or if
   * it had stopped and was only awaiting confirmation.
   */
  crashRun(time: number = this.#record.time): boolean {
    const { run, proposedEnd } = this.#session;
    if (run === undefined || proposedEnd?.hasBackgroundWork === false) return false;
    this.#withdrawEnd();
    for (const request of this.#session.requests()) this.requests.dismiss(request);
    this.#markAllUnfinished();
    // Unlike `data`, the subject survives at the `none` level.
    const attributes = { subject: CRASHED, severity: 'error', run: run.id, time } as const;
    this.#writer.emitInferred(
      'run.failed',
      { reason: CRASHED },
      { ...attributes, cause: run.event },
    );
    return true;
  }

  #isImportedRun(): boolean {
    const { run, time } = this.#record;
    if (run === undefined || run === this.#session.run?.id) return false;
    return this.#session.hasEndedAfter(run, time);
  }

  #isDuplicate(event: RecordedEvent): boolean {
    if (event.type === 'tool.requested' && this.#isNextCallRepeated) return true;
    if (event.isImplied === true) return this.#session.isLive;
    // Hooks that are installed twice report a call twice, with the same ids.
    return this.#session.isDuplicate(event, this.#record.time);
  }

  #addOther(event: RecordedEvent): void {
    const { type } = event;
    if (TOOL_ENDS.has(type)) {
      this.#endCall(event);
    } else if (type === 'attention.requested') {
      this.requests.open(event);
    } else if (isPermissionAnswer(event)) {
      this.#answerPermission(event);
    } else if (type === 'attention.answered' || type === 'attention.resolved') {
      this.requests.answerForm(event);
    } else if (vendorName(type) === 'tool.status' && event.tool !== undefined) {
      this.#setStatus(event);
    } else if (type === 'delegation.subagent.stopped') {
      this.#writer.emit(event, {
        run: this.#writer.findRun(event),
        cause: this.#session.findCause(event),
      });
    } else {
      if (this.#continuesAfterStop(event)) this.#withdrawEnd();
      this.#writer.emit(event, { run: this.#writer.findRun(event) });
    }
  }

  /** A call that only the transcript reports can arrive after a `Stop` that it preceded. */
  #continuesAfterStop({ type, data }: RecordedEvent): boolean {
    const isLate = this.#record.time < (this.#session.proposedEnd?.time ?? 0);
    return type === 'tool.requested' && data?.subagent === undefined && !isLate;
  }

  /** A manual compaction is a run of its own. */
  #endCompaction(): void {
    const { run } = this.#session;
    if (run?.isCompaction !== true) return;
    this.#writer.emitInferred('run.finished', {}, { run: run.id, cause: run.event });
  }

  /** Returns whether an Event from the main agent is the first sign of an unannounced run. */
  #revealsRun({ type, data }: RecordedEvent): boolean {
    const { run } = this.#record;
    const { unannouncedRuns, namedRuns } = this.#options;
    if (!unannouncedRuns || namedRuns || run === undefined) return false;
    // Without data, we can't rule out a subagent.
    const isMainAgentCall =
      type === 'tool.requested' && data !== undefined && data.subagent === undefined;
    // If the first thing we see is the end of a run, don't invent a start for it.
    const isEnd =
      (type === 'run.finished' || type === 'run.failed') && this.#session.boundaryAt > 0;
    return (isMainAgentCall || isEnd) && this.#session.isNewRun(run);
  }

  #inferRun(): void {
    this.#leaveRun();
    this.#writer.emitInferred('run.started', {}, { subject: UNANNOUNCED, run: this.#record.run });
  }

  #isLatePrompt({ subject }: RecordedEvent): boolean {
    return subject === UNANNOUNCED && this.#session.runsWithoutPrompt.has(this.#record.run ?? '');
  }

  /** Handles a prompt, which doesn't always start a run. */
  #handlePrompt(event: RecordedEvent): void {
    const { run } = this.#record;
    if (this.#isLatePrompt(event)) this.#emitPrompt('run.prompt', 'prompt', event, run);
    else if (run !== undefined && this.#isOldPrompt(event, run)) return;
    else if (run !== undefined && this.#session.isOpenRun(run)) this.#addPrompt(event);
    else if (!this.#continueRun(event)) this.#startRun(event);
  }

  #isOldPrompt({ subject }: RecordedEvent, run: string): boolean {
    const { namedRuns, unannouncedRuns } = this.#options;
    const leadMs = unannouncedRuns && !this.#session.hasRuns ? FIRST_PROMPT_LEAD_MS : 0;
    // A live session's transcript includes earlier turns, and is read more than once.
    const isPast = this.#record.time + leadMs < this.#session.boundaryAt;
    // With `unannouncedRuns`, runs are only named during an import, which does want earlier turns.
    const isNamed = namedRuns && (unannouncedRuns || subject !== UNANNOUNCED);
    if (isNamed) return this.#session.hasEnded(run);
    return subject === UNANNOUNCED && (isPast || !this.#session.isNewRun(run));
  }

  #startRun(event: RecordedEvent): void {
    this.#leaveRun();
    // Without a fresh run id from the agent, use the idempotency key, which is stable on retries.
    const run = this.#writer.namedRunUnlessEnded() ?? this.#record.key ?? this.#options.createId();
    const cause = this.#writer.emit(event, { run });

    const { earlyEnd } = this.#session;
    this.#session.earlyEnd = undefined;
    const hasEnded = earlyEnd !== undefined && earlyEnd.time > this.#record.time;
    if (hasEnded && event.subject === UNANNOUNCED) {
      this.#writer.emit(earlyEnd.event, { run, cause }, earlyEnd.time);
    }
  }

  /** Closes everything that's open before the next run starts. */
  #leaveRun(): void {
    this.confirmEnd();
    for (const request of this.#session.requests()) {
      // A new prompt answers a request for input, and abandons any other request.
      if (request.memory.kind === 'input' && request.call === undefined) {
        this.requests.settle(request, {});
      } else this.requests.dismiss(request);
    }
    this.#markAllUnfinished();
    // Esc fires no hook. Transcripts do record it, so there a missing end means the turn was cut
    // off. Nor has anyone stopped the turn of another process.
    const { namedRuns, isRunElsewhere = false } = this.#options;
    this.#cancelRun(namedRuns || isRunElsewhere ? UNREPORTED : undefined);
  }

  /** Continues the open run if the prompt is a notice from a background task. */
  #continueRun({ data }: RecordedEvent): boolean {
    const { run } = this.#session;
    if (run === undefined || data?.trigger !== 'agent' || this.#options.namedRuns) return false;
    // A new run id without a preceding `Stop` means that the open run was interrupted.
    if (this.#record.run !== undefined && this.#session.proposedEnd === undefined) return false;
    this.#withdrawEnd();
    const type = this.#writer.vendorType('run.continued');
    this.#writer.emitInferred(type, {}, { subject: this.#record.run, run: run.id });
    return true;
  }

  /** Stores a prompt that the user typed during a run. */
  #addPrompt(event: RecordedEvent): void {
    const { data } = event;
    if (data?.trigger !== 'user' || this.#options.readsQueue === true) return;
    // Hooks that are installed twice report each prompt twice.
    if (this.#session.isLatestPrompt(ownString(data, 'prompt') ?? '')) return;
    this.#emitPrompt('message.submitted', 'text', event, this.#session.run?.id);
  }

  /** Emits the prompt from a `run.started` as a vendor Event, whose entire payload is content. */
  #emitPrompt(name: VendorName, member: string, { data, capture }: Payload, run?: string): void {
    const text = ownString(data, 'prompt');
    const type = this.#writer.vendorType(name);
    const isAllowed = captureRank(ceilingOf(this.#record, type)) >= captureRank(capture);
    if (text === undefined || !isAllowed) return;
    this.#writer.emit({ type, capture, data: { [member]: text } }, { run });
  }

  /** `run.finished` is exempt, because in an observed session it's only a proposal. */
  #mayEndSubagent({ type }: RecordedEvent): boolean {
    const { unmarkedSubagents, isObserved = false } = this.#options;
    return unmarkedSubagents && isObserved && (type === 'run.failed' || type === 'run.cancelled');
  }

  #endRun(event: RecordedEvent): void {
    if (this.#mayEndSubagent(event)) return;
    const run = this.#writer.currentRun();
    if (run === undefined || this.#session.hasEnded(run)) {
      const { run: reportedRun, time } = this.#record;
      if (reportedRun === undefined) this.#session.earlyEnd = { event, time };
      // We missed the start of this turn, but its dialogs are gone regardless.
      if (run === undefined) this.#closeMainAgentRequests();
      this.#addLateAnswer(event);
    } else {
      this.#endKnownRun(event, run);
    }
  }

  #endKnownRun(event: RecordedEvent, run: string): void {
    const openRun = this.#session.run;
    // Esc interrupted work outside of any run, such as the user's own shell command.
    if (event.type === 'run.cancelled' && !this.#session.hasMentioned(run)) return;
    const isOpen = openRun?.id === run;
    if (isOpen && event.type !== 'run.cancelled') this.#closeMainAgentRequests();
    if (isOpen && this.#proposeEnd(event, run)) return;
    // The end of another run says nothing about what is open in this one.
    if (openRun === undefined || isOpen) this.#closeWithRun(event);
    this.#writer.emit(event, { run, cause: isOpen ? openRun.event : undefined });
  }

  /** A stopped agent shows no dialogs for its own calls, even if subagents are still working. */
  #closeMainAgentRequests(): void {
    if (this.#options.unmarkedSubagents) return;
    for (const request of this.#session.mainAgentRequests()) this.requests.closeAsNotRun(request);
  }

  /** Returns true if the end was stored as a proposal, to be confirmed later. */
  #proposeEnd(end: RecordedEvent, run: string): boolean {
    const { proposedEnd } = this.#session;
    const isFinished = end.type === 'run.finished';
    const isSame = isFinished && dataDigest(end) === dataDigest(proposedEnd?.payload ?? {});
    if (!isSame) this.#withdrawEnd();

    const hasBackgroundWork = end.hasBackgroundWork === true;
    if (!isFinished || !(hasBackgroundWork || this.#options.isObserved === true)) return false;
    const subject = hasBackgroundWork ? BACKGROUND : undefined;
    this.#emitAnswer('run.end_proposed', end, { subject, run });
    return true;
  }

  /** The agent continued after `Stop`, so keep what it said as an intermediate answer. */
  #withdrawEnd(): void {
    const { run, proposedEnd } = this.#session;
    if (run === undefined || proposedEnd === undefined) return;
    this.#emitAnswer('run.answer', proposedEnd.payload, { run: run.id });
  }

  /** A hook made the agent continue, but we only found out after the run had finished. */
  #addLateAnswer(end: RecordedEvent): void {
    const { finishedRun } = this.#session;
    if (end.isRepeated !== true || finishedRun === undefined) return;
    // Hooks that are installed twice report each answer twice.
    if (finishedRun.answer === dataDigest(end)) return;
    this.#emitAnswer('run.answer', end, { run: finishedRun.id });
  }

  /** Emits a `run.finished` payload as a vendor Event in the same capture category. */
  #emitAnswer(
    name: VendorName,
    { capture, data }: Payload,
    { subject, run }: InferredAttributes,
  ): void {
    this.#writer.emit(defined({ type: this.#writer.vendorType(name), subject, capture, data }), {
      run,
    });
  }

  /** Tool calls and their requests can outlive a run. A permission prompt with no call can't. */
  #closeWithRun(end: RecordedEvent): void {
    const endsCalls = end.endsCalls === true || end.type === 'run.cancelled';
    for (const request of this.#session.requests()) {
      const isWithoutCall = request.call === undefined && request.memory.kind === 'permission';
      if (!endsCalls && !isWithoutCall) continue;
      if (end.type !== 'run.cancelled') this.requests.closeAsNotRun(request);
      else if (this.#isRefused(request)) {
        this.requests.settle(request, buildAnswer(request, 'deny'));
      }
      // The user may have allowed the call in the terminal and then interrupted it.
      else this.requests.dismiss(request);
    }
    if (endsCalls) this.#markAllUnfinished();
  }

  /** Returns whether the user cancelled the run by denying this request in the terminal. */
  #isRefused(request: OpenRequest): boolean {
    const { commands, watchedTools } = this.#options;
    const { id, subject = '' } = request.memory;
    const { callId, isHeldBack } = this.#session.getRequestFacts(request);
    if (commands === undefined || callId === undefined || isHeldBack) return false;
    if (this.#session.isStopped(request.memory.run)) return false;
    if (!watchedTools.includes(subject) || this.#session.sentAnswers.has(id)) return false;
    return commands.every(({ value }) => value !== callId);
  }

  /** A session has only one `session.ended` (AEP-0002 §2.5), so later ends use a vendor type. */
  #endSession(event: RecordedEvent): void {
    if (this.#options.isRunElsewhere === true) return;
    this.confirmEnd();
    this.#handOver(event);
    for (const request of this.#session.requests()) this.requests.dismiss(request);
    this.#markAllUnfinished();
    this.#cancelRun();
    if (this.#options.isOpenElsewhere === true) return;
    if (!this.#session.ended) this.#writer.emit(event);
    else if (this.#session.resumed) {
      this.#writer.emit({ ...event, type: this.#writer.vendorType('session.ended') });
    }
  }

  #handOver({ handsOverAt }: RecordedEvent): void {
    const { run } = this.#session;
    const call = this.#session.openCalls().findLast(({ name }) => name === handsOverAt);
    if (run === undefined || call === undefined) return;
    for (const request of this.#session.requestsForCall(call.id)) {
      this.requests.settle(request, buildAnswer(request, 'allow'));
    }
    const { id, name, callId } = call;
    const data = { tool: defined({ name, call_id: callId }) };
    this.#writer.emitInferred('tool.completed', data, { subject: name, run: run.id, cause: id });
    this.#writer.emitInferred('run.finished', {}, { run: run.id, cause: run.event });
  }

  #endCall(event: RecordedEvent): void {
    const call = this.#writer.findCall(event);
    const run = call?.run ?? this.#writer.findRun(event);
    for (const request of this.requests.findForCall(event, call)) {
      // One of the agent's rules denied the call, without involving the user.
      if (event.type === 'tool.denied') this.requests.dismiss(request, 'auto', run);
      // If the tool ran, it must have been allowed.
      else this.requests.settle(request, buildAnswer(request, 'allow'), { run });
    }
    this.#writer.emit(event, { run, cause: call?.id });
  }

  /**
   * Records a decision made in the terminal. At the `none` level the Event has no data, so `option`
   * is undefined and the call stays open.
   */
  #answerPermission(event: RecordedEvent): void {
    const call = this.#writer.findCall(event);
    if (call !== undefined && this.#isLaterCall(call, event)) return;
    const option = ownString(own(event.data, 'answer'), 'option');
    const [request] = this.requests.findForCall(event, call);
    if (option === 'deny') {
      if (this.#isOurStop(event, call?.run ?? request?.memory.run)) {
        this.#closeAsNotRun(call, request);
      } else this.#deny(event, call, request);
      return;
    }
    if (request !== undefined) {
      this.requests.settle(request, buildAnswer(request, option), { run: call?.run });
    }
    if (call === undefined || call.unfinished) return;
    // Without a request or a digest, only the tool name matched, so it could be another call.
    const isCertain = request !== undefined || call.digest !== undefined;
    this.#isNextCallRepeated = call.callId === undefined && isCertain;
  }

  /** Agents report the Esc with which we stop a turn as "No". It never comes with a reason. */
  #isOurStop({ data }: RecordedEvent, run: string | undefined): boolean {
    const isBare = data?.by !== BY_RULE && own(data?.answer, 'text') === undefined;
    return isBare && this.#session.isStopped(run);
  }

  #closeAsNotRun(call: OpenCall | undefined, request: OpenRequest | undefined): void {
    if (request !== undefined) this.requests.closeAsNotRun(request);
    if (call !== undefined) this.#abandon(call);
  }

  /** A hook and the transcript can both report a denial, and its reason can come later. */
  #deny(event: RecordedEvent, call: OpenCall | undefined, request: OpenRequest | undefined): void {
    const reason = ownString(event.data?.answer, 'text');
    const capture = reason === undefined ? 'metadata' : event.capture;
    // The agent can't tell our hook from the user's, so this may be a decision that we sent.
    const isByRule = event.data?.by === BY_RULE;
    if (request !== undefined) {
      const attributes = { run: call?.run, capture };
      const isForm = request.memory.kind === 'form';
      if (isByRule) this.requests.closeAsNotRun(request, 'auto');
      // A denied form has no answer, and so must not confirm the values that were sent.
      else if (isForm) this.requests.dismiss(request, 'dismissed', call?.run);
      else this.requests.settle(request, buildAnswer(request, 'deny', reason), attributes);
    }
    if (call === undefined) return;
    if (!(isByRule && this.#session.denials.has(call))) this.#markDenied(call, reason, capture);
    this.#abandon(call);
  }

  #abandon(call: OpenCall): void {
    this.#session.abandonedCalls.add(call);
    if (!call.unfinished) this.#markUnfinished(call);
  }

  /** Ends a call for which the transcript has an outcome but no id. */
  #setStatus(event: RecordedEvent): void {
    const call = this.#writer.findCall(event);
    const status = ownString(event.data, 'status');
    if (call === undefined || call.unfinished || status === undefined) return;
    if (this.#isLaterCall(call, event)) return;
    const { id, name, callId, run } = call;
    const data = { tool: defined({ name, call_id: callId }), status };
    const type = this.#writer.vendorType('tool.status');
    this.#writer.emitInferred(type, data, { subject: name, run, cause: id });
    this.#abandon(call);
  }

  /** A transcript is read again after a restart. By then, the agent may have repeated a call. */
  #isLaterCall(call: OpenCall, { tool }: RecordedEvent): boolean {
    const isGuessed = tool?.call === undefined && call.callId !== undefined;
    return isGuessed && this.#session.callStartTime(call) > this.#record.time;
  }

  #markAllUnfinished(): void {
    for (const call of this.#session.openCalls()) this.#markUnfinished(call);
  }

  #markUnfinished(call: OpenCall): void {
    const { data, ...link } = unfinishedCall(call);
    this.#writer.emitInferred(this.#writer.vendorType(UNFINISHED), data, link);
  }

  /** Records a denial or its reason, unless an answer already has. */
  #markDenied(call: OpenCall, rawReason: string | undefined, capture: Payload['capture']): void {
    const type = this.#writer.vendorType('tool.status');
    const isAllowed = captureRank(ceilingOf(this.#record, type)) >= captureRank(capture);
    const reason = isAllowed ? rawReason : undefined;
    const hasReason = this.#session.denials.get(call);
    if (hasReason === true || (hasReason === false && reason === undefined)) return;

    const { id, name, callId, run } = call;
    const data = defined({ tool: defined({ name, call_id: callId }), status: 'denied', reason });
    const link = { subject: name, run, cause: id };
    this.#writer.emitInferred(type, data, isAllowed ? { ...link, capture } : link);
  }

  #cancelRun(subject?: string): void {
    const { run } = this.#session;
    if (run !== undefined) {
      this.#writer.emitInferred('run.cancelled', {}, { run: run.id, cause: run.event, subject });
    }
  }
}

function isEndOfCalls({ type, endsCalls }: RecordedEvent): boolean {
  return endsCalls === true && vendorName(type) === UNFINISHED;
}

/** Form answers can refer to a tool too, but they come with `fields`. */
function isPermissionAnswer({ type, tool, fields }: RecordedEvent): boolean {
  return type === 'attention.answered' && tool !== undefined && fields === undefined;
}

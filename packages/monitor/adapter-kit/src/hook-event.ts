// The Events of a hook call before they have ids and positions. To lower an Event means to remove
// content above its capture level.
import { withoutSecretLines } from '@aepkit/activity/stored-edits';
import { vendorName } from '@aepkit/activity/vendor-events';
import {
  type Capture,
  digest,
  type JsonObject,
  type JsonValue,
  type Severity,
} from '@aepkit/envelope';
import { type FieldSpec, gateData, lowerData, mayHaveSecret } from '@aepkit/taxonomy';
import {
  type AgentType,
  ceilingOf,
  type Ceilings,
  lowerLevel,
  type SessionType,
  type VendorType,
} from '@aepkit/taxonomy/producer';
import { defined, own, ownString } from '@aepkit/utils';

import { withoutFiles, writesSecretFile } from './file-contents.js';
import { answerMarks } from './forms.js';
import { isToken } from './hook-call.js';
import type { Proposal } from './preview/proposal.js';
import type { SessionRedactor } from './session-secrets.js';

/** Payload of a {@link HookEvent}. Members that are undefined are left out. */
export interface HookData {
  readonly [name: string]: JsonValue | undefined | HookData | readonly HookData[];
}

/** The tool call that a hook is about. */
export interface ToolCall {
  readonly name: string;
  /** Id of the call, if the agent gives one. Without it the call is found by name and input. */
  readonly call?: string | undefined;
  readonly input: JsonValue;
}

/** An Event as a mapping returns it: with its whole payload, whatever the capture level is. */
export interface HookEvent {
  /** Default: `x.{agent}.session.{hook}`. */
  readonly type?: SessionType | AgentType | VendorType;
  /** Default: name of `tool`. For an answer: subject of the request. */
  readonly subject?: string | undefined;
  readonly severity?: Severity | undefined;
  readonly data?: HookData;
  /**
   * For a vendor type, which has no schema: whether `data` is stored only from the level `redacted`
   * on. Default: it is metadata.
   */
  readonly isContent?: boolean;
  /**
   * The tool call that the Event is about. Events of type `tool.*` get `data.tool` from it, and
   * `tool.requested` gets `data.args`.
   */
  readonly tool?: ToolCall;
  /**
   * Prompt of a request at the level `metadata`, so it must have no content. Default:
   * `{agent} requests {kind}: {subject}`.
   */
  readonly prompt?: string;
  /**
   * For a request: all that it would do. A call that waits shows it as its preview. Without it, a
   * permission can be given only in the terminal of the agent.
   */
  readonly proposal?: Proposal;
  /** Fields of the answered form. Default: those of the request. */
  readonly fields?: readonly JsonObject[];
  /**
   * Marks this request as a reminder of a dialog that another hook reports, too. It is left out if
   * a request of one of these kinds is open.
   */
  readonly unless?: readonly string[];
  /**
   * Whether the end of the run ends its tool calls, too. `run.cancelled` always does. With this
   * flag, `x.{agent}.tool.unfinished` stands for every open call.
   */
  readonly endsCalls?: boolean;
  /** For `run.finished`: whether a subagent still works, so that the run may continue. */
  readonly hasBackgroundWork?: boolean;
  /** For `run.finished`: whether a hook has made the agent continue after an earlier end. */
  readonly isRepeated?: boolean;
  /**
   * For `session.started`: whether another hook only implies it, as a prompt in an old chat of an
   * editor does. It is left out if the session is live.
   */
  readonly isImplied?: boolean;
  /**
   * For `session.ended`: a tool whose dialog offers to continue in a new session. If a call of it
   * is still open, the person has allowed that call, and the run has finished.
   */
  readonly handsOverAt?: string | undefined;
  /** Whether the Event belongs to no run. */
  readonly outsideRun?: boolean;
}

/**
 * Ids of tool calls that have ended. Their open requests are dismissed, and calls that no hook has
 * ended are marked as unfinished.
 */
export interface EndedCalls {
  readonly endedCalls: readonly string[];
  /** Events that come before these ends. Default: none. */
  readonly events?: readonly HookEvent[];
}

/** A {@link HookEvent} at its capture level, as JSON. */
export interface RecordedEvent extends Omit<
  HookEvent,
  'type' | 'data' | 'tool' | 'isContent' | 'proposal'
> {
  readonly type: string;
  readonly capture: Capture;
  readonly data?: JsonObject;
  /**
   * The tool call: `input` is a digest, and is missing if the input has a secret. `command` is the
   * digest of a shell command without its description, which agents word anew for each attempt.
   */
  readonly tool?: Readonly<{ name: string; call?: string; input?: string; command?: string }>;
  /**
   * Short digests of the answers to a form. They identify a choice without revealing free text.
   */
  readonly marks?: JsonObject;
}

/** The data of an Event, and its capture level. */
export type Payload = Pick<RecordedEvent, 'capture' | 'data'>;

/** A payload, with the properties of its Event that decide what remains at a lower level. */
export interface LowerInput {
  readonly type: string;
  readonly data: JsonObject;
  readonly subject?: string | undefined;
  readonly prompt?: string | undefined;
  readonly fields?: readonly JsonObject[] | undefined;
}

/** Capture levels and redaction of an adapter. */
export interface LowerOptions {
  readonly agent: string;
  readonly ceilings: Ceilings;
  readonly redactor: SessionRedactor;
  readonly maxContentBytes: number;
}

/** `by` of a denial that came from a rule or a hook. No stored answer has it. */
export const BY_RULE = 'rule';

/** Returns whether Events of a type are about a tool call, a message or the tokens of an answer. */
export function isTurnDetail(type: string): boolean {
  return /(?:^|\.)(?:tool\.\w+|message\.\w+|run\.usage)$/.test(type);
}

/** Severity of Events that need attention. Others have none. */
export const DEFAULT_SEVERITIES: Readonly<Record<string, Severity>> = {
  'attention.requested': 'notice',
  'run.failed': 'error',
  'tool.failed': 'warning',
  'tool.denied': 'warning',
};

/** Info that the Events of one hook call share. */
export interface CallContext {
  /** Type of an Event that names none. */
  readonly defaultType: string;
  /** Members that the `data` of every request gets. */
  readonly request: JsonObject;
  /** Id of the subagent that called the hook. */
  readonly subagent: string | undefined;
  /** Whether parts of the payload were too large to read. Digests would be wrong then. */
  readonly isOversized?: boolean;
}

/** Lowers an Event of a mapping to its capture level. */
export function recordEvent(
  event: HookEvent,
  context: CallContext,
  options: LowerOptions,
): RecordedEvent {
  const { type = context.defaultType, tool, prompt } = event;
  const subject = event.subject ?? tool?.name;
  const level = ceilingOf(options.ceilings, type);
  const data = buildData(event, type, context);
  const fields = event.fields === undefined ? undefined : withoutContent(event.fields);
  const input = { type, data, subject, prompt, fields };
  const payload = lowerCall(event, input, options);
  const hasDigests =
    context.isOversized !== true && (tool === undefined || !writesSecretFile(tool));
  const hints = level === 'none' ? {} : { prompt, fields, marks: findMarks(input) };

  return defined({
    type,
    subject,
    severity: event.severity ?? DEFAULT_SEVERITIES[type],
    ...(hasDigests ? payload : withoutDigests(payload)),
    // `tool` serves to find an earlier call, so `tool.requested`, which starts a call, has none.
    tool: type === 'tool.requested' ? undefined : recordTool(tool, { level, hasDigests }, options),
    ...hints,
    unless: event.unless,
    endsCalls: onlyTrue(event.endsCalls),
    hasBackgroundWork: onlyTrue(event.hasBackgroundWork),
    isRepeated: onlyTrue(event.isRepeated),
    isImplied: onlyTrue(event.isImplied),
    handsOverAt: event.handsOverAt,
    outsideRun: onlyTrue(event.outsideRun),
  });
}

/**
 * Like {@link recordEvent}, for `ReadOptions.omitsDetails`. Of the details of a turn, it keeps only
 * what a session remembers.
 */
export function recordOmittedEvent(
  event: HookEvent,
  context: CallContext,
  options: LowerOptions,
): RecordedEvent {
  const { type = context.defaultType, tool, outsideRun } = event;
  // A call without an id is found by the digest of its input. At `none`, no call has an id.
  const hasId = tool?.call !== undefined && ceilingOf(options.ceilings, type) !== 'none';
  const needsPayload = tool === undefined ? type.startsWith('tool.') : !hasId;
  if (needsPayload || !isTurnDetail(type)) return recordEvent(event, context, options);

  learnSecrets(type, buildData(event, type, context), tool, options);
  const data = defined({
    tool: tool && defined({ name: tool.name, call_id: tool.call }),
    subagent: ownString(event.data, 'subagent') ?? context.subagent,
  });
  return defined({
    type,
    subject: event.subject ?? tool?.name,
    capture: 'metadata' as const,
    data,
    tool: tool && defined({ name: tool.name, call: tool.call }),
    outsideRun,
  });
}

/**
 * Finds every secret that {@link recordEvent} would, since later text may repeat one. `learn` alone
 * isn't enough: it only skims, and misses a password in a table, for example.
 */
function learnSecrets(
  type: string,
  data: JsonObject,
  tool: ToolCall | undefined,
  { ceilings: { ceiling, ceilings }, redactor }: LowerOptions,
): void {
  if (vendorName(type) === 'run.usage') return;
  const isRedacted = ceilingOf({ ceiling, ceilings }, type) === 'redacted';
  const kept = isRedacted && tool !== undefined ? withoutFiles(type, data, tool) : data;
  if (!isRedacted || kept !== data) redactor.learn?.(data);
  if (![ceiling, ...Object.values(ceilings)].includes('redacted')) return;

  // `args_redacted` is a part of `args`, and the others are ids.
  const { tool: _tool, message_id: _id, args_redacted: _args, ...content } = kept;
  redactor.value(content);
  // The start of the call may be missing, or have had another input.
  if (tool !== undefined && type !== 'tool.requested') mayHaveSecret(tool.input, redactor);
}

function lowerEvent({ isContent }: HookEvent, input: LowerInput, options: LowerOptions): Payload {
  const { type, data } = input;
  const level = ceilingOf(options.ceilings, type);
  if (vendorName(type) === 'message.replied') return lowerMessage(input, level, options);
  if (vendorName(type) === 'tool.diffs') return lowerDiffs(input, level, options);
  if (vendorName(type) === 'tool.exited') return lowerExit(input, level, options);
  return isContent === true
    ? lowerContent(data, level, options)
    : lowerPayload(input, level, options);
}

/** Lowers an Event, and leaves out what its level does not store of the files of its call. */
function lowerCall(event: HookEvent, input: LowerInput, options: LowerOptions): Payload {
  const { tool } = event;
  const { type } = input;
  const isRedacted = ceilingOf(options.ceilings, type) === 'redacted';
  const data = isRedacted && tool !== undefined ? withoutFiles(type, input.data, tool) : input.data;
  // A secret in content that is dropped, such as a file that was read, may be repeated elsewhere.
  if (!isRedacted || data !== input.data) options.redactor.learn?.(input.data);

  const payload = lowerEvent(event, { ...input, data }, options);
  // A digest has to be that of the original. But nothing has searched the original result for
  // secrets, which its digest could give away.
  return data.result === input.data.result ? payload : withoutDigests(payload);
}

function withoutDigests(payload: Payload): Payload {
  if (payload.data === undefined) return payload;
  const { args_digest: _args, result_digest: _result, ...data } = payload.data;
  return { ...payload, data };
}

/** Returns a flag in the form of a record, which leaves out false. */
export function onlyTrue(flag: boolean | undefined): true | undefined {
  return flag === true ? true : undefined;
}

function withoutContent(fields: readonly JsonObject[]): readonly JsonObject[] {
  // `agent` can be empty, because `gateData` uses it only to make a prompt.
  const shown = gateData('attention.requested', { fields }, 'metadata', { agent: '' });
  return shown?.fields as readonly JsonObject[];
}

/** At `none` there is no digest and no id of a call. */
function recordTool(
  tool: ToolCall | undefined,
  { level, hasDigests }: { readonly level: Capture; readonly hasDigests: boolean },
  { redactor }: LowerOptions,
): RecordedEvent['tool'] {
  if (tool === undefined) return undefined;
  const { name, call, input } = tool;
  if (level === 'none') return { name };
  if (!hasDigests || mayHaveSecret(input, redactor)) return defined({ name, call });
  const command = own(input, 'description') === undefined ? undefined : ownString(input, 'command');
  return defined({ name, call, input: digest(input), command: command && digest(command) });
}

/** Only an answer that comes without the fields of its form needs marks. */
function findMarks({ type, data, fields }: LowerInput): JsonObject | undefined {
  if (type !== 'attention.answered' || fields !== undefined) return undefined;
  return answerMarks(own(own(data, 'answer'), 'values'));
}

function buildData(
  { data = {}, tool }: HookEvent,
  type: string,
  { request, subagent }: CallContext,
): JsonObject {
  const given = withoutUndefined(data) as JsonObject;
  if (type === 'attention.requested') return { ...given, ...request };
  if (tool === undefined || !type.startsWith('tool.')) return given;
  return defined({
    tool: defined({ name: tool.name, call_id: tool.call }),
    args: type === 'tool.requested' ? tool.input : undefined,
    subagent,
    ...given,
  });
}

/** Returns a payload without content above `level`, and the capture level of the result. */
export function lowerPayload(
  { type, data, ...context }: LowerInput,
  level: Capture,
  options: LowerOptions,
): Payload {
  const { agent, redactor, maxContentBytes: maxBytes } = options;
  const fields = context.fields as readonly FieldSpec[] | undefined;
  const lowered = lowerData(type, data, level, { ...context, fields, agent, redactor, maxBytes });
  return defined({ capture: lowered.capture, data: lowered.data });
}

/** Like {@link lowerPayload}, for a payload that is content as a whole. */
export function lowerContent(
  data: JsonObject,
  capture: Capture,
  { redactor }: LowerOptions,
): Payload {
  if (capture === 'redacted') return { capture, data: redactor.value(data) as JsonObject };
  return capture === 'full' ? { capture, data } : { capture };
}

/**
 * Like {@link lowerPayload}, for a message of the agent. Its text is redacted and cut as an answer
 * is, and has at most the level of answers. Without text, there is no data.
 */
export function lowerMessage(
  { data }: LowerInput,
  capture: Capture,
  options: LowerOptions,
): Payload {
  const level = lowerLevel(capture, ceilingOf(options.ceilings, 'run.finished'));
  const answer = { type: 'run.finished', data: defined({ summary: data.text }) };
  const lowered = lowerPayload(answer, level, options);
  const text = ownString(lowered.data, 'summary');
  return text === undefined
    ? { capture: lowered.capture }
    : { capture: lowered.capture, data: { ...data, text } };
}

/** Like {@link lowerMessage}, for `x.*.tool.diffs`, which is treated as a call's result is. */
export function lowerDiffs({ data }: LowerInput, capture: Capture, options: LowerOptions): Payload {
  const type = 'tool.completed';
  const level = lowerLevel(capture, ceilingOf(options.ceilings, type));
  const result = defined({ diffs: level === 'full' ? data.diffs : withoutSecretLines(data.diffs) });
  const lowered = lowerPayload(
    { type, data: defined({ tool: data.tool, result }) },
    level,
    options,
  );
  const diffs = own(lowered.data?.result ?? lowered.data?.result_redacted, 'diffs');
  return diffs === undefined
    ? { capture: lowered.capture }
    : { capture: lowered.capture, data: defined({ tool: lowered.data?.tool, diffs }) };
}

/** Like {@link lowerDiffs}, for `x.*.tool.exited`. Its task and its exit code are metadata. */
export function lowerExit({ data }: LowerInput, capture: Capture, options: LowerOptions): Payload {
  const type = 'tool.completed';
  const level = lowerLevel(capture, ceilingOf(options.ceilings, type));
  const { task, exit_code } = data;
  if (level === 'none' || !isToken(task) || typeof exit_code !== 'number') {
    return { capture: 'none' };
  }
  const call = defined({ tool: { name: 'shell' }, result: data.result });
  const lowered = lowerPayload({ type, data: call }, level, options);
  const result = lowered.data?.result ?? lowered.data?.result_redacted;
  return { capture: lowered.capture, data: defined({ task, exit_code, result }) };
}

function withoutUndefined(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(withoutUndefined);
  const members = Object.entries(value).filter(([, item]) => item !== undefined);
  return Object.fromEntries(members.map(([name, item]) => [name, withoutUndefined(item)]));
}

// A hook call's Events before they have ids and positions. To "lower" an Event is to remove the
// content above its capture level.
import {
  type Capture,
  digest,
  type JsonObject,
  type JsonValue,
  type Severity,
} from '@aepkit/envelope';
import { withoutSecretLines } from '@aepkit/model/activity/stored-edits';
import { vendorName } from '@aepkit/model/activity/vendor-events';
import { type FieldSpec, gateData, lowerData } from '@aepkit/taxonomy';
import {
  type AgentType,
  ceilingOf,
  type Ceilings,
  lowerLevel,
  mayHaveSecret,
  type SessionType,
  type VendorType,
} from '@aepkit/taxonomy/internal';
import { defined, ignoreErrors, own, ownString, setOwn } from '@aepkit/utils';

import { withoutFiles, writesSecretFile } from './file-contents.js';
import { answerMarks } from './forms.js';
import { isToken } from './hook-call.js';
import type { Proposal } from './preview/proposal.js';
import type { SessionRedactor } from './session-secrets.js';

/** The payload of a {@link HookEvent}. Undefined fields are omitted. */
export interface HookData {
  readonly [name: string]: JsonValue | undefined | HookData | readonly HookData[];
}

/** The tool call that a hook refers to. */
export interface ToolCall {
  readonly name: string;
  /** The agent's id for the call. Without one, calls are matched by name and input. */
  readonly call?: string | undefined;
  readonly input: JsonValue;
}

/** An Event as returned by a mapping, with its full payload regardless of capture level. */
export interface HookEvent {
  /** @defaultValue `x.{agent}.session.{hook}` */
  readonly type?: SessionType | AgentType | VendorType;
  /**
   * For an answer, this is the request's subject.
   *
   * @defaultValue the name of `tool`
   */
  readonly subject?: string | undefined;
  readonly severity?: Severity | undefined;
  readonly data?: HookData;
  /**
   * Vendor types have no schema, so their `data` counts as metadata. Set this to store it only at
   * `redacted` and above.
   */
  readonly isContent?: boolean;
  /**
   * The related tool call. Supplies `data.tool` for `tool.*`, and `data.args` for `tool.requested`.
   */
  readonly tool?: ToolCall;
  /**
   * A request's prompt at the `metadata` level. It must not include content.
   *
   * @defaultValue `{agent} requests {kind}: {subject}`
   */
  readonly prompt?: string;
  /**
   * Everything that a requested call would do, shown as a preview while the agent waits. Without
   * it, permission can only be granted in the agent's terminal.
   */
  readonly proposal?: Proposal;
  /**
   * The fields of the form being answered.
   *
   * @defaultValue the request's fields
   */
  readonly fields?: readonly JsonObject[];
  /**
   * Marks this request as a reminder about a dialog that another hook also reports. It's dropped if
   * a request of one of these kinds is open.
   */
  readonly unless?: readonly string[];
  /**
   * Whether ending the run also ends its tool calls, as `run.cancelled` always does. On
   * `x.{agent}.tool.unfinished`, it applies the Event to every open call.
   */
  readonly endsCalls?: boolean;
  /** On `run.finished`: a subagent is still working, so the run may continue. */
  readonly hasBackgroundWork?: boolean;
  /** On `run.finished`: a hook made the agent continue after an earlier end. */
  readonly isRepeated?: boolean;
  /**
   * On `session.started`: the start is only implied by another hook, such as a prompt in an old
   * editor chat. It's dropped if the session is live.
   *
   * On the start or the end of a session that nobody may ever use: a call that has no other Events
   * doesn't open the session.
   */
  readonly isImplied?: boolean;
  /**
   * On `session.ended`: a tool whose dialog offers to continue in a new session. If a call to it is
   * still open, we infer that the user allowed it and that the run finished.
   */
  readonly handsOverAt?: string | undefined;
  /** Whether the Event belongs to no run. */
  readonly outsideRun?: boolean;
}

/**
 * The ids of tool calls that have ended. Their open requests are dismissed, and calls without a
 * reported result are marked unfinished.
 */
export interface EndedCalls {
  readonly endedCalls: readonly string[];
  /** Events to emit before ending the calls. */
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
   * `input` is a digest, omitted if the input contains a secret. `command` is a digest of just the
   * shell command, since agents reword its description on each attempt.
   */
  readonly tool?: Readonly<{ name: string; call?: string; input?: string; command?: string }>;
  /**
   * Short digests of the answers to a form. They identify a choice without revealing free text.
   */
  readonly marks?: JsonObject;
}

export type Payload = Pick<RecordedEvent, 'capture' | 'data'>;

/** A payload, plus the Event attributes that determine what survives lowering. */
export interface LowerInput {
  readonly type: string;
  readonly data: JsonObject;
  readonly subject?: string | undefined;
  readonly prompt?: string | undefined;
  readonly fields?: readonly JsonObject[] | undefined;
}

/** An adapter's capture levels and redaction settings. */
export interface LowerOptions {
  readonly agent: string;
  readonly ceilings: Ceilings;
  readonly redactor: SessionRedactor;
  readonly maxContentBytes: number;
}

/** The `by` of a denial from a rule or a hook. It never appears in stored answers. */
export const BY_RULE = 'rule';

/** Returns whether an Event type describes a tool call, a message or token usage. */
export function isTurnDetail(type: string): boolean {
  return /(?:^|\.)(?:tool\.\w+|message\.\w+|run\.usage)$/.test(type);
}

/** Only Events that need attention get a severity. */
export const DEFAULT_SEVERITIES: Readonly<Record<string, Severity>> = {
  'attention.requested': 'notice',
  'run.failed': 'error',
  'tool.failed': 'warning',
  'tool.denied': 'warning',
};

/** Context shared by all the Events of one hook call. */
export interface CallContext {
  readonly defaultType: () => string;
  /** Fields to merge into every request's `data`. */
  readonly request: JsonObject;
  /** The subagent that fired the hook, if any. */
  readonly subagent: string | undefined;
  /** Whether parts of the payload were too large to read, which would make digests wrong. */
  readonly isOversized?: boolean;
}

/** Lowers a mapped Event to its capture level. */
export function recordEvent(
  event: HookEvent,
  context: CallContext,
  options: LowerOptions,
): RecordedEvent {
  const { type = context.defaultType(), tool, prompt } = event;
  const subject = event.subject ?? tool?.name;
  const level = ceilingOf(options.ceilings, type);
  const data = buildData(event, type, context);
  const fields = event.fields === undefined ? undefined : withoutContent(event.fields);
  const input = { type, data, subject, prompt, fields };
  const payload = lowerCall(event, input, options);
  const hasDigests =
    context.isOversized !== true && (tool === undefined || !writesSecretFile(tool));
  const hints = level === 'none' ? {} : { prompt, fields, marks: createMarks(input) };

  return defined({
    type,
    subject,
    severity: event.severity ?? DEFAULT_SEVERITIES[type],
    ...(hasDigests ? payload : withoutDigests(payload)),
    // `tool` is for looking up an earlier call, so `tool.requested` doesn't need it.
    tool: type === 'tool.requested' ? undefined : recordTool(tool, { level, hasDigests }, options),
    ...hints,
    unless: event.unless,
    handsOverAt: event.handsOverAt,
    ...pickFlags((name) => event[name] === true),
  });
}

/**
 * Like {@link recordEvent}, but reduces turn details to what the session state needs. Implements
 * `ReadOptions.omitsDetails`.
 */
export function recordOmittedEvent(
  event: HookEvent,
  context: CallContext,
  options: LowerOptions,
): RecordedEvent {
  const { type = context.defaultType(), tool, outsideRun } = event;
  // Calls without an id, which at `none` is all of them, are matched by their input digest.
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
  const storedData = isRedacted && tool !== undefined ? withoutFiles(type, data, tool) : data;
  if (!isRedacted || storedData !== data) redactor.learn?.(data);
  if (![ceiling, ...Object.values(ceilings)].includes('redacted')) return;

  // `args_redacted` is a subset of `args`, and the other two are ids.
  const { tool: _tool, message_id: _id, args_redacted: _args, ...content } = storedData;
  redactor.value(content);
  // We may have missed the start of the call, or its input may have changed since.
  if (tool !== undefined && type !== 'tool.requested') mayHaveSecret(tool.input, redactor);
}

/** Vendor types whose content follows the capture rules of a core type. */
export const VENDOR_LOWERING: ReadonlyMap<string | undefined, typeof lowerPayload> = new Map([
  ['message.replied', lowerMessage],
  ['tool.diffs', lowerDiffs],
  ['tool.exited', lowerExit],
]);

function lowerEvent({ isContent }: HookEvent, input: LowerInput, options: LowerOptions): Payload {
  const { type, data } = input;
  const level = ceilingOf(options.ceilings, type);
  const lowerVendor = VENDOR_LOWERING.get(vendorName(type));
  if (lowerVendor !== undefined) return lowerVendor(input, level, options);
  return isContent === true
    ? lowerContent(data, level, options)
    : lowerPayload(input, level, options);
}

/** Lowers an Event, also dropping any file contents that its level doesn't store. */
function lowerCall(event: HookEvent, input: LowerInput, options: LowerOptions): Payload {
  const { tool } = event;
  const { type } = input;
  const isRedacted = ceilingOf(options.ceilings, type) === 'redacted';
  const data = isRedacted && tool !== undefined ? withoutFiles(type, input.data, tool) : input.data;
  // Secrets in dropped content, such as a file that was read, may show up again elsewhere.
  if (!isRedacted || data !== input.data) options.redactor.learn?.(input.data);

  const payload = lowerEvent(event, { ...input, data }, options);
  // A digest must cover the original result, but that hasn't been fully scanned, so the digest
  // could leak a secret.
  return data.result === input.data.result ? payload : withoutDigests(payload);
}

function withoutDigests(payload: Payload): Payload {
  if (payload.data === undefined) return payload;
  const { args_digest: _args, result_digest: _result, ...data } = payload.data;
  return { ...payload, data };
}

export const FLAGS = [
  'endsCalls',
  'hasBackgroundWork',
  'isRepeated',
  'isImplied',
  'outsideRun',
] as const;
type Flag = (typeof FLAGS)[number];

/** Records omit flags that are false. */
export function pickFlags(isSet: (name: Flag) => boolean): Pick<RecordedEvent, Flag> {
  return Object.fromEntries(FLAGS.filter(isSet).map((name) => [name, true]));
}

function withoutContent(fields: readonly JsonObject[]): readonly JsonObject[] {
  // `agent` can be empty, because `gateData` uses it only to make a prompt.
  const metadata = gateData('attention.requested', { fields }, 'metadata', { agent: '' });
  return metadata?.fields as readonly JsonObject[];
}

/** At `none`, neither digests nor call ids are kept. */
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

/** Marks are only needed if an answer arrives without its form's fields. */
function createMarks({ type, data, fields }: LowerInput): JsonObject | undefined {
  if (type !== 'attention.answered' || fields !== undefined) return undefined;
  return answerMarks(own(own(data, 'answer'), 'values'));
}

function buildData(
  { data = {}, tool }: HookEvent,
  type: string,
  { request, subagent }: CallContext,
): JsonObject {
  const payload = withoutUndefined(data) as JsonObject;
  if (type === 'attention.requested') return { ...payload, ...request };
  if (tool === undefined || !type.startsWith('tool.')) return payload;
  return defined({
    tool: defined({ name: tool.name, call_id: tool.call }),
    args: type === 'tool.requested' ? tool.input : undefined,
    subagent,
    ...payload,
  });
}

/** Strips content above `level`, and returns the result with its actual capture level. */
export function lowerPayload(
  { type, data, ...context }: LowerInput,
  level: Capture,
  options: LowerOptions,
): Payload {
  const { agent, redactor, maxContentBytes: maxBytes } = options;
  const fields = context.fields as readonly FieldSpec[] | undefined;
  // An adapter marks its content with `isContent`, and the ids in the other members link Events.
  // Only a type that we don't know might hold anything else.
  const isUnknown = type.startsWith('x.') && vendorName(type) === undefined;
  const unlisted = isUnknown ? 'metadata' : 'verbatim';
  const rules = { fields, agent, redactor, maxBytes, unlisted } as const;
  const lowered = lowerData(type, data, level, { ...context, ...rules });
  return defined({ capture: lowered.capture, data: lowered.data });
}

/** Limits the work of redacting a payload that isn't truncated first. */
const MAX_VENDOR_CHARS = 1024 ** 2;

/** Like {@link lowerPayload}, but treats the entire payload as content. */
export function lowerContent(
  data: JsonObject,
  capture: Capture,
  { redactor }: LowerOptions,
): Payload {
  if (capture !== 'redacted') return capture === 'full' ? { capture, data } : { capture };
  const limited = redactor.limitedTo?.(MAX_VENDOR_CHARS) ?? redactor;
  const redacted = ignoreErrors(() => limited.value(data) as JsonObject);
  return redacted === undefined ? { capture: 'metadata' } : { capture, data: redacted };
}

/**
 * Treats an agent's message like an answer, with the same redaction, truncation and ceiling. If no
 * text remains, the data is dropped.
 */
function lowerMessage({ data }: LowerInput, capture: Capture, options: LowerOptions): Payload {
  const level = lowerLevel(capture, ceilingOf(options.ceilings, 'run.finished'));
  const answer = { type: 'run.finished', data: defined({ summary: data.text }) };
  const lowered = lowerPayload(answer, level, options);
  const text = ownString(lowered.data, 'summary');
  return text === undefined
    ? { capture: lowered.capture }
    : { capture: lowered.capture, data: { ...data, text } };
}

/** Treats `x.*.tool.diffs` like a tool result. */
function lowerDiffs({ data }: LowerInput, capture: Capture, options: LowerOptions): Payload {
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

/** Treats the output in `x.*.tool.exited` like a tool result, and the rest as metadata. */
function lowerExit({ data }: LowerInput, capture: Capture, options: LowerOptions): Payload {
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
  const copy = {};
  for (const name of Object.keys(value)) {
    const item: unknown = Reflect.get(value, name);
    if (item !== undefined) setOwn(copy, name, withoutUndefined(item));
  }
  return copy;
}

import {
  isToken,
  MAX_IDENTIFIER_LENGTH,
  type ResponseTokens,
  toRemoteName,
} from '@aepkit/adapters/kit';
import type { JsonObject, JsonValue } from '@aepkit/envelope';
import { isCount, ownString } from '@aepkit/utils';

import type { Span } from '../span.js';
import {
  CANCELLATIONS,
  type Ending,
  ENDINGS,
  KINDS,
  type Meaning,
  MERGED_CALLS,
  NUMBERED_STEP,
  type Role,
  ROLES,
} from './names.js';
import {
  findAnswer,
  findArguments,
  findError,
  findErrorType,
  findFinishReason,
  findPrompt,
  findResult,
  findString,
  findValue,
  withEventDetails,
} from './read-texts.js';
import { type ArgumentName, findArgumentNames, readToolMessage } from './tool-values.js';

const MAX_AGENT_CHARS = 64;

/**
 * The parts of a span that become Events. Everything else is discarded, since senders also attach
 * user ids, command lines and system prompts.
 */
export interface AgentSpan extends Pick<
  Span,
  'traceId' | 'spanId' | 'parentSpanId' | 'startMs' | 'endMs' | 'error'
> {
  /** `service.name`, reduced to lower-case letters, digits, `-` and `_`. */
  readonly agent: string;
  /** Whether it has no parent in the sending process. */
  readonly isRoot: boolean;
  /** Whether it certainly has one there. Older SDKs don't say. */
  readonly isNested: boolean;
  /** Undefined for unrecognized spans, which can still link others and carry tokens. */
  readonly role: Role | undefined;
  readonly session?: string | undefined;
  /** Where the agent works, from the span or its resource. `remote` has no credentials. */
  readonly folder?: string | undefined;
  readonly branch?: string | undefined;
  readonly remote?: string | undefined;
  /** The tool's or agent's name. */
  readonly name?: string | undefined;
  /** The prompt or tool arguments. Embedded JSON hasn't been parsed yet. */
  readonly input?: JsonValue | undefined;
  /** The answer or tool result. */
  readonly output?: JsonValue | undefined;
  readonly ending?: Ending | undefined;
  readonly model?: string | undefined;
  readonly tokens?: Omit<ResponseTokens, 'model'> | undefined;
  /** For a `model` span, from the calls that it asked for. */
  readonly argumentNames?: readonly ArgumentName[] | undefined;
  /** For a `permission` span, who denied the call. */
  readonly deniedBy?: 'person' | 'rule' | undefined;
}

type Details = Pick<
  AgentSpan,
  'name' | 'input' | 'output' | 'error' | 'argumentNames' | 'deniedBy'
>;

/**
 * Normalizes a span from the GenAI conventions, OpenInference, OpenLLMetry, Strands, the AI SDK or
 * Claude Code.
 */
export function readSpan(rawSpan: Span): AgentSpan {
  const span = withEventDetails(rawSpan);
  const { traceId, spanId, parentSpanId, startMs, endMs, attributes } = span;
  const role = findRole(span);
  const common = {
    traceId,
    spanId,
    parentSpanId,
    startMs,
    endMs,
    agent: toAgentName(ownString(span.resource, 'service.name') ?? ''),
    isRoot: parentSpanId === undefined || span.hasRemoteParent === true,
    isNested: parentSpanId !== undefined && span.hasRemoteParent === false,
    role,
    model: toIdentifier(findString(attributes, 'responseModel') ?? findString(attributes, 'model')),
    tokens: readTokens(attributes),
  };
  if (role === undefined) return common;

  const session = toIdentifier(findString(attributes, 'session'));
  return {
    ...common,
    session,
    error: findError(span),
    ending: readEnding(span, role),
    ...readLocation(span),
    ...readDetails(span, role),
  };
}

function findRole({ name, attributes }: Span): Role | undefined {
  const role =
    ROLES.get(findString(attributes, 'operation') ?? '') ??
    KINDS.get(findString(attributes, 'kind') ?? '') ??
    ROLES.get(name);
  const isStep = name === MERGED_CALLS || (role === 'chain' && NUMBERED_STEP.test(name));
  return isStep ? 'step' : role;
}

function readEnding(span: Span, role: Role): Ending | undefined {
  if (CANCELLATIONS.has(findErrorType(span) ?? '')) return 'cancelled';
  const reason = findFinishReason(span);
  const ending = reason === undefined ? undefined : (ENDINGS.get(reason) ?? 'failed');
  // An agent that times out can still repeat its last request's finish reason.
  if (span.error !== undefined) {
    return role === 'model' && ending === 'cancelled' ? ending : 'failed';
  }
  if (role !== 'model' && findString(span.attributes, 'taskStatus') === 'success') {
    return ending ?? 'answered';
  }
  // We don't show a result as the answer, since it can be a graph's whole state, but it is one.
  const result =
    findString(span.attributes, 'result') ?? findString(span.attributes, 'functionOutput');
  return ending ?? (result === undefined || result === 'null' ? undefined : 'answered');
}

function readLocation({
  attributes,
  resource,
}: Span): Pick<AgentSpan, 'folder' | 'branch' | 'remote'> {
  const find = (meaning: Meaning) =>
    toIdentifier(findString(attributes, meaning) ?? findString(resource, meaning));
  return { folder: find('folder'), branch: find('branch'), remote: toRemoteName(find('remote')) };
}

function readDetails(span: Span, role: Role): Details {
  const { attributes } = span;
  switch (role) {
    case 'tool':
      return readTool(span);
    case 'permission':
      return { deniedBy: findDenier(attributes) };
    case 'execution':
    case 'guardrail':
    case 'step':
      return {};
    default:
      return {
        name: toIdentifier(findString(attributes, 'agentName')),
        input: findPrompt(span, role),
        output: findAnswer(span),
        argumentNames: role === 'model' ? findArgumentNames(span) : undefined,
      };
  }
}

function readTool(span: Span): Details {
  const { name, attributes } = span;
  // Tool names are stored as metadata, but a span name can contain anything.
  const spanName = isToken(name) ? name : 'tool';
  const result = findResult(span);
  const message = readToolMessage(result);
  const output = message?.content ?? result;
  const reason = typeof output === 'string' ? output : '';
  const isFailure = (message?.status ?? findString(attributes, 'toolStatus')) === 'error';
  return {
    name: toIdentifier(findString(attributes, 'toolName')) ?? spanName,
    input: findArguments(span),
    output,
    error: findError(span) ?? (isFailure ? reason : undefined),
  };
}

function readTokens(attributes: JsonObject): AgentSpan['tokens'] {
  const count = (meaning: Meaning): number => {
    const value = findValue(attributes, meaning);
    const number = typeof value === 'string' ? Number(value) : value;
    return isCount(number) ? number : 0;
  };
  const input = count('inputTokens');
  const output = count('outputTokens');
  const cacheRead = count('cacheReadTokens');
  const cacheWrite = count('cacheWriteTokens');
  // The conventions say that input includes cached tokens. If it's too small for that, add them.
  const cached = cacheRead + cacheWrite;
  if (input + output + cached === 0) return undefined;
  return { input: input < cached ? input + cached : input, output, cacheRead, cacheWrite };
}

function findDenier(attributes: JsonObject): Details['deniedBy'] {
  if (ownString(attributes, 'decision') !== 'reject') return undefined;
  return ownString(attributes, 'source')?.startsWith('user') === true ? 'person' : 'rule';
}

function toIdentifier(text: string | undefined): string | undefined {
  return text !== undefined && text.length <= MAX_IDENTIFIER_LENGTH ? text : undefined;
}

function toAgentName(service: string): string {
  // Unconfigured SDKs send `unknown_service:` followed by the executable's path.
  const name = service.startsWith('unknown_service:') ? '' : service.slice(0, MAX_AGENT_CHARS);
  const slug = name.toLowerCase().replace(/[^a-z0-9_-]+/g, '-');
  return slug.replace(/^[_-]+|-+$/g, '').slice(0, MAX_AGENT_CHARS) || 'unknown_service';
}

// Finds prompts, answers, arguments, results and errors, wherever a framework puts them.
import type { JsonObject, JsonValue } from '@aepkit/envelope';
import {
  elementsOf,
  ignoreErrors,
  isNonEmptyString,
  isObject,
  own,
  ownString,
} from '@aepkit/utils';

import { parseOtlpJson } from '../count-parts.js';
import type { Span } from '../span.js';
import { readFlatInput, readFlatOutput } from './flat-messages.js';
import { DETAIL_EVENTS, type Meaning, NAMES, type Role } from './names.js';

/** Claude Code's placeholder when prompt logging is disabled. */
const NO_PROMPT = '<REDACTED>';

/** Merges in the attributes that some frameworks put on span events. */
export function withEventDetails(span: Span): Span {
  const details = (span.events ?? []).filter(({ name }) => DETAIL_EVENTS.has(name));
  const eventAttributes = Object.fromEntries(
    details.flatMap(({ attributes }) => Object.entries(attributes)),
  );
  return { ...span, attributes: { ...eventAttributes, ...span.attributes } };
}

export function findValue(attributes: JsonObject, meaning: Meaning): JsonValue | undefined {
  const values = NAMES[meaning].map((name) => own(attributes, name) ?? null);
  return values.find((value) => value !== null);
}

/** Like {@link findValue}, but only returns non-empty strings. */
export function findString(attributes: JsonObject, meaning: Meaning): string | undefined {
  const value = findValue(attributes, meaning);
  return isNonEmptyString(value) ? value : undefined;
}

/** Most texts aren't JSON, and a `SyntaxError` with its stack costs far more than this test. */
const MAY_BE_JSON = /^\s*(?:[[{"]|(?:true|false|-?\d[\d.eE+-]*)\s*$)/;

/** Parses JSON embedded in a string. Any other value passes through. */
export function parseEmbedded(value: JsonValue | undefined): JsonValue | undefined {
  if (typeof value !== 'string' || !MAY_BE_JSON.test(value)) return value;
  const parsed = ignoreErrors(() => parseOtlpJson(value));
  return parsed ?? value;
}

/**
 * Returns the text of the last user message in a span's input. If that's only an image, there is
 * none: earlier messages belong to other turns.
 */
export function findPrompt(span: Span, role: Role): string | undefined {
  const { attributes } = span;
  const plainPrompt = findString(attributes, 'prompt');
  if (plainPrompt !== undefined) return plainPrompt === NO_PROMPT ? undefined : plainPrompt;

  const input = parseEmbedded(findValue(attributes, 'inputMessages'));
  const messages = own(input, 'messages') ?? own(input, 'prompt') ?? input;
  // Skip truncated JSON, since it starts with the system prompt, which we never store.
  if (typeof messages === 'string' && !/^\[?\s*\{\s*"/.test(messages)) return messages;
  return (
    findText(withRole(messages, 'user').at(-1)) ??
    // On a graph's span, OpenInference only lists the chat's first message.
    (role === 'model' ? findFlatPrompt(span) : findGraphPrompt(span)) ??
    (role === 'agent' ? findTask(attributes) : undefined) ??
    toText(findEventValues(span, 'gen_ai.user.message').at(-1)) ??
    findOnlyText(findFunctionInput(attributes))
  );
}

/** Returns the text that ends a span's output. What comes before a call isn't an answer. */
export function findAnswer(span: Span): string | undefined {
  const { attributes } = span;
  const returnValue = parseEmbedded(findValue(attributes, 'functionOutput'));
  return (
    findText(findLastMessage(attributes)) ??
    findString(attributes, 'answer') ??
    findFlatAnswer(span) ??
    findEventValues(span, 'gen_ai.choice').map(toText).findLast(isNonEmptyString) ??
    (isNonEmptyString(returnValue) ? returnValue : undefined)
  );
}

export function findArguments(span: Span): JsonValue | undefined {
  const { attributes } = span;
  const command = findString(attributes, 'command');
  return (
    findValue(attributes, 'arguments') ??
    findFunctionInput(attributes) ??
    findEventValues(span, 'gen_ai.tool.message')[0] ??
    (command && { command })
  );
}

export function findResult(span: Span): JsonValue | undefined {
  return (
    findValue(span.attributes, 'result') ??
    findValue(span.attributes, 'functionOutput') ??
    findEventValues(span, 'tool.output')[0] ??
    findEventValues(span, 'gen_ai.choice').at(-1)
  );
}

/** Returns why a span failed, which may be empty, or undefined if it didn't. */
export function findError(span: Span): string | undefined {
  if (span.error === '') return findEventValues(span, 'exception').findLast(isNonEmptyString) ?? '';
  // LangChain appends its own stack trace directly to the exception's `repr`.
  return span.error?.split(/(?<=\))Traceback \(most recent call last\)/, 1)[0];
}

/** Returns the class of the error that ended a span, without its module. */
export function findErrorType(span: Span): string | undefined {
  // A span that succeeded can still record an exception that it caught.
  const exception = span.error === undefined ? undefined : findLastEvent(span, 'exception');
  const type =
    findString(span.attributes, 'errorType') ??
    ownString(exception, 'exception.type') ??
    span.error?.split(/[:(]/, 1)[0];
  return type?.slice(type.lastIndexOf('.') + 1);
}

/** Returns the last finish reason, with `endTurn` and `FinishReason.END_TURN` both as `endturn`. */
export function findFinishReason(span: Span): string | undefined {
  const reasons =
    parseEmbedded(findValue(span.attributes, 'finishReason')) ??
    own(findLastMessage(span.attributes), 'finish_reason') ??
    own(findLastEvent(span, 'gen_ai.choice'), 'finish_reason');
  const reason = elementsOf(reasons).at(-1) ?? reasons;
  // Python spells a missing one as `None`.
  if (!isNonEmptyString(reason) || reason === 'None') return undefined;
  const name = reason.slice(reason.lastIndexOf('.') + 1);
  return name.toLowerCase().replace(/^finish_?reason|[_-]/g, '');
}

function findLastEvent({ events = [] }: Span, name: string): JsonObject | undefined {
  return events.findLast((event) => event.name === name)?.attributes;
}

/** Returns the content of each span event with this name. */
function findEventValues({ events = [] }: Span, name: string): JsonValue[] {
  return events
    .filter((event) => event.name === name)
    .map(({ attributes }) => findValue(attributes, 'eventContent'))
    .filter((value) => value !== undefined);
}

/** An agent's `task` argument is the prompt before the framework puts it into a template. */
function findTask(attributes: JsonObject): string | undefined {
  return ownString(parseEmbedded(findValue(attributes, 'arguments')), 'task');
}

function findFunctionInput(attributes: JsonObject): JsonValue | undefined {
  return unwrapArguments(parseEmbedded(findValue(attributes, 'functionInput')));
}

/** Unwraps Python-style `{ args, kwargs }`. Any other value passes through. */
export function unwrapArguments(input: JsonValue | undefined): JsonValue | undefined {
  const args = own(input, 'args');
  const kwargs = own(input, 'kwargs');
  if (!Array.isArray(args) || !isObject(kwargs)) return input;
  return args.length === 0 ? kwargs : { args, ...kwargs };
}

/** We can only assume that an argument is the prompt if it's the only one. */
function findOnlyText(input: JsonValue | undefined): string | undefined {
  const [first, ...others] = isObject(input) ? Object.values(input).flat() : [input];
  return others.length === 0 && isNonEmptyString(first) ? first : undefined;
}

/** An event's content is plain text, or JSON for a message or its content blocks. */
function toText(content: JsonValue | undefined): string | undefined {
  const parsed = parseEmbedded(content);
  if (Array.isArray(parsed) && parsed.some(isObject)) return findText({ parts: parsed });
  if (own(parsed, 'role') !== undefined) return findText(parsed);
  return isNonEmptyString(content) ? content : findText(content);
}

function findLastMessage(attributes: JsonObject): unknown {
  const messages = parseEmbedded(findValue(attributes, 'outputMessages'));
  const message = withRole(messages, 'assistant').at(-1);
  const parts = own(message, 'parts');
  // Gemini's thoughts come first, and are labeled as text too.
  const isGemini = findString(attributes, 'operation') === 'generate_content';
  return isGemini && Array.isArray(parts) ? { parts: parts.slice(-1) } : message;
}

function withRole(messages: JsonValue | undefined, role: string): unknown[] {
  return elementsOf(messages).filter((message) => own(message, 'role') === role);
}

/** Joins a message's text parts, after its last call if it has any. */
function findText(message: unknown): string | undefined {
  const content = own(message, 'parts') ?? own(message, 'content');
  if (isNonEmptyString(content)) return content;
  const parts = elementsOf(content);
  const texts = parts
    .slice(parts.findLastIndex((part) => own(part, 'type') === 'tool_call') + 1)
    // Blocks from Strands and Bedrock have no type.
    .filter((part) => (own(part, 'type') ?? 'text') === 'text')
    .map((part) => ownString(part, 'content') ?? ownString(part, 'text'))
    .filter(isNonEmptyString);
  // A citation splits an answer in the middle of a sentence.
  const separator = (own(message, 'role') ?? 'user') === 'user' ? '\n' : '';
  return texts.length === 0 ? undefined : texts.join(separator);
}

/**
 * A graph's first request may be a router's or a summarizer's, so its own input knows better.
 * LangChain takes a message as a pair, a plain object or a class, which has two serialized forms.
 */
function findGraphPrompt({ attributes }: Span): string | undefined {
  const input = parseEmbedded(findValue(attributes, 'graphInput'));
  const last = elementsOf(own(own(input, 'inputs') ?? input, 'messages')).at(-1);
  const fields = own(last, 'data') ?? own(last, 'kwargs') ?? last;
  const [role, content] = Array.isArray(last)
    ? elementsOf(last)
    : [own(fields, 'role') ?? own(fields, 'type'), own(fields, 'content')];
  return role === 'user' || role === 'human' ? findText({ content }) : undefined;
}

function findFlatPrompt(span: Span): string | undefined {
  const message = readFlatInput(span).findLast(({ role }) => role === 'user');
  return toText(message?.content) ?? findText(message);
}

/** Gemini calls the assistant `model`, and older OpenLLMetry can leave out the role. */
function findFlatAnswer(span: Span): string | undefined {
  const message = readFlatOutput(span).findLast(
    ({ role = 'assistant' }) => role === 'assistant' || role === 'model',
  );
  if (message === undefined || message.calls.length > 0) return undefined;
  return isNonEmptyString(message.content) ? message.content : findText(message);
}

// Finds the prompt and the answer in the attributes of a span.
import type { JsonObject, JsonValue } from '@aepkit/envelope';
import { elementsOf, ignoreErrors, isNonEmptyString, own, ownString } from '@aepkit/utils';

import { checkJsonParts } from '../count-parts.js';
import { type Meaning, NAMES } from './names.js';

/** Claude Code sends this in place of a prompt that it may not send. */
const NO_PROMPT = '<REDACTED>';

/** Returns the value of the first attribute with this meaning. */
export function findValue(attributes: JsonObject, meaning: Meaning): JsonValue | undefined {
  const values = NAMES[meaning].map((name) => own(attributes, name) ?? null);
  return values.find((value) => value !== null);
}

/** As {@link findValue}, for a string that is not empty. */
export function findString(attributes: JsonObject, meaning: Meaning): string | undefined {
  const value = findValue(attributes, meaning);
  return isNonEmptyString(value) ? value : undefined;
}

/** Senders put JSON into strings. Returns any other value as it is. */
export function parseEmbedded(value: JsonValue | undefined): JsonValue | undefined {
  if (typeof value !== 'string') return value;
  const parsed = ignoreErrors(() => {
    checkJsonParts(value);
    return JSON.parse(value) as JsonValue;
  });
  return parsed ?? value;
}

/** Returns the last thing that the user has said before a span. */
export function findPrompt(attributes: JsonObject): string | undefined {
  const plain = findString(attributes, 'prompt');
  if (plain !== undefined) return plain === NO_PROMPT ? undefined : plain;

  const input = parseEmbedded(findValue(attributes, 'inputMessages'));
  const messages = own(input, 'messages') ?? own(input, 'prompt') ?? input;
  if (typeof messages === 'string') return messages;
  return findLastText(messages, 'user') ?? findFlatPrompt(attributes);
}

/** Returns the last text that the model has written in a span. */
export function findAnswer(attributes: JsonObject): string | undefined {
  const messages = parseEmbedded(findValue(attributes, 'outputMessages'));
  return findLastText(messages, 'assistant') ?? findString(attributes, 'answer');
}

function findLastText(messages: JsonValue | undefined, role: string): string | undefined {
  const ofRole = elementsOf(messages).filter((message) => own(message, 'role') === role);
  return ofRole.map(findText).findLast(isNonEmptyString);
}

function findText(message: unknown): string | undefined {
  const parts = own(message, 'parts') ?? own(message, 'content');
  if (typeof parts === 'string') return parts;
  const part = elementsOf(parts).findLast((each) => own(each, 'type') === 'text');
  return ownString(part, 'content') ?? ownString(part, 'text');
}

/** OpenInference has one attribute for each member of each message. */
function findFlatPrompt(attributes: JsonObject): string | undefined {
  let prompt: string | undefined;
  for (let index = 0; ; index += 1) {
    const read = (name: string): string | undefined =>
      ownString(attributes, `llm.input_messages.${index}.message.${name}`);
    const role = read('role');
    if (role === undefined) return prompt;
    if (role === 'user') prompt = read('content') ?? read('contents.0.message_content.text');
  }
}

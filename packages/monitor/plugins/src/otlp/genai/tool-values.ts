// Instrumentations report what a framework's callbacks receive, which isn't quite what the tool
// took and returned.
import { MAX_IDENTIFIER_LENGTH } from '@aepkit/adapters/kit';
import type { JsonValue } from '@aepkit/envelope';
import { isObject, own, ownString } from '@aepkit/utils';

import type { Span } from '../span.js';
import { readFlatOutput } from './flat-messages.js';
import { parseEmbedded, unwrapArguments } from './read-texts.js';

/** Identifies a call by its tool and its only argument's value, and gives that argument's name. */
export type ArgumentName = readonly [call: string, name: string];

/**
 * OpenInference sends a tool's only argument without its name, which redaction needs to recognize
 * a `password`. The model's response still has it.
 */
export function findArgumentNames(modelSpan: Span): ArgumentName[] {
  const calls = readFlatOutput(modelSpan).flatMap((message) => message.calls);
  return calls.flatMap((call): ArgumentName[] => {
    const args = parseEmbedded(own(call, 'arguments'));
    const [first, ...others] = isObject(args) ? Object.entries(args) : [];
    if (first === undefined || others.length > 0) return [];
    const [name, value] = first;
    // Any number of calls can repeat the name.
    if (name.length > MAX_IDENTIFIER_LENGTH) return [];
    return [[identifyCall(ownString(call, 'name'), value), name]];
  });
}

/**
 * Returns a call's arguments by name. A value whose name we can't find stays bare, so that it isn't
 * stored at the level `redacted`.
 */
export function toArguments(
  tool: string,
  input: JsonValue | undefined,
  argumentNames: Pick<ReadonlyMap<string, string>, 'get'>,
): JsonValue {
  if (input === undefined) return null;
  const name = argumentNames.get(identifyCall(tool, input));
  if (name !== undefined) return { [name]: input };

  const parsed = parseEmbedded(input);
  if (!isObject(parsed)) return parsed ?? null;
  // This option marks smolagents' wrapper. A tool's own parameters can be `args` and `kwargs` too.
  if (parsed.sanitize_inputs_outputs !== undefined) return unwrapArguments(parsed) ?? null;
  // OpenLLMetry sends all of the callback's parameters, including the graph's metadata.
  const { input_str: text, inputs } = parsed;
  if (text === undefined || inputs === undefined) return parsed;
  return isObject(inputs) ? inputs : text;
}

/** Unwraps a serialized `ToolMessage`, whose status is the only sign of a handled error. */
export function readToolMessage(
  result: JsonValue | undefined,
): { content: string; status: string | undefined } | undefined {
  const parsed = parseEmbedded(result);
  const wrapper = own(parsed, 'output') ?? parsed;
  const message = own(wrapper, own(wrapper, 'type') === 'tool' ? 'data' : 'kwargs');
  const content = own(message, 'content');
  if (content === undefined || own(message, 'tool_call_id') === undefined) return undefined;
  return { content: serialize(content), status: ownString(message, 'status') };
}

function identifyCall(tool: string | undefined, value: JsonValue): string {
  return `${tool} ${serialize(value)}`;
}

function serialize(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value);
}

// Summarizes a call's input, whose shape differs from agent to agent.
import type { JsonValue } from '@aepkit/envelope';
import { elementsOf, isObject } from '@aepkit/utils';

import { memberAt, stringAt } from './activity.js';
import { FILE_MEMBERS } from './texts.js';
import { describeStatusChange } from './todos.js';

/** The input fields that show what a call does, most descriptive first. */
const DESCRIPTIVE_MEMBERS = [
  'command',
  'cmd',
  'commands',
  ...FILE_MEMBERS,
  'files',
  'pattern',
  'path',
  'dir_path',
  'query',
  'queries',
  'url',
  'prompt',
  'task',
  'question',
  'questions',
  'message',
  'subject',
  'description',
  'input',
];

const MAX_ARGUMENTS = 3;
const MAX_ARGUMENT_CHARS = 100;

/** Returns the most descriptive part of an input, such as a command, a file or a query. */
export function summarizeInput(input: JsonValue | undefined): string | null {
  // Without a path, `stringAt` just truncates the string.
  if (typeof input === 'string') return stringAt(input);
  for (const name of DESCRIPTIVE_MEMBERS) {
    const value = memberAt(input, name);
    if (typeof value === 'string' && value !== '') return stringAt(value);
    // Plural fields list separate items, while `command` lists the words of one command.
    const separator = name.endsWith('s') ? '; ' : ' ';
    const parts = elementsOf(value).flatMap(
      (part) => stringAt(part) ?? stringAt(part, 'path') ?? stringAt(part, 'question') ?? [],
    );
    if (parts.length > 0) return stringAt(parts.join(separator));
  }
  return describeStatusChange(input) ?? formatArguments(input);
}

/** Returns the first short arguments of an unknown tool, such as `id: 7, status: closed`. */
function formatArguments(input: JsonValue | undefined): string | null {
  const pairs = Object.entries(isObject(input) ? input : {})
    .flatMap(([name, value]) => {
      const text = typeof value === 'object' ? '' : String(value);
      return text === '' || text.length > MAX_ARGUMENT_CHARS ? [] : `${name}: ${text}`;
    })
    .slice(0, MAX_ARGUMENTS);
  return pairs.length === 0 ? null : stringAt(pairs.join(', '));
}

import type { AepEvent, JsonValue } from '@aepkit/envelope';

import { memberAt } from './activity.js';
import { toPlainText } from './plain-text.js';
import { plainType } from './vendor-events.js';

/**
 * Origin of a string in an Event. The input of a tool is `path` if the tool works on one file, and
 * otherwise `command`.
 */
export type TextPlace =
  'prompt' | 'command' | 'path' | 'output' | 'answer' | 'thinking' | 'error' | 'request';

/** A string that people search for. */
export interface EventText {
  readonly place: TextPlace;
  /** On one line, and without the marks of Markdown. */
  readonly text: string;
}

/**
 * Maximum length of a string. A longer one loses its middle, because a build log has its errors at
 * the end.
 */
const MAX_CHARS = 4000;

/** Adapters store this in place of the copy of a file. A search for "file" must not find it. */
export const OMITTED_FILE = '[OMITTED:file]';

/**
 * By Event type: the place, and the paths to text in `data`. Only the first path with text counts,
 * since `args` has the same content as `args_redacted`.
 */
const MEMBERS: Readonly<
  Record<string, readonly [place: TextPlace, ...paths: readonly (readonly string[])[]]>
> = {
  'run.started': ['prompt', ['prompt']],
  'run.prompt': ['prompt', ['prompt']],
  'message.submitted': ['prompt', ['text']],
  'message.replied': ['answer', ['text']],
  'message.agent.replied': ['answer', ['text']],
  'run.finished': ['answer', ['summary']],
  'run.answer': ['answer', ['summary']],
  'run.failed': ['error', ['error', 'message']],
  'run.error': ['error', ['error', 'message']],
  'tool.requested': ['command', ['args'], ['args_redacted']],
  'tool.completed': ['output', ['result'], ['result_redacted']],
  'tool.exited': ['output', ['result']],
  'tool.failed': ['error', ['error', 'message']],
  'tool.status': ['answer', ['reason']],
  'attention.requested': ['request', ['prompt']],
  'attention.answered': ['answer', ['answer', 'text']],
  'error.raised': ['error', ['error', 'message']],
};

/**
 * Members of an input that name one file. `path` is not among them, because tools that search use
 * it for a folder.
 */
export const FILE_MEMBERS: readonly string[] = [
  'file_path',
  'filePath',
  'notebook_path',
  'absolute_path',
];

/**
 * Returns the text of an Event that people search for. Undefined if it has none, as below the
 * capture level `redacted`.
 */
export function findSearchText({ type, data }: AepEvent): EventText | undefined {
  const name = plainType(type);
  const members = Object.hasOwn(MEMBERS, name) ? MEMBERS[name] : undefined;
  if (members === undefined) return undefined;
  const [place, ...paths] = members;
  for (const path of paths) {
    const parts: string[] = [];
    collectStrings(memberAt(data, ...path), parts);
    if (parts.length === 0) continue;
    const text = shorten(parts.join(' '));
    const isProse = place === 'prompt' || place === 'answer' || place === 'request';
    const line = (isProse ? toPlainText(text) : text).replace(/[\s\0]+/g, ' ');
    // macOS writes accents in file names as separate characters. `normalize` joins them, so that a
    // typed name matches.
    return { place: refinePlace(place, data, path), text: line.normalize() };
  }
  return undefined;
}

function refinePlace(place: TextPlace, data: AepEvent['data'], path: readonly string[]): TextPlace {
  if (place === 'answer' && memberAt(data, 'kind') === 'reasoning') return 'thinking';
  const namesFile = (name: string): boolean => memberAt(data, ...path, name) !== undefined;
  return place === 'command' && FILE_MEMBERS.some(namesFile) ? 'path' : place;
}

function collectStrings(value: JsonValue | undefined, parts: string[]): void {
  if (typeof value === 'string' && value !== '' && value !== OMITTED_FILE) parts.push(value);
  if (typeof value === 'object' && value !== null) {
    for (const [name, member] of Object.entries(value)) {
      collectStrings(name === 'diffs' ? findDiffTexts(member) : member, parts);
    }
  }
}

/** Of a stored diff, people search for the path and the lines. The rest is bookkeeping. */
function findDiffTexts(diffs: JsonValue): JsonValue {
  if (!Array.isArray(diffs)) return diffs;
  return diffs.map((each: JsonValue) => {
    const diff = memberAt(each, 'diff');
    if (typeof diff !== 'string') return memberAt(each, 'path') ?? each;
    return [memberAt(each, 'path') ?? null, diff.replace(/^@@.*\n/gm, '')];
  });
}

function shorten(text: string): string {
  if (text.length <= MAX_CHARS) return text;
  // A cut must not leave half a character.
  const start = text.slice(0, MAX_CHARS / 2).replace(/[\uD800-\uDBFF]$/, '');
  const end = text.slice(-MAX_CHARS / 2).replace(/^[\uDC00-\uDFFF]/, '');
  return `${start}…${end}`;
}

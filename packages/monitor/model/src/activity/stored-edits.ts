// `@aepkit/model/activity/stored-edits`: the format that adapters report edits in, and what
// `redacted` keeps of calls that work on files. Agents repeat an edit in several fields, and a bare
// `old_string` gives no hint that it's a password. So the edit is stored just once, as a diff with
// context lines in the result.
import type { JsonObject, JsonValue } from '@aepkit/envelope';
import { cutText, defined, elementsOf, isObject, own, ownString } from '@aepkit/utils';

import { findPolledTask } from './command-reports.js';
import { EDIT_MEMBERS, findFileDiffs, findPatch, findPath, readSharedDiffs } from './file-diffs.js';
import { countLines, type FileDiff, formatHunks } from './patches.js';
import { findResultText } from './payloads.js';
import { SHELL_DIFF } from './result-diffs.js';
import { FILE_MEMBERS, OMITTED_FILE } from './texts.js';
import { findToolAction } from './tools.js';

export { findFileDiffs, OMITTED_FILE };
export { indentHunks } from './net-diff.js';
export { compareFiles, moveFile, parseUnifiedDiff, wholeFile } from './patches.js';
export type { DiffText, FileDiff, Hunk } from './patches.js';

/** Files that exist to hold secrets. Patterns can't be trusted to find all of those. */
const SECRET_FILES = [
  /(?:^|[\\/])\.env(?:rc|[._-][\w.-]*)?$|\.env$/i,
  /(?:^|[\\/])[._](?:npmrc|pypirc|netrc|pgpass|htpasswd|git-credentials|vault-token|dev\.vars)$/i,
  /(?:^|[\\/])\.?(?:credentials|secrets?(?=\.))(?:\.(?:json|ya?ml|toml|ini|properties))?$/i,
  /(?:^|[\\/])(?:id_(?:rsa|dsa|ecdsa|ed25519)|\.kube[\\/]config|\.docker[\\/]config\.json)$/,
  /\.(?:pem|key|p12|pfx|jks|keystore|tfvars|tfstate)$/i,
];
const TEMPLATE = /[._-](?:example|sample|template|dist)(?:\.env)?$/i;
/** No file name is longer, and the patterns only need the end of a path. */
const MAX_NAME_CHARS = 300;

const PATCH_HEADING = /^\s*\*\*\* (?:(?:Begin|End) Patch|\w+ File: |Move to: )/;
const MAX_MESSAGE_CHARS = 300;

/** Returns whether a path names a file such as `.env`, whose content is only stored at `full`. */
function isSecretFile(path: string): boolean {
  const end = path.trim().slice(-MAX_NAME_CHARS);
  return !TEMPLATE.test(end) && SECRET_FILES.some((pattern) => pattern.test(end));
}

/** Whether a call reads or changes a file that exists to hold secrets, such as `.env`. */
export function touchesSecretFile(input: JsonValue | undefined): boolean {
  const patch = findPatch(input);
  if (patch === undefined) return isSecretFile(findPath(input) ?? '');
  return patchHeadings(patch).some((line) => isSecretFile(line.slice(line.indexOf(': ') + 1)));
}

/** Removes an edit's text from a call's input. Any other input is returned as is. */
export function withoutEditText(tool: string, input: JsonValue): JsonValue {
  const action = findToolAction(tool);
  if (action === 'read' || action === 'search') return input;
  const isSecret = touchesSecretFile(input);
  if (!isSecret && action !== 'edit') return input;

  const patch = findPatch(input);
  if (patch !== undefined) {
    const headings = patchHeadings(patch).join('\n');
    const replace = (value: JsonValue): JsonValue => (value === patch ? headings : value);
    if (!isObject(input)) return replace(input);
    return Object.fromEntries(Object.entries(input).map(([name, item]) => [name, replace(item)]));
  }
  if (!isObject(input) || findPath(input) === undefined) return input;
  const isKept = (name: string): boolean =>
    isSecret ? name === 'path' || FILE_MEMBERS.includes(name) : !EDIT_MEMBERS.includes(name);
  return Object.fromEntries(Object.entries(input).filter(([name]) => isKept(name)));
}

/** A call that has ended. */
export interface EndedCall {
  readonly input: JsonValue;
  readonly result: JsonValue | undefined;
  readonly hasFailed: boolean;
}

/**
 * Returns the result to store for a call:
 *
 * - For a read, {@link OMITTED_FILE}.
 * - For an edit, the first line of its text as `message`, and `diffs` from {@link shareDiffs}.
 * - For a command that reports its changes, its output plus `diffs`.
 * - For anything else, the original result.
 */
export function toStoredResult(
  tool: string,
  { input, result, hasFailed }: EndedCall,
): JsonValue | undefined {
  const action = findToolAction(tool);
  const isSecret = touchesSecretFile(input);
  // A patch stays inside its shell command, unless it touches a secret file.
  const isEdit = action === 'edit' || (isSecret && findPatch(input) !== undefined);
  if (!isEdit) {
    const isOmitted = result !== undefined && (isSecret || readsFile(tool, input));
    return isOmitted ? OMITTED_FILE : withStoredShellDiffs(tool, input, result);
  }

  // In a result that names its file, `content` is that file.
  const text = isSecret || findPath(result) !== undefined ? '' : findResultText(result);
  if (hasFailed) return isSecret ? OMITTED_FILE : text;
  const [line = ''] = text.split('\n', 1);
  return {
    ...(line !== '' && { message: cutText(line, MAX_MESSAGE_CHARS) }),
    diffs: withoutSecretLines(shareDiffs(findFileDiffs(tool, input, result))),
  };
}

/** Reading a background command's output file counts as polling, not as a file read. */
function readsFile(tool: string, input: JsonValue): boolean {
  return findToolAction(tool) === 'read' && findPolledTask(tool, input) === undefined;
}

/** Always drops the agent's own list of changes, which includes lines of files such as `.env`. */
function withStoredShellDiffs(
  tool: string,
  input: JsonValue,
  result: JsonValue | undefined,
): JsonValue | undefined {
  const hasDiffs = own(result, SHELL_DIFF) !== undefined || readSharedDiffs(result).length > 0;
  if (!isObject(result) || !hasDiffs || findToolAction(tool) !== 'command') return result;
  const { [SHELL_DIFF]: _shellDiff, ...output } = result;
  return { ...output, diffs: withoutSecretLines(shareDiffs(findFileDiffs(tool, input, result))) };
}

/**
 * Returns a result in the shared format, with the agent's text as `content` and `diffs` from
 * {@link shareDiffs}. Without diffs, it's just the text, and readers fall back to the input.
 */
export function withDiffs<Text extends JsonValue | undefined>(
  text: Text,
  diffs: readonly FileDiff[],
): Text | JsonObject {
  return diffs.length === 0 ? text : defined({ content: text, diffs: shareDiffs(diffs) });
}

/**
 * Converts diffs to their format in Events: `path`, `change`, `form`, the `added` and `removed`
 * counts, and a unified `diff` without file names. `from` and `old_length` are optional, and an
 * empty `path` means the file that the input names.
 */
export function shareDiffs(diffs: readonly FileDiff[]): JsonObject[] {
  return diffs.map(({ path, change, from, form, hunks, linesBefore }) => {
    const { linesAdded: added, linesRemoved: removed } = countLines(hunks);
    const diff = formatHunks(hunks).reduce((text, line) => `${text}${line}\n`, '');
    return defined({ path, change, from, form, added, removed, old_length: linesBefore, diff });
  });
}

/** Removes `diff` from the shared diffs of files such as `.env`. */
export function withoutSecretLines(list: JsonValue | undefined): JsonObject[] {
  const diffs = elementsOf(list).filter(isObject);
  const isSecret = (diff: JsonObject): boolean => isSecretFile(ownString(diff, 'path') ?? '');
  // A new file may be a secret one that was moved.
  const mayBeMoved = diffs.some((diff) => diff.change === 'deleted' && isSecret(diff));
  return diffs.map((diff) => {
    const { diff: _lines, ...rest } = diff;
    return isSecret(diff) || (mayBeMoved && diff.change === 'added') ? rest : diff;
  });
}

/** Returns the lines of a patch that name its files. They are a valid patch themselves. */
function patchHeadings(patch: string): string[] {
  return patch.split(/\r?\n/).filter((line) => PATCH_HEADING.test(line));
}

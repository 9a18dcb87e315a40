// Finds everything in a tool call that could be a path. We can't know every tool and program, so
// each word is a candidate to check on disk.
//
// This deliberately doesn't use `parseShell` from `@aepkit/model/activity`, which discards
// redirections, substitutions, here-documents and overlong input. A path could hide in any of
// those.
import type { Block } from '@aepkit/model/preview';
import { ignoreErrors } from '@aepkit/utils';

export interface Mention {
  readonly text: string;
  /** `file` is certainly a path. Later mentions may be relative to a `folder`. */
  readonly kind: 'file' | 'folder' | 'word';
}

/** Tool arguments that set a command's working folder. */
const WORKING_FOLDER = /^(?:workdir|cwd|directory|dir_path)$/;
/** Words that are followed by a new working folder. */
const CHANGES_FOLDER = /^(?:cd|pushd|-C|--cwd|--prefix|--directory)$/;
/**
 * A shell word, including its quotes, or an operator. Only spaces may be skipped, or the last word
 * of `cp a $() b` would follow the `(` and pass for a program.
 */
const TOKEN = /(?:'[^']*'|"[^"]*"|\\.|[^\s'"\\|&;<>()`]){1,4096}|>[|&]|[\n\S]/g;
/** Programs are exempt, since they normally live or link outside, like `.venv/bin/python`. */
const PROGRAM = /^(?:[\w./~-]*\/\.?s?bin\/)?[\w.-]+$/;
const STREAM = /^\/dev\/(?:null|zero|u?random|tty|std(?:in|out|err)|fd\/\d)$/;

/**
 * Returns the argument that sets the command's working folder.
 *
 * @throws Error if there are several, since all but one would be decoys
 */
export function findWorkingFolder(blocks: readonly Block[]): Block | undefined {
  if (!blocks.some(({ type }) => type === 'command')) return undefined;
  const matches = blocks.filter(
    ({ type, name }) => type === 'argument' && WORKING_FOLDER.test(name),
  );
  if (matches.length > 1) throw new Error('several working folders');
  return matches[0];
}

/** Returns the possible paths in a block, in order. */
export function findMentions({ type, name, text }: Block): Mention[] {
  switch (type) {
    case 'plan':
    case 'description':
      return [];
    case 'command':
      return readCommand(text);
    case 'argument':
      return listStrings(text).flatMap((value) =>
        // A patch or command with an unexpected form is shown as an argument.
        /command|cmd|patch/i.test(name) ? readCommand(value) : toWord(value),
      );
    default:
      return [{ text: name, kind: 'file' }];
  }
}

function listStrings(text: string): string[] {
  const strings = [text];
  ignoreErrors(() => {
    JSON.parse(text, (_name, value: unknown) => typeof value === 'string' && strings.push(value));
  });
  return strings;
}

function readCommand(line: string, { isQuoted = false } = {}): Mention[] {
  const tokens = line.replaceAll('\\\n', '').match(TOKEN) ?? [];
  let expectsProgram = true;
  let expectsFolder = false;
  return tokens.flatMap((token): Mention[] => {
    const isProgram = expectsProgram && PROGRAM.test(token);
    const isFolder = expectsFolder && !token.startsWith('-');
    expectsProgram = /^[\n|&;(]$/.test(token) || (expectsProgram && /^\w+=/.test(token));
    expectsFolder = CHANGES_FOLDER.test(token) || (expectsFolder && !isFolder);
    if (isProgram) return [];

    const word = token.replace(/'([^']*)'|"([^"]*)"|\\(.)/g, '$1$2$3');
    if (isFolder) return [{ text: word, kind: 'folder' }];
    // As in `--output=PATH`, `-oPATH` and `@PATH`.
    const value = word.replace(/^(?:[\w-]+=|-\w)?@?/, '');
    const script = !isQuoted && word !== token ? readCommand(word, { isQuoted: true }) : [];
    return [...new Set([word, value])].flatMap(toWord).concat(script);
  });
}

function toWord(text: string): Mention[] {
  const isPath = /[^/\\]/.test(text) && !STREAM.test(text);
  return isPath ? [{ text, kind: 'word' }] : [];
}

// Git's patterns for paths: pathspecs (gitglossary) and ignore files (gitignore).
import { posix } from 'node:path';

/** Agents write these patterns, so their cost is bounded, and none becomes a regular expression. */
const MAX_PATTERN_CHARS = 500;
const GLOB_TOKEN = /\*\*\/|\*+|\[[!^]?\]?[^\]]*\]|\\.|[^]/g;
const MAGIC = /^:(?:\((?<long>[^)]*)\)|(?<short>[/!^]*):?)(?<rest>[^]*)$/;

/**
 * Returns whether Git pathspecs cover a file. Without any, all files are covered.
 *
 * @param name the file's path in its worktree, with `/`
 * @param prefix the path of the folder in which Git runs, in the same form
 */
export function matchesPathspecs(
  name: string,
  pathspecs: readonly string[],
  prefix: string,
): boolean {
  const parsed = pathspecs.map((pathspec) => {
    const { long = '', short = '', rest = pathspec } = MAGIC.exec(pathspec)?.groups ?? {};
    const isTop = short.includes('/') || /\btop\b/.test(long);
    const pattern = posix.join(isTop ? '' : prefix, rest).replace(/\/$/, '');
    return {
      isExcluding: /[!^]/.test(short) || /\bexclude\b/.test(long),
      isMatch:
        pattern === '.' ||
        `${name}/`.startsWith(`${pattern}/`) ||
        matchesGlob(pattern, name, !/\bglob\b/.test(long)),
    };
  });
  const including = parsed.filter(({ isExcluding }) => !isExcluding);
  if (parsed.some(({ isExcluding, isMatch }) => isExcluding && isMatch)) return false;
  return including.length === 0 || including.some(({ isMatch }) => isMatch);
}

/**
 * Returns what the lines of an ignore file say about a path below it. Undefined if none matches.
 *
 * @param path relative to the file's folder, with `/`
 */
export function isIgnoredBy(
  lines: readonly string[],
  path: string,
  isFolder: boolean,
): boolean | undefined {
  const last = lines.findLast((line) => {
    if (line.startsWith('#') || (line.endsWith('/') && !isFolder)) return false;
    const pattern = line.replace(/^!|\/$/g, '');
    return pattern.includes('/')
      ? matchesGlob(pattern.replace(/^\//, ''), path, false)
      : matchesGlob(pattern, posix.basename(path), false);
  });
  return last === undefined ? undefined : !last.startsWith('!');
}

/** @param crossesFolders whether a single `*` also matches `/` */
function matchesGlob(pattern: string, text: string, crossesFolders: boolean): boolean {
  if (pattern.length > MAX_PATTERN_CHARS) return false;
  /** For each length, whether the tokens so far match that much of the text. */
  let ends = Array.from({ length: text.length + 1 }, (_, length) => length === 0);
  for (const [token] of pattern.matchAll(GLOB_TOKEN)) {
    const before = ends;
    const first = before.indexOf(true);
    if (first < 0) return false;
    let isOpen = false;
    ends = before.map((isEnd, length) => {
      const char = text.charAt(length - 1);
      const isWild = char !== '/' || crossesFolders;
      if (token === '**/') return isEnd || (length > first && char === '/');
      if (!token.startsWith('*')) return before[length - 1] === true && fits(token, char, isWild);
      isOpen = isEnd || (isOpen && (isWild || token !== '*'));
      return isOpen;
    });
  }
  return ends.at(-1) === true;
}

function fits(token: string, char: string, isWild: boolean): boolean {
  if (token === '?') return isWild;
  if (token.length === 1 || token.startsWith('\\')) return token.endsWith(char);
  const isNegated = /^.[!^]/.test(token);
  const ranges = token.slice(isNegated ? 2 : 1, -1).match(/[^]-[^]|[^]/g) ?? [];
  const isListed = ranges.some((range) => range.charAt(0) <= char && char <= range.slice(-1));
  return isWild && isListed !== isNegated;
}

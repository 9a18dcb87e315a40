// Programs that only run another one, and return its exit status.

/** A wrapper's own words, and its flags that take a value. */
const WRAPPERS: readonly (readonly [name: RegExp, valueFlags?: RegExp])[] = [
  [/^(?:time|exec|nohup|xvfb-run|caffeinate|chronic|cross-env|corepack|bunx|pnpx|nyc|c8) /],
  [/^command (?!-[vV] )/],
  [/^env /, /^(?:-u|--unset|-C|--chdir)$/],
  [/^(?:sudo|doas) /, /^-[ug]$/],
  [/^(?:nice|stdbuf) /, /^-[nioe]$/],
  [/^g?timeout /, /^(?:-[sk]|--signal|--kill-after)$/],
  [/^dotenv /, /^-[ecv]$/],
  [/^(?:npx|(?:npm|pnpm|yarn) (?:exec|dlx)|bun x) /, /^(?:-p|-w|--package|--workspace|--prefix)$/],
  [
    /^(?:uvx|(?:uv|poetry|pipenv|pdm|hatch|rye|pixi|pipx|conda|mamba|micromamba) run) /,
    /^(?:-[pne]|--(?:with(?:-\w+)?|python|project|directory|package|extra|group|env-file|from|name))$/,
  ],
  [/^(?:bundle|rbenv|pyenv|asdf|opam) exec /],
  [/^(?:python[\d.]*|py|coverage run) -m /],
];
const ASSIGNMENT = /^[A-Za-z_]\w*=/;
/** The argument of `timeout`. */
const DURATION = /^[\d.]+[smhd]?$/;
const MAX_WRAPPERS = 10;

/** Returns the words of the command that really runs: `FOO=1 timeout 9 npx jest` is `jest`. */
export function unwrap(words: readonly string[]): readonly string[] {
  let rest = words;
  for (let count = 0; count < MAX_WRAPPERS; count += 1) {
    const start = rest.findIndex((word) => !ASSIGNMENT.test(word));
    if (start < 0) return [];
    rest = [toProgram(rest[start] ?? ''), ...rest.slice(start + 1)];
    const inner = findWrapped(rest);
    if (inner.length === 0) break;
    rest = inner;
  }
  return rest;
}

/** Drops leading flags, along with the values of `valueFlags`. */
export function skipFlags(words: readonly string[], valueFlags?: RegExp): readonly string[] {
  let index = 0;
  while (words[index]?.startsWith('-') === true) {
    index += valueFlags?.test(words[index] ?? '') === true ? 2 : 1;
  }
  return words.slice(index);
}

function findWrapped(words: readonly string[]): readonly string[] {
  const prefix = `${words.slice(0, 3).join(' ')} `;
  for (const [name, valueFlags] of WRAPPERS) {
    const wrapper = name.exec(prefix)?.[0];
    if (wrapper === undefined) continue;
    const rest = skipFlags(words.slice(wrapper.split(' ').length - 1), valueFlags);
    return DURATION.test(rest[0] ?? '') ? rest.slice(1) : rest;
  }
  return [];
}

/** `./node_modules/.bin/jest`, `jest@29` and `jest.cmd` are all `jest`. */
function toProgram(word: string): string {
  const name = word.slice(Math.max(word.lastIndexOf('/'), word.lastIndexOf('\\')) + 1);
  return name.replace(/(?<=.)@[\w.^~-]{1,40}$|\.(?:exe|cmd|bat)$/, '');
}

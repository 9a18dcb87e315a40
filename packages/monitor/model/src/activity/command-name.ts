// Names a command line after its main commands, so that its failures can be counted together.
import { isIncidental, parseShell, type ShellCommand } from './shell.js';
import { skipFlags } from './shell-wrappers.js';

const MAX_PARTS = 3;
const MAX_WORD_CHARS = 40;

/** Commands that finish at once, whatever they work on. */
const INSTANT =
  /^(?:echo|printf|pwd|cd|export|touch|mkdir|ln|chmod|mv|ls|cat|head|which|date|git (?:add|status|diff|log|show|branch))$/;
/** These can be slow, but alongside other commands they're rarely why a line is slow or fails. */
const USUALLY_QUICK =
  /^(?:tail|[ef]?grep|rg|wc|rm|cp|sed|awk|sort|uniq|cut|tr|tee|jq|xargs|command|type|test|\[\[?|p?kill|exit|wait|nvm use|git (?:checkout|switch))$/;
const QUICK = new RegExp(`${INSTANT.source}|${USUALLY_QUICK.source}`);
/** For these, exit code 1 just means "no match" or "they differ". */
const PREDICATE =
  /^(?:[efz]?grep|rg|ag|ack|pgrep|pkill|pidof|lsof|diff|cmp|test|\[\[?|which|command|type|git (?:grep|diff|check-ignore|merge-base))$/;

/** Their first argument is a file, a host or a pattern, even if it looks like a subcommand. */
const NO_SUBCOMMAND =
  /^(?:pytest|jest|vitest|mocha|rspec|phpunit|eslint|prettier|tsc|mypy|pyright|pylint|flake8|black|rubocop|curl|wget|ssh|scp|rsync|ping|psql|mysql|sqlite3|find|fd|tree|du|tar|zip|unzip|man|file|stat|open)$/;
/** Their flags can come before the subcommand. For other programs, a flag ends the name. */
const FLAGS_FIRST =
  /^(?:git|npm|pnpm|yarn|bun|docker(?:-compose)?|podman|kubectl|helm|make|just|cargo|mvnw?|gradlew?|terraform|aws|uv|go|turbo|nx)$/;
const VALUE_FLAG =
  /^-(?:[CcfFnpw]|pl|-(?:filter|prefix|workspace|dir|directory|cwd|file|namespace|context|profile|region|project(?:-name)?|env-file))$/;
/** These take a second subcommand. */
const NESTED =
  /^(?:(?:p?npm|yarn|bun|turbo|nx|mise|composer) run|deno task|go mod|uv pip|prisma (?:db|migrate)|(?:docker|podman) (?:compose|buildx|image|container|system|volume)|(?:gh|glab|aws|az|gcloud) \S+)$/;
const SUBCOMMAND = /^:?[a-z][\w:-]*$/;
/** A flag, `+nightly`, `CC=clang`, or the 8 of `-j 8`. */
const OPTION = /^(?:[-+]|\w+=|\d+$)/;

const INTERPRETER = /^(?:python[\d.]*|node|tsx|ts-node|ruby|perl|php|(?:ba|z)?sh)$/;
const SCRIPT = /(?:^|[\\/])([\w.-]+\.[a-z]{1,3}|artisan)$/;

/** Other spellings of the same command. */
const SYNONYMS: readonly (readonly [spelling: RegExp, usual: string])[] = [
  [/^(pnpm|yarn) run /, '$1 '],
  [/^npm (?:run test|t)$/, 'npm test'],
  [/^(npm|pnpm|bun) i$/, '$1 install'],
  [/^docker-compose/, 'docker compose'],
  [/^docker buildx build$/, 'docker build'],
  [/^(?:ba|z)?sh (?=\S)/, ''],
];

/**
 * Returns a line's program and subcommand, such as `docker build` or `npm run e2e`, or null if it
 * runs nothing. If several commands take time, each is named: `npm ci && npm test`.
 */
export function nameCommand(commands: readonly ShellCommand[]): string | null {
  const namedCommands = commands.map((command) => ({ ...command, name: nameWords(command.words) }));
  const mainCommands = namedCommands.filter((command) => !isIncidental(command));
  const slowCommands = mainCommands.filter(({ name }) => !QUICK.test(name));
  const unpiped = slowCommands.filter(({ isPiped }) => !isPiped);
  const names = new Set(
    (unpiped.length > 0 ? unpiped : slowCommands.slice(0, 1)).map(({ name }) => name),
  );
  if (names.size > 0) return [...names].slice(0, MAX_PARTS).join(' && ');
  return (mainCommands[0] ?? namedCommands[0])?.name ?? null;
}

/** Returns whether a line only failed because it found nothing, as `grep` does. */
export function isNegativeAnswer(
  line: string,
  { exitCode, errorLine }: { readonly exitCode: number | null; readonly errorLine: string | null },
): boolean {
  if ((exitCode ?? 1) !== 1) return false;
  const mainCommands = parseShell(line).filter(
    (command) => command.setsStatus && !isIncidental(command),
  );
  const names = mainCommands.map(({ words }) => nameWords(words));
  if (!names.some((name) => PREDICATE.test(name))) return false;
  // An error message may come from another command in the same chain.
  return errorLine === null || names.every((name) => PREDICATE.test(name) || QUICK.test(name));
}

function nameWords([program = '', ...rest]: readonly string[]): string {
  const words = INTERPRETER.test(program) ? findScript(rest) : findSubcommands(program, rest);
  const name = [program, ...words].map((word) => word.slice(0, MAX_WORD_CHARS)).join(' ');
  return SYNONYMS.reduce((text, [spelling, canonical]) => text.replace(spelling, canonical), name);
}

function findScript(args: readonly string[]): string[] {
  if (args.includes('--test')) return ['--test'];
  const [first = '', second = ''] = skipFlags(args, /^-[cepr]$/);
  const script = SCRIPT.exec(first)?.[1];
  if (script === undefined) return [];
  return /^(?:manage\.py|artisan)$/.test(script) && SUBCOMMAND.test(second)
    ? [script, second]
    : [script];
}

function findSubcommands(program: string, args: readonly string[]): string[] {
  const takesOperands = [NO_SUBCOMMAND, QUICK, PREDICATE].some((names) => names.test(program));
  if (takesOperands || isIncidental({ words: [program] })) return [];
  const operands = (words: readonly string[]): readonly string[] =>
    FLAGS_FIRST.test(program) ? skipOptions(words) : words;
  // Unlike npm's, pnpm's -w takes no value.
  const [first = '', ...rest] = operands(args.filter((arg) => program !== 'pnpm' || arg !== '-w'));
  if (!SUBCOMMAND.test(first)) return [];
  const [second = ''] = operands(rest);
  const isNested = NESTED.test(`${program} ${first}`);
  return isNested && SUBCOMMAND.test(second) ? [first, second] : [first];
}

function skipOptions(words: readonly string[]): readonly string[] {
  const at = words.findIndex(
    (word, index) => !OPTION.test(word) && !VALUE_FLAG.test(words[index - 1] ?? ''),
  );
  return at < 0 ? [] : words.slice(at);
}

/** Returns whether a command of this name, such as `git status`, always finishes at once. */
export function isInstant(name: string): boolean {
  return INSTANT.test(name);
}

/** Returns whether a command is a small shell utility, such as `cat` or `grep`. */
export function isUtility(words: readonly string[]): boolean {
  const name = nameWords(words);
  return QUICK.test(name) || PREDICATE.test(name);
}

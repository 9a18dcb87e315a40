import { isUtility } from './command-name.js';
import { skipFlags, unwrap } from './shell-wrappers.js';

/**
 * Whether a command runs tests. A `maybe`, such as `make check` or `./run-tests.sh`, only counts if
 * it prints a test runner's summary.
 */
export type TestVerdict = 'yes' | 'maybe' | 'no';

const anyOf = (names: string): RegExp => new RegExp(`^(?:${names.trim().split(/\s+/).join('|')})$`);

/** Programs that do nothing but run tests. */
const RUNNERS = anyOf(`jest vitest mocha ava tap tape uvu jasmine cucumber(?:-js)? pytest(?:-3)?
  py\\.test unittest nose2 nosetests behave rspec phpunit pest paratest behat bats prove ctest
  gotestsum ginkgo busted Invoke-Pester`);
/** Programs that run tests with a subcommand. */
const WITH_SUBCOMMAND = new RegExp(
  `^(?:${[
    '(?:go|dotnet|swift|mix|deno|bun|dart|flutter|zig|playwright|ng|react-scripts|rails|hatch|rye) test',
    '(?:stack|cabal|lein|bazel|bazelisk|meson|forge|gleam|dune|django-admin|manage\\.py|artisan) test',
    'cargo (?:\\+\\S+ )?(?:test|t|nextest run)',
    'cypress run|karma start|crystal spec|zig build test|dune runtest|rebar3 (?:eunit|ct)',
    '(?:node|tsx) (?:\\S+ ){0,8}--test|xcodebuild (?:\\S+ ){0,20}test',
  ].join('|')}) `,
);
const INTERPRETERS = anyOf('python[\\d.]* py php ruby perl node tsx (?:ba|z)?sh');
const PACKAGE_MANAGERS = anyOf('npm pnpm yarn bun composer');
const MANAGER_FLAGS = anyOf('-[CFwd] --(?:filter|prefix|dir|cwd|workspace|working-dir)');
/** Programs whose arguments are task names. */
const TASK_RUNNERS = anyOf('g?make just task mise rake turbo nx lerna mvnw? gradlew? sbt ant poe');
const TASK_FLAGS = anyOf('-[CfFpP] -pl --(?:filter|scope|tests|directory|file|projects?)');
const FANS_OUT = anyOf('-r --recursive --?ws (?:--)?workspaces turbo nx lerna tox nox');
const CONTAINERS = anyOf('docker docker-compose podman kubectl');

const TEST_TASK = /(?:^|[:_/.-])(?:tests?|specs?|e2e|unit)(?:$|[:_-])|[a-z]Test$|^test[A-Z]|^t$/;
const OTHER_TASK =
  /watch|lint|type|format|build|compile|setup|seed|clean|report|install|gen|serve|start|deploy|db|[:_-](?:ui|open|up|down|env)$|Classes$/i;
const CHECK_TASK = /^(?:check|ci|verify|validate|coverage|install|package|build|all)(?:$|:)/;
const TEST_FILE = /(?:^|[\\/_.-])(?:tests?|specs?)[\w.-]{0,100}\.(?:sh|py|rb|[cm]?[jt]s|php)$/;
/** With these, a runner lists, compiles or explains its tests, or never ends. */
const NO_RUN = anyOf(`-h --help --version --list(?:-?[tT]ests)? -list --collect-only --co --no-run
  --dry-run --fixtures --markers --show-?[cC]onfig --show-only --clearCache --init --watch(?:All)?
  -DskipTests(?:=true)? -Dmaven\\.test\\.skip(?:=true)?`);
const NO_RUN_LINE =
  /^(?:vitest (?:list|init|bench|watch)|go test (?:\S+ ){0,8}-c|ctest (?:\S+ ){0,8}-N|make -n|gradlew? (?:\S+ ){0,8}-x test) /;
const MAX_WORDS = 40;

/** Returns whether a command runs tests, given the `words` of a `ShellCommand`. */
export function classifyCommand(allWords: readonly string[]): TestVerdict {
  const words = allWords.slice(0, MAX_WORDS);
  const verdict = classifyProgram(words);
  return verdict === 'no' && !isUtility(words) && wrapsTests(words) ? 'maybe' : verdict;
}

/** Whether a command starts a runner for each package or environment, each with its own summary. */
export function fansOut([program = '', ...rest]: readonly string[]): boolean {
  const isManager = PACKAGE_MANAGERS.test(program);
  return isManager ? rest.some((word) => FANS_OUT.test(word)) : FANS_OUT.test(program);
}

/** Whether an unknown program is given a test command, as in `doppler run -- bun test`. */
function wrapsTests(words: readonly string[]): boolean {
  return words.slice(1).some((word, index) => {
    // In other positions, a runner's name may refer to a package or a container.
    const isMention = RUNNERS.test(word) && index > 0 && words[index] !== '--';
    return !isMention && classifyProgram(unwrap(words.slice(index + 1))) === 'yes';
  });
}

function classifyProgram(words: readonly string[]): TestVerdict {
  const [program = '', ...rest] = words;
  const line = `${words.join(' ')} `;
  if (rest.some((word) => NO_RUN.test(word)) || NO_RUN_LINE.test(line)) return 'no';
  if (RUNNERS.test(program.replace(/\.[cm]?js$/, '')) || WITH_SUBCOMMAND.test(line)) return 'yes';
  if (PACKAGE_MANAGERS.test(program)) return classifyScript(program, rest);
  if (TASK_RUNNERS.test(program)) return classifyTasks(program, rest);
  if (INTERPRETERS.test(program)) return classifyProgram(unwrap(skipFlags(rest)));
  return mayRunTests(program, rest) ? 'maybe' : 'no';
}

function mayRunTests(program: string, rest: readonly string[]): boolean {
  if (!CONTAINERS.test(program)) {
    return TEST_FILE.test(program) || /^(?:tox|nox|test\w+)$/.test(program);
  }
  // A container can also fail to start, so its status alone says nothing.
  const startsProgram = rest.includes('run') || rest.includes('exec');
  return startsProgram && rest.some((word) => RUNNERS.test(word) || /\b(?:py)?test\b/.test(word));
}

function classifyScript(manager: string, args: readonly string[]): TestVerdict {
  const [first = '', ...rest] = skipFlags(args, MANAGER_FLAGS);
  if (first === 'workspace') return classifyScript(manager, rest.slice(1));
  if (first === 'exec') return classifyProgram(unwrap(skipFlags(rest)));
  const isRun = first === 'run' || first === 'run-script';
  const words = isRun ? skipFlags(rest, MANAGER_FLAGS) : [first, ...rest];
  // `pnpm vitest` runs a program, and `npm run jest` a script that is named after one.
  const asProgram = PACKAGE_MANAGERS.test(words[0] ?? '') ? 'no' : classifyProgram(words);
  if (asProgram !== 'no') return asProgram;
  // Without `run`, these are the manager's own subcommands.
  return !isRun && /^(?:install|ci)$/.test(first) ? 'no' : classifyTask(words[0] ?? '');
}

function classifyTasks(program: string, args: readonly string[]): TestVerdict {
  const tasks = args.filter(
    (word, index) => !/^-|=/.test(word) && !TASK_FLAGS.test(args[index - 1] ?? ''),
  );
  const verdicts = tasks.map(classifyTask);
  if (program.startsWith('mvn') && tasks.includes('verify')) return 'yes';
  if (!verdicts.includes('yes')) return verdicts.includes('maybe') ? 'maybe' : 'no';
  // If `make lint test` fails, that may be the linter.
  return tasks.some((task) => /lint|format|typecheck/.test(task)) ? 'maybe' : 'yes';
}

function classifyTask(name: string): TestVerdict {
  if (TEST_TASK.test(name)) return OTHER_TASK.test(name) ? 'maybe' : 'yes';
  return CHECK_TASK.test(name) ? 'maybe' : 'no';
}

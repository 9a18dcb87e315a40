// Most failed calls are just how an agent works, and leave nothing for a person to fix.
import type { NotableCall } from '@aepkit/history';
import { findToolAction, isInstant, isNegativeAnswer } from '@aepkit/model/activity';

/** How test runners and assertion libraries say that a test has failed. */
const FAILED_TEST = new RegExp(
  [
    String.raw`\bassert(?:ion|ing|\b)|ERR_ASSERTION|\bexpect\(|Expectation|ComparisonFailure`,
    String.raw`^\W*(?:expected|received|actual|left|right)\b[^:]{0,12}:|\bgot\b.*\bwant`,
    String.raw`\bexpected\b.*\b(?:to (?:be|equal|deeply|have|match|contain)|but was)\b`,
    String.raw`\bsnapshots?\b.*\b(?:mismatch|fail)|^Error: +(?:Not equal|Should )`,
  ].join('|'),
  'i',
);
/** A line that names or counts failed tests. It only gives a cause if it also names an error. */
const TEST_RESULT =
  /^\W*(?:FAIL(?:ED|URES?)?\b|not ok\b)|^[●✕✖✗×]|\b\d+ (?:\w+ )?fail(?:ed|ing|ures?)\b/;
/** Installers and build tools begin their errors with the same marks and words as test runners. */
const RUNS_TESTS =
  /test|spec|check|verify|e2e|jest|mocha|unit|cypress|\b(?:ava|tap|tox|nox|bats)\b/i;
const NAMED_ERROR = /\w(?:Error|Exception)\b|\bE[A-Z]{5,}\b/;
/** The agent reports these as errors, but a person, a rule or another call has stopped the call. */
const NOT_RUN =
  /\b(?:interrupted|cancell?ed|aborted|rejected|denied) by (?:the )?user|\buser (?:doesn't want|rejected|denied|declined|cancell?ed)|sibling tool call|cancell?ed: parallel tool call/i;
/** The exit codes after Ctrl-C and `kill`, as shells and agents report them. */
const STOPPED = new Set([-1, 130, 143, 144]);

/** What compilers, type checkers and linters say about the code that is being written. */
const DIAGNOSTIC = new RegExp(
  [
    String.raw`\berror(?: [A-Z]{2}\d+|\[E\d+\])|\b(?:Syntax|Indentation)Error\b(?!.*JSON)`,
    String.raw`\.\w{1,6}(?::\d+:\d+\b|:\d+: error\b|:\[\d+,\d+\])|^\d+:\d+ error `,
    String.raw`^Type error: |^Failed to compile|\[build failed\]$|^Found \d+ errors?\b`,
    String.raw`^error: (?:expected|unused|unexpected closing|cannot find (?:macro|derive|attribute)) `,
  ].join('|'),
);
/**
 * A Git hook that keeps rejecting commits points to a check that the agent should be told about.
 */
const RUNS_HOOKS = /\bgit (?:commit|push)\b/;
/** The agent checked for a file that turned out not to exist. */
const PROBE =
  /(?:^|[\s:/])(?:ls|cat|head|tail|stat|wc|nl|sed|find|e?grep|rg|du|cd):.*(?:no such file|can't cd|(?:is|not) a directory)|: no matches found: |^fatal: path '.*' (?:does not exist|exists on disk)/i;
/** The agent misused one of its own tools. */
const MISUSE =
  /has not been read|must read (?:the )?file|read it first|InputValidationError|No such tool|invalid (?:tool )?(?:arguments|parameters)|failed to parse function arguments|^params must have|^unsupported call|^write_stdin failed|^No (?:task|shell) found/i;
/** A cause outside of the agent and its code. */
const ENVIRONMENT =
  /\bE(?:ACCES|PERM|ROFS|NOSPC|CONN[A-Z]+)\b|permission denied|not permitted|read-only file|no space left|connection refused/i;

/** Whether a failure is ordinary work, however often it happens. */
export function isOrdinary({ command, text, errorLine, exitCode }: NotableCall): boolean {
  const line = errorLine ?? '';
  if (STOPPED.has(exitCode ?? 0) || NOT_RUN.test(line)) return true;
  if (exitCode === null && MISUSE.test(line)) return true;
  if (command === null) return false;
  return (
    isAboutCode(command, line) ||
    (line === '' ? isInstant(command) : PROBE.test(line)) ||
    isNegativeAnswer(text ?? '', { exitCode, errorLine })
  );
}

function isAboutCode(command: string, line: string): boolean {
  if (FAILED_TEST.test(line)) return true;
  const lacksCause = line === '' || (TEST_RESULT.test(line) && !NAMED_ERROR.test(line));
  if (lacksCause && RUNS_TESTS.test(command)) return true;
  return DIAGNOSTIC.test(line) && !ENVIRONMENT.test(line) && !RUNS_HOOKS.test(command);
}

/** Whether a built-in tool simply missed, such as an edit whose search text wasn't found. */
export function isToolMiss({ tool, errorLine }: NotableCall): boolean {
  const isOwnTool = !['command', 'web', 'other'].includes(findToolAction(tool));
  return isOwnTool && !ENVIRONMENT.test(errorLine ?? '');
}

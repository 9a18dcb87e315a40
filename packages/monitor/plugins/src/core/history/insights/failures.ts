import { withTilde } from '@aepkit/agents/folders';
import type { NotableCall } from '@aepkit/history';
import {
  findToolAction,
  guessProject,
  isTimeout,
  resolvePath,
  shortenPaths,
} from '@aepkit/model/activity';
import type { FailureFinding, Insights } from '@aepkit/model/api';

import { findMissingProgram, toPattern } from './error-patterns.js';
import { type Failure, type FailureGroup, groupFailures, mostCommon } from './failure-groups.js';
import { isOrdinary, isToolMiss } from './ordinary-work.js';
import type { Report, SessionInfo } from './report.js';

/** A leading log timestamp, which would push the error out of a narrow column. */
const TIMESTAMP = /^\[?\d[\dTZ:.,/+ -]{6,34}[\dZ]\]? (?=\S)/;
const LISTED_CALLS = 20;

/** Finds the failures that keep coming back. */
export class RecurringFailures {
  readonly #report: Report;
  #failedCalls = 0;
  readonly #failures: Failure[] = [];
  /** For each command, its failures minus its other runs. */
  readonly #balance = new Map<string, number>();

  constructor(report: Report) {
    this.#report = report;
  }

  add(call: NotableCall): void {
    const hasFailed = call.outcome === 'failed';
    const failure = hasFailed ? toFailure(call, this.#report.session(call.sessionId)) : undefined;
    if (hasFailed) this.#failedCalls += 1;
    if (failure !== undefined) this.#failures.push(failure);
    if (call.command === null) return;
    const balance = this.#balance.get(call.command) ?? 0;
    this.#balance.set(call.command, balance + (failure === undefined ? -1 : 1));
  }

  async view(): Promise<Insights['failures']> {
    const report = this.#report;
    const failsMostly = (command: string): boolean => (this.#balance.get(command) ?? 0) >= 0;
    const failures = this.#failures.sort((a, b) => a.time - b.time);
    const groups = await groupFailures(failures, failsMostly);
    const rows = groups.slice(0, report.limit).map((group) => viewGroup(group, report));
    return { failedCalls: this.#failedCalls, groups: groups.length, rows };
  }
}

/** Returns undefined for ordinary work, and for a call whose text wasn't stored. */
function toFailure(call: NotableCall, { project, worktree }: SessionInfo): Failure | undefined {
  const { sessionId, turn, number, startedAt: time, text, errorLine } = call;
  if ((text ?? errorLine) === null) return undefined;
  const common = {
    sessionId,
    turn,
    call: number,
    time,
    text,
    project,
    isToolMiss: isToolMiss(call),
  };
  const missingProgram = errorLine === null ? undefined : findMissingProgram(errorLine);
  if (missingProgram !== undefined) {
    const line = `command not found: ${missingProgram}`;
    return { ...common, action: 'command', name: missingProgram, line, pattern: missingProgram };
  }
  if (call.command !== null && isTimeout(call)) {
    // Agents word this differently, and one slow command has nothing to do with another.
    const name = call.command;
    return { ...common, action: 'command', name, line: 'Timed out', pattern: `timeout:${name}` };
  }
  if (isOrdinary(call)) return undefined;
  const line = errorLine === null ? null : shortenPaths(errorLine.replace(TIMESTAMP, ''), worktree);
  return { ...common, ...targetOf(call, worktree), line, pattern: toPattern(line ?? '') };
}

function targetOf(call: NotableCall, worktree: string | null): Pick<Failure, 'action' | 'name'> {
  const { tool, command, text, errorLine, folder } = call;
  if (command !== null) return { action: 'command', name: command };
  const action = findToolAction(tool);
  if (text === null || (action !== 'edit' && action !== 'read')) {
    return { action: 'tool', name: tool };
  }
  // A patch lists all of its files, and its error names the one that didn't apply.
  const files = text.split(', ');
  const file = files.find((each) => errorLine?.includes(each)) ?? files[0] ?? text;
  return { action, name: toWorktreePath(withTilde(resolvePath(file, folder)), worktree) };
}

/** Returns a path that is the same in every worktree. A session can also reach into another one. */
function toWorktreePath(path: string, worktree: string | null): string {
  const nested = guessProject(path);
  return shortenPaths(path, nested.worktree === nested.project ? worktree : nested.worktree);
}

function viewGroup({ keys, failures, hasOneError }: FailureGroup, report: Report): FailureFinding {
  const isMajority = ({ length }: readonly Failure[]): boolean => length > failures.length / 2;
  const projectFailures = keepMostCommon(failures, 'project');
  const [example] = (['pattern', 'name', 'line'] as const).reduce(
    keepMostCommon,
    isMajority(projectFailures) ? projectFailures : failures,
  );
  const { action = 'tool', name = null, line = null, project = null } = example ?? {};
  const samePattern = failures.filter(({ pattern }) => pattern === example?.pattern);
  const patterns = failures.map(({ pattern }) => pattern).filter((pattern) => pattern !== '');
  const latestFailures = failures.toSorted((a, b) => b.time - a.time).slice(0, LISTED_CALLS);
  return {
    ...report.link('failure', keys, new Set(failures.map(({ sessionId }) => sessionId))),
    action,
    name,
    otherNames: new Set(failures.map((each) => each.name)).size - 1,
    error: hasOneError || isMajority(samePattern) ? line : null,
    otherErrors: Math.max(0, new Set(patterns).size - 1),
    ...report.nameProject(isMajority(projectFailures) ? project : null),
    failures: failures.length,
    lastAt: latestFailures[0]?.time ?? 0,
    calls: latestFailures.map(({ sessionId, turn, call, time, text }) => {
      const { title: sessionTitle, worktree } = report.session(sessionId);
      return {
        sessionId,
        sessionTitle,
        turn,
        call,
        time,
        text: text && shortenPaths(text, worktree),
      };
    }),
  };
}

function keepMostCommon(failures: readonly Failure[], key: keyof Failure): readonly Failure[] {
  const { value } = mostCommon(failures.map((failure) => failure[key]));
  return failures.filter((failure) => failure[key] === value);
}

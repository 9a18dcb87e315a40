import { createReadStream } from 'node:fs';

import { formatCount } from '@aepkit/activity';
import type { AepEvent } from '@aepkit/envelope';
import { StreamValidator } from '@aepkit/taxonomy';
import { Command } from '@commander-js/extra-typings';

import { EXIT, type FlagsOf, withExitCode } from '../command.js';
import { eventIssues, issueText } from '../event-issues.js';
import { positive } from '../flags.js';
import { readLines } from '../logs/read-lines.js';
import { escapeText, print, say } from '../terminal.js';

/** `aep validate`. */
export const validateCommand = new Command('validate')
  .description('Check a file of Events: each Event, and how they follow each other.')
  .argument('<file>', 'File of Events (JSONL), or - for standard input')
  .option('--no-stream', 'Check each Event separately')
  .option('--max-line-bytes <n>', 'Maximum length of a line in bytes (default: 1048576)', positive)
  .option('--json', 'Print each problem as a JSON object')
  .addHelpText('after', '\nExample: aep tail --json --no-follow --no-resume | aep validate -');
validateCommand.action(withExitCode(validate));

type ValidateOptions = FlagsOf<typeof validateCommand>;

interface Finding {
  readonly line: number;
  readonly severity: 'error' | 'warning';
  readonly code: string;
  readonly path: string;
  readonly message: string;
}

/**
 * Checks a file of Events: each Event, and how they follow each other. Returns exit code 1 if there is an error. Warnings do not count.
 */
async function validate(file: string, options: ValidateOptions): Promise<number> {
  const stream = options.stream ? new StreamValidator() : undefined;
  const lineOf = new Map<string, number>();
  let events = 0;
  const found = { error: 0, warning: 0 };
  let last = 0;
  const report = async (finding: Finding): Promise<void> => {
    found[finding.severity] += 1;
    await print(options.json === true ? JSON.stringify(finding) : text(file, finding));
  };
  const input = file === '-' ? process.stdin : createReadStream(file);
  const bounds = options.maxLineBytes === undefined ? {} : { maxLineBytes: options.maxLineBytes };
  for await (const line of readLines(input, file, bounds)) {
    last = line.number;
    if (line.type === 'blank') {
      await report({ line: line.number, severity: 'warning', code: 'blank-line', path: '$', message: 'a log must not have blank lines' });
      continue;
    }
    if (line.type === 'mark') {
      await report({ line: line.number, severity: 'warning', code: 'byte-order-mark', path: '$', message: 'the file begins with a byte-order mark' });
      continue;
    }
    if (line.type === 'bad') {
      await report({ line: line.number, severity: 'error', code: line.code, path: line.path, message: line.message });
      continue;
    }
    events += 1;
    const { event } = line.event;
    remember(lineOf, event, line.number);
    for (const finding of findings(event, stream, line.number)) await report(finding);
  }
  for (const issue of stream?.end() ?? []) {
    const at = lineOf.get(issue.eventId);
    await report({ line: at ?? last, severity: issue.severity, code: issue.code, path: issue.path ?? '$', message: issue.message });
  }
  say(`${formatCount(events, 'Event')}, ${formatCount(found.error, 'error')}, ${formatCount(found.warning, 'warning')}`);
  return found.error === 0 ? EXIT.ok : EXIT.failure;
}

function findings(event: AepEvent, stream: StreamValidator | undefined, line: number): Finding[] {
  const found: Finding[] = eventIssues(event).map(({ severity, code, path, message }) => ({ line, severity, code, path, message }));
  for (const issue of stream?.push(event) ?? []) {
    found.push({ line, severity: issue.severity, code: issue.code, path: issue.path ?? '$', message: issue.message });
  }
  return found;
}

// Bounds the memory for a large log. The line numbers of questions are needed at the end, for those that were never closed.
const MAX_REMEMBERED = 1_000_000;

function remember(lineOf: Map<string, number>, event: AepEvent, line: number): void {
  if (event.type === 'attention.requested' && lineOf.size < MAX_REMEMBERED) lineOf.set(event.id, line);
}

function text(file: string, finding: Finding): string {
  return escapeText(`${file === '-' ? 'stdin' : file}:${finding.line}: ${finding.severity}: ${issueText(finding)}`);
}

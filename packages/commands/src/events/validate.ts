import type { AepEvent } from '@aepkit/envelope';
import { type PayloadIssue, StreamValidator } from '@aepkit/taxonomy';
import { formatCount } from '@aepkit/utils';
import { Command } from '@commander-js/extra-typings';

import { EXIT, type FlagsOf, positive } from '../command.js';
import type { Context } from '../context.js';
import { type Line, readLineBatches } from '../logs/read-lines.js';
import { escapeText } from '../terminal.js';
import { eventIssues, issueText } from './event-text.js';

export function validateCommand(context: Context) {
  const command = new Command('validate')
    .description('Validate a file of Events, individually and as a sequence.')
    .argument('<file>', 'File of Events (JSONL), or - for standard input')
    .option('--no-stream', 'Check each Event separately')
    .option(
      '--max-line-bytes <n>',
      'Maximum length of a line in bytes (default: 1048576)',
      positive,
    )
    .option('--json', 'Print each problem as a JSON object')
    .addHelpText('after', '\nExample: aep tail --json --no-follow | aep validate -');
  command.action((file, flags) => validate(context, file, flags));
  return command;
}

type Issue = Pick<PayloadIssue, 'severity' | 'message'> & {
  readonly code: string;
  readonly path?: string;
};

/**
 * Bounds `requestLines`, which locates requests that turn out to be unresolved at the end of the
 * file.
 */
const MAX_TRACKED_REQUESTS = 1_000_000;

/** Prints each problem, and exits with 1 if any is an error rather than a warning. */
async function validate(
  context: Context,
  file: string,
  flags: FlagsOf<typeof validateCommand>,
): Promise<void> {
  const stream = flags.stream ? new StreamValidator() : undefined;
  const requestLines = new Map<string, number>();
  const counts = { event: 0, error: 0, warning: 0 };

  async function report(issue: Issue, line: number): Promise<void> {
    const { severity, code, path = '$', message } = issue;
    counts[severity] += 1;
    const finding = { line, severity, code, path, message };
    const text = `${file === '-' ? 'stdin' : file}:${line}: ${severity}: ${issueText(finding)}`;
    await context.print(flags.json === true ? JSON.stringify(finding) : escapeText(text));
  }

  function checkEvent(event: AepEvent, line: number): Issue[] {
    counts.event += 1;
    if (event.type === 'attention.requested' && requestLines.size < MAX_TRACKED_REQUESTS) {
      requestLines.set(event.id, line);
    }
    return [...eventIssues(event), ...(stream?.push(event) ?? [])];
  }

  let lastLine = 0;
  const options = { maxLineBytes: flags.maxLineBytes, stdin: context.stdin };
  for await (const items of readLineBatches([file], options)) {
    for (const item of items) {
      lastLine = item.line;
      // Only the first line with an unknown protocol version is printed. The rest are just counted.
      if (item.type === 'skipped') counts.error += item.count;
      const issues = item.type === 'event' ? checkEvent(item.event, item.line) : checkLine(item);
      for (const issue of issues) await report(issue, item.line);
    }
  }
  for (const issue of stream?.end() ?? []) {
    await report(issue, requestLines.get(issue.eventId) ?? lastLine);
  }

  const totals = [
    formatCount(counts.event, 'Event'),
    formatCount(counts.error, 'error'),
    formatCount(counts.warning, 'warning'),
  ];
  context.say(totals.join(', '));
  if (counts.error > 0) context.exitCode = EXIT.failure;
}

/** Returns the issues of a line that is not an Event. */
function checkLine(item: Line): Issue[] {
  if (item.type === 'invalid') return [{ ...item, severity: 'error', message: item.detail }];
  if (item.type === 'blank') {
    return [
      { severity: 'warning', code: 'blank-line', message: 'a log must not have blank lines' },
    ];
  }
  if (item.type === 'note' && item.code === 'byte-order-mark') {
    return [
      { severity: 'warning', code: item.code, message: 'the file begins with a byte-order mark' },
    ];
  }
  return [];
}

import type { Readable } from 'node:stream';

import { isCommand } from '@aepkit/envelope';
import { formatCount } from '@aepkit/utils';

import { CliError } from '../command.js';
import type { Context } from '../context.js';
import { type Line, readLines } from '../logs/index.js';
import { inBatches } from './batches.js';
import { eventIssues, issueText } from './event-text.js';

export type EventLine = Extract<Line, { type: 'event' }>;

const BATCH_CHARS = 4_194_304;
/** The minimum charge per line, which caps a batch at 500 Events. */
const MIN_LINE_CHARS = Math.ceil(BATCH_CHARS / 500);
/** Further problems are only counted. */
const MAX_WARNINGS = 20;

/**
 * Reads the input for `aep emit`. Unless `strict` is set, bad lines are skipped, because exiting
 * would also kill the agent in `agent | aep emit -`.
 */
export class EventLines {
  /** Number of lines that were not sent. */
  skipped = 0;
  readonly #file: string;
  readonly #isStrict: boolean;
  #warnings = 0;
  readonly #context: Context;

  constructor(context: Context, file: string, { strict = false }: { readonly strict?: boolean }) {
    this.#context = context;
    this.#file = file;
    this.#isStrict = strict;
  }

  /** Yields Events as soon as their lines are complete. */
  batches(stdin: Readable = this.#context.stdin): AsyncGenerator<EventLine[]> {
    const measure = ({ json }: EventLine): number => Math.max(MIN_LINE_CHARS, json.length);
    return inBatches(this.#read(stdin), BATCH_CHARS, measure);
  }

  /** Reports a skipped line, or throws in strict mode. */
  skip(line: Line, reason: string): void {
    this.#report(line, reason);
    this.skipped += 1;
  }

  /** Prints the number of suppressed warnings and skipped lines. */
  summarize(): void {
    if (this.#warnings > MAX_WARNINGS) {
      const more = formatCount(this.#warnings - MAX_WARNINGS, 'more line');
      this.#context.say(`aep: warning: ${more} with problems. To list them, run: aep validate`);
    }
    if (this.skipped > 0) this.#context.say(`${formatCount(this.skipped, 'line')} skipped`);
  }

  async *#read(stdin: Readable): AsyncGenerator<EventLine> {
    for await (const line of readLines([this.#file], { stdin })) {
      if (line.type === 'invalid') this.skip(line, issueText({ ...line, message: line.detail }));
      if (line.type === 'skipped') this.skipped += line.count;
      if (line.type !== 'event') continue;
      // Replaying a log must not stop an agent, or allow a call, all over again.
      if (isCommand(line.event.type)) {
        this.skip(line, 'commands are never sent from a file or pipe. Send one with --type');
        continue;
      }

      const issues = eventIssues(line.event);
      if (issues.length > 0) this.#report(line, issues.map(issueText).join('; '));
      yield line;
    }
  }

  #report({ line }: Line, reason: string): void {
    const problem = `${this.#file}:${line}: ${reason}`;
    if (this.#isStrict) throw new CliError(`${problem}. Lines from ${line} on were not sent`);
    this.#warnings += 1;
    if (this.#warnings <= MAX_WARNINGS) this.#context.say(`aep: warning: ${problem}`);
  }
}

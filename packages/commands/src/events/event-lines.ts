import { type Line, readLines } from '@aepkit/binding-jsonl/logs';
import { formatCount } from '@aepkit/utils';

import { CliError } from '../command.js';
import type { Context } from '../context.js';
import { inBatches } from './batches.js';
import { eventIssues, issueText } from './event-text.js';

/** A line with an Event. */
export type EventLine = Extract<Line, { type: 'event' }>;

/** Size of a batch in characters. */
const BATCH_CHARS = 4_194_304;
/** A shorter line counts as this many characters, so that a batch has at most 500 Events. */
const MIN_LINE_CHARS = Math.ceil(BATCH_CHARS / 500);
/** Maximum number of lines that are reported separately. */
const MAX_WARNED = 20;

/**
 * The input of `aep emit`. A bad line does not end it, unless it is strict: in `agent | aep emit -`
 * that would also end the agent.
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

  /** Yields the Events as soon as their lines are complete. Throws CliError. */
  batches(): AsyncGenerator<EventLine[]> {
    const measure = ({ json }: EventLine): number => Math.max(MIN_LINE_CHARS, json.length);
    return inBatches(this.#read(), BATCH_CHARS, measure);
  }

  /** Reports a line that is not sent. If the input is strict, it throws CliError. */
  skip(line: Line, reason: string): void {
    this.#report(line, reason);
    this.skipped += 1;
  }

  /** Prints what was not reported line by line. */
  summarize(): void {
    if (this.#warnings > MAX_WARNED) {
      const more = formatCount(this.#warnings - MAX_WARNED, 'more line');
      this.#context.say(`aep: warning: ${more} with problems. To list them, run: aep validate`);
    }
    if (this.skipped > 0) this.#context.say(`${formatCount(this.skipped, 'line')} skipped`);
  }

  async *#read(): AsyncGenerator<EventLine> {
    for await (const line of readLines([this.#file], { stdin: this.#context.stdin })) {
      if (line.type === 'bad') this.skip(line, issueText(line));
      if (line.type === 'skipped') this.skipped += line.count;
      if (line.type !== 'event') continue;

      const issues = eventIssues(line.event);
      if (issues.length > 0) this.#report(line, issues.map(issueText).join('; '));
      yield line;
    }
  }

  #report({ line }: Line, reason: string): void {
    const problem = `${this.#file}:${line}: ${reason}`;
    if (this.#isStrict) throw new CliError(`${problem}. Lines from ${line} on were not sent`);
    this.#warnings += 1;
    if (this.#warnings <= MAX_WARNED) this.#context.say(`aep: warning: ${problem}`);
  }
}

import { formatCount } from '@aepkit/activity';
import type { FollowItem } from '@aepkit/binding-jsonl/follow';
import type { Capture, WireEvent } from '@aepkit/envelope';
import { gate } from '@aepkit/taxonomy';

import { issueText } from '../event-issues.js';
import { eventLine } from '../event-line.js';
import { escapeText, painter, print, say } from '../terminal.js';
import { localFilter } from './export-source.js';

/** Options of {@link LogView}. */
export interface LogViewOptions {
  /** JSON text of an attr-match filter. */
  readonly filter: string | undefined;
  readonly capture: Capture | undefined;
  readonly json: boolean;
  /** Maximum number of Events to show. */
  readonly count: number;
}

/** Maximum number of remembered messages. Beyond it, one can appear twice. */
const MAX_REPORTED = 1000;

/** Prints Events of logs to standard output, and problems with the logs to standard error. */
export class LogView {
  readonly #options: LogViewOptions;
  readonly #matches: (wire: WireEvent) => boolean;
  readonly #paint = painter(process.stdout);
  readonly #reported = new Set<string>();
  #shown = 0;
  #bad = 0;

  constructor(options: LogViewOptions) {
    this.#options = options;
    this.#matches = localFilter(options.filter);
  }

  get full(): boolean {
    return this.#shown >= this.#options.count;
  }

  get empty(): boolean {
    return this.#shown === 0;
  }

  wants(wire: WireEvent): boolean {
    return this.#matches(wire);
  }

  /** Prints an Event. */
  async show(wire: WireEvent): Promise<void> {
    const { capture, json } = this.#options;
    const { event, json: text } = capture === undefined ? wire : gate(wire, capture);
    await print(json ? text : eventLine(event, this.#paint));
    this.#shown += 1;
  }

  /** Reports an item that is not an Event. */
  note(log: string, item: FollowItem): void {
    switch (item.type) {
      case 'bad':
        this.#bad += 1;
        say(escapeText(`${log}:${item.line}: invalid Event: ${issueText(item)}`));
        break;
      case 'skipped-version':
        this.#once(`${log}\n${item.version}`, `${log}:${item.line}: unknown protocol version ${JSON.stringify(item.version)}. Its lines are skipped`);
        break;
      case 'missing':
        say(escapeText(`waiting for ${log}`));
        break;
      case 'truncated':
        say(escapeText(`${log} was truncated. Continuing from its beginning`));
        break;
      case 'lost':
        say(escapeText(item.offset > 0 ? `${log} was replaced since the last run. Continuing from its beginning. Earlier Events may be missing` : `a rotated file of ${log} was removed before it was read. Its Events are missing`));
        break;
      case 'polling':
        this.#once(`polling ${item.directory}`, `the system does not report changes in ${item.directory}. Checking it every second`);
        break;
      default:
    }
  }

  /** Reports once that a log cannot be read. */
  unreadable(log: string, reason: string): void {
    this.#once(`unreadable ${log}`, reason);
  }

  end(): void {
    if (this.#bad > 0) say(formatCount(this.#bad, 'invalid line'));
  }

  #once(key: string, text: string): void {
    if (this.#reported.has(key)) return;
    if (this.#reported.size >= MAX_REPORTED) this.#reported.clear();
    this.#reported.add(key);
    say(escapeText(text));
  }
}

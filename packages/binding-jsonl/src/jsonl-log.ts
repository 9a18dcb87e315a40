import type { Sendable } from '@aepkit/envelope';
import { checkLimit, checkOptionNames, checkOptionsObject, type OptionNames } from '@aepkit/utils';

import { Appender, type JsonlAppender } from './appender.js';
import { logPath } from './file-names.js';
import { pathOption } from './file-system.js';
import { COMMON_OPTIONS, type JsonlLogOptions, resolveWriterOptions } from './writer-options.js';

const DEFAULT_MAX_OPEN_FILES = 64;

const OPTIONS: OptionNames<JsonlLogOptions> = { root: true, maxOpenFiles: true, ...COMMON_OPTIONS };

/**
 * Appends each Event to its session's file, `{root}/{agent}/{session}.jsonl` (AEP-0003 §3.1). See
 * {@link logPath} for the names and {@link JsonlWriter} for the guarantees. Beyond `maxOpenFiles`,
 * the least recently used file is closed.
 *
 * @example
 * ```ts
 * const log = new JsonlLog({ root: 'logs', rotateBytes: 64 * 1024 * 1024 });
 * await log.append(events);
 * await log.close();
 * ```
 */
export class JsonlLog implements JsonlAppender {
  readonly root: string;
  readonly #appender: Appender;

  /** @throws RangeError or TypeError if an option is invalid */
  constructor(options: JsonlLogOptions) {
    checkOptionsObject(options, '{ root }');
    checkOptionNames('JsonlLog', options, OPTIONS);
    const { root, maxOpenFiles = DEFAULT_MAX_OPEN_FILES } = options;
    this.root = pathOption('root', root);
    this.#appender = new Appender({
      ...resolveWriterOptions(options),
      maxOpenFiles: checkLimit('maxOpenFiles', maxOpenFiles),
      pathOf: (event) => logPath(this.root, event),
    });
  }

  get queuedBytes(): number {
    return this.#appender.queuedBytes;
  }

  append<const T>(events: Sendable<T>): Promise<void> {
    return this.#appender.append<T>(events);
  }

  sync(): Promise<void> {
    return this.#appender.sync();
  }

  close(): Promise<void> {
    return this.#appender.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

import type { Sendable } from '@aepkit/envelope';
import { checkOptionNames, checkOptionsObject, type OptionNames } from '@aepkit/utils';

import { Appender, type JsonlAppender } from './appender.js';
import { pathOption } from './file-system.js';
import { COMMON_OPTIONS, type JsonlWriterOptions, resolveWriterOptions } from './writer-options.js';

const OPTIONS: OptionNames<JsonlWriterOptions> = { path: true, ...COMMON_OPTIONS };

/**
 * Appends Events to one JSONL file (AEP-0003 §3.1). Opens the file at the first append.
 *
 * Several processes can append to the same file, because each write is one system call with
 * complete lines. Events are written in call order. Calls that arrive during a write are combined
 * into the next one. The writer looks up the path before each write, so it switches to the new file
 * when another process rotates the log.
 *
 * Network file systems don't guarantee that such writes stay whole. If the file doesn't end in a
 * line feed, the next write adds one first. After a short write, the whole line is retried once.
 *
 * @example
 * ```ts
 * const writer = new JsonlWriter({ path: 'events.jsonl' });
 * await writer.append(event);
 * await writer.close();
 * ```
 */
export class JsonlWriter implements JsonlAppender {
  readonly path: string;
  readonly #appender: Appender;

  /** @throws RangeError or TypeError if an option is invalid */
  constructor(options: JsonlWriterOptions) {
    checkOptionsObject(options, '{ path }');
    checkOptionNames('JsonlWriter', options, OPTIONS);
    const settings = resolveWriterOptions(options);
    this.path = pathOption('path', options.path);
    this.#appender = new Appender({ ...settings, maxOpenFiles: 1, pathOf: () => this.path });
  }

  get queuedBytes(): number {
    return this.#appender.queuedBytes;
  }

  append<const T>(events: Sendable<T>): Promise<void> {
    return this.#appender.append<T>(events);
  }

  /**
   * Renames the file and returns its new path, so that the next append creates a new file. Returns
   * `undefined` if the file is empty or missing, or if another process has just renamed it. If the
   * path is a symlink, its target is renamed.
   *
   * The new path is `{path}.{time}-{random}`.
   *
   * @throws {@link JsonlWriteError} `rotate-failed` if the path is a folder or the rename fails, or
   * `closed` after `close()`
   */
  rotate(): Promise<string | undefined> {
    return this.#appender.rotate(this.path);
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

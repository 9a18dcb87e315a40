import { type Resolved, resolveLimits, utf8Length } from '@aepkit/utils';

import { FilterError } from './errors.js';

/** Size limits for a filter. `Infinity` disables a limit. */
export interface FilterLimits {
  /**
   * Maximum size of the filter text in UTF-8 bytes; `compileFilter` counts keys, strings and
   * bigints. A larger filter is rejected as `too-large`.
   *
   * @defaultValue 65_536 (64 KiB)
   */
  readonly maxFilterBytes?: number | undefined;
  /**
   * Maximum total number of values and patterns. A filter with more is rejected as
   * `too-many-values`.
   *
   * @defaultValue 1_000
   */
  readonly maxValues?: number | undefined;
}

export const DEFAULT_LIMITS: Resolved<FilterLimits> = { maxFilterBytes: 65_536, maxValues: 1_000 };

/** Counts what one filter uses, and throws a {@link FilterError} once it exceeds a limit. */
export class Budget {
  readonly #limits: Resolved<FilterLimits>;
  #bytes = 0;
  #values = 0;

  constructor(limits: FilterLimits) {
    this.#limits = resolveLimits(limits, DEFAULT_LIMITS);
  }

  spendBytes(text: string, path: string): void {
    const { maxFilterBytes } = this.#limits;
    // Each UTF-16 unit takes at least one byte, so an overlong string doesn't need to be scanned.
    this.#bytes += text.length > maxFilterBytes ? text.length : utf8Length(text);
    if (this.#bytes > maxFilterBytes) {
      throw new FilterError('too-large', path, `more than ${maxFilterBytes} bytes`);
    }
  }

  spendValues(count: number, path: string): void {
    const { maxValues } = this.#limits;
    this.#values += count;
    if (this.#values > maxValues) {
      throw new FilterError('too-many-values', path, `more than ${maxValues} values`);
    }
  }
}

import { findFlagProblem } from '@aepkit/config/internal/flags';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';

import { UsageError } from './command.js';

/** Refuses an empty value, and a repeated flag of which Commander would keep only the last. */
export function checkFlagsOf(command: CommandUnknownOpts): void {
  for (const option of command.options) {
    const values: unknown[] = [];
    // Commander's own listener came first, so a list already has its value.
    (command as unknown as NodeJS.EventEmitter).on(`option:${option.name()}`, (value: unknown) => {
      values.push(value);
      const isList = Array.isArray(command.getOptionValue(option.attributeName()));
      const problem = findFlagProblem(option.name(), values, { isList });
      if (problem !== undefined) throw new UsageError(problem);
    });
  }
}

import { createInterface } from 'node:readline';

import { UsageError } from './command.js';
import type { Context } from './context.js';

/** @throws {@link UsageError} without a terminal */
export async function confirm({ stdin, stderr }: Context, question: string): Promise<boolean> {
  if (!stdin.isTTY) {
    throw new UsageError("can't ask for confirmation without a terminal. Add --yes to skip it");
  }
  stderr.write(`${question} [y/N] `);
  const lines = createInterface({ input: stdin, terminal: false });
  const answer = await lines[Symbol.asyncIterator]().next();
  lines.close();
  return /^y(es)?$/i.test(String(answer.value).trim());
}

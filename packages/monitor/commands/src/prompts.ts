import { createInterface } from 'node:readline';

import * as clack from '@clack/prompts';

import { CliError, EXIT } from './command.js';
import { escapeText, print } from './terminal.js';

/** Answers of a script. All questions share one reader, because it reads ahead. */
let lines: AsyncIterator<string, undefined> | undefined;

/**
 * Asks before a step that cannot be taken back. The default is no. Throws CliError without a
 * terminal, and at Ctrl-C.
 */
export async function confirm(message: string): Promise<boolean> {
  if (!process.stdin.isTTY) {
    throw new CliError(
      'cannot ask without a terminal. Use --yes to continue without a question',
      EXIT.usage,
    );
  }
  return unlessCancelled(
    await clack.confirm({ message, initialValue: false, output: process.stderr }),
  );
}

/**
 * Lets a person choose from a menu, and returns the value of the choice. A script writes that value
 * as a line, or an empty line for the default. Throws CliError at the end of the input, and at
 * Ctrl-C.
 */
export async function choose(
  question: string,
  labels: Readonly<Record<string, string>>,
  initialValue: string,
): Promise<string> {
  const message = escapeText(question);
  const options = Object.entries(labels).map(([value, label]) => ({ value, label }));
  if (process.stdin.isTTY && process.stdout.isTTY) {
    return unlessCancelled(await clack.select({ message, options, initialValue }));
  }

  lines ??= createInterface({ input: process.stdin })[Symbol.asyncIterator]();
  await print([
    `${message} [${initialValue}]`,
    ...options.map(({ value, label }) => `  ${value}  ${label}`),
  ]);
  const line = (await lines.next()).value?.trim().toLowerCase();
  if (line === undefined) {
    throw new CliError(
      'the input ended before the last question. Your answers so far are saved. Run the command again in a terminal',
    );
  }
  if (line === '') return initialValue;
  const chosen = options.find(({ value, label }) => line === value || line === label.toLowerCase());
  return chosen?.value ?? (await choose(question, labels, initialValue));
}

function unlessCancelled<T>(answer: T | typeof clack.CANCEL_SYMBOL): T {
  if (clack.isCancel(answer)) {
    throw new CliError('interrupted. To continue, run the command again', EXIT.interrupted);
  }
  return answer;
}

import { createInterface } from 'node:readline';

import { CliError, escapeText, EXIT, UsageError } from '@aepkit/commands';
import * as clack from '@clack/prompts';

import { hasTerminal, type MonitorContext } from './context.js';

/** Piped answers. All questions have to share one reader, because it reads ahead. */
const lineReaders = new WeakMap<MonitorContext, AsyncIterator<string, undefined>>();

/**
 * Asks for confirmation before an irreversible step, defaulting to no.
 *
 * @throws {@link CliError} if there's no terminal, or on Ctrl-C
 */
export async function confirm(context: MonitorContext, message: string): Promise<boolean> {
  if (!context.stdin.isTTY) {
    throw new UsageError("can't ask for confirmation without a terminal. Add --yes to skip it");
  }
  return throwIfCancelled(
    await clack.confirm({
      message,
      initialValue: false,
      input: context.stdin,
      output: context.stderr,
    }),
  );
}

/**
 * Shows a menu and returns the chosen value. A script can pipe in that value as a line, or an empty
 * line for the default.
 *
 * @throws {@link CliError} if the input ends, or on Ctrl-C
 */
export async function choose(
  context: MonitorContext,
  question: string,
  labels: Readonly<Record<string, string>>,
  initialValue: string,
): Promise<string> {
  const message = escapeText(question);
  const options = Object.entries(labels).map(([value, label]) => ({ value, label }));
  if (hasTerminal(context)) {
    return throwIfCancelled(
      await clack.select({
        message,
        options,
        initialValue,
        input: context.stdin,
        output: context.stdout,
      }),
    );
  }

  const lines =
    lineReaders.get(context) ?? createInterface({ input: context.stdin })[Symbol.asyncIterator]();
  lineReaders.set(context, lines);
  await context.print([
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
  const option = options.find(({ value, label }) => line === value || line === label.toLowerCase());
  return option?.value ?? (await choose(context, question, labels, initialValue));
}

/**
 * Prompts for a line of text in a terminal.
 *
 * @throws {@link CliError} on Ctrl-C
 */
export async function askText(context: MonitorContext, message: string): Promise<string> {
  return throwIfCancelled(
    await clack.text({ message, input: context.stdin, output: context.stdout }),
  );
}

function throwIfCancelled<T>(answer: T | typeof clack.CANCEL_SYMBOL): T {
  if (clack.isCancel(answer)) {
    throw new CliError('interrupted. To continue, run the command again', EXIT.interrupted);
  }
  return answer;
}

import { createInterface } from 'node:readline';

import { EXIT } from '@aepkit/commands';
import type { Wakeup } from '@aepkit/utils';

import { hasTerminal, type MonitorContext } from '../context.js';

/**
 * Opens standard input for answers. In a terminal, anything typed before a question is discarded,
 * while a script's lines answer the questions in order. We avoid a menu with a preselected option,
 * because one stray Enter could then allow a command.
 *
 * @param changed woken by each line, and when the input ends
 */
export function openInput(context: MonitorContext, changed: Wakeup) {
  const isTerminal = hasTerminal(context);
  const reader = createInterface({
    input: context.stdin,
    output: context.stdout,
    terminal: isTerminal,
  });
  const lines: string[] = [];
  let isClosed = false;
  reader.on('line', (line) => {
    lines.push(line);
    changed.wake();
  });
  reader.on('close', () => {
    isClosed = true;
    changed.wake();
  });
  reader.on('SIGINT', () => {
    context.exitCode = EXIT.interrupted;
    context.stdout.write('\n');
    reader.close();
  });
  const hasEnded = (): boolean => isClosed && (isTerminal || lines.length === 0);

  /** Returns the next line, or undefined if the input ends or `isOver` becomes true first. */
  async function ask(question: string, isOver = () => false): Promise<string | undefined> {
    if (hasEnded()) return undefined;
    reader.setPrompt(question);
    if (isTerminal) {
      // Ends an unfinished line so that it is dropped too. With TERM=dumb, no key could erase it.
      if (reader.line !== '') reader.write(null, { name: 'return' });
      lines.length = 0;
      reader.prompt();
    } else {
      context.stdout.write(question);
    }
    while (lines.length === 0 && !isClosed && !isOver()) await changed.wait();
    return lines.shift();
  }

  return { ask, hasEnded, [Symbol.dispose]: () => reader.close() };
}

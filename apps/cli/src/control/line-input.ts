import { createInterface } from 'node:readline';

import type { Wakeup } from '@aepkit/envelope/internal';

import { EXIT } from '../command.js';

/**
 * Opens standard input for answers. In a terminal, only a line that is typed after a question answers it. In a script, the lines answer the
 * questions in their order. A menu would not do here: one stray Enter would allow a command.
 *
 * @param changed is woken by each line, and by the end of the input
 */
export function openInput(terminal: boolean, changed: Wakeup) {
  const reader = createInterface({ input: process.stdin, output: process.stdout, terminal });
  const lines: string[] = [];
  let isClosed = false;
  reader.on('line', (line) => lines.push(line));
  reader.on('close', () => (isClosed = true));
  for (const event of ['line', 'close']) reader.on(event, () => changed.wake());
  reader.on('SIGINT', () => {
    process.exitCode = EXIT.interrupted;
    process.stdout.write('\n');
    reader.close();
  });
  const hasEnded = (): boolean => isClosed && (terminal || lines.length === 0);

  /** Returns the next line. Undefined if the input ends first, or `isOver` becomes true. */
  async function ask(question: string, isOver = () => false): Promise<string | undefined> {
    if (hasEnded()) return undefined;
    reader.setPrompt(question);
    if (terminal) {
      lines.length = 0;
      // Ctrl-E and Ctrl-U delete the unfinished line.
      for (const name of ['e', 'u']) reader.write(null, { ctrl: true, name });
      reader.prompt();
    } else {
      process.stdout.write(question);
    }
    while (lines.length === 0 && !isClosed && !isOver()) await changed.wait();
    return lines.shift();
  }

  return { ask, hasEnded, [Symbol.dispose]: () => reader.close() };
}

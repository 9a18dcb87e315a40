import { createInterface } from 'node:readline';

import { checkAnswer } from '@aepkit/control';
import type { AepEvent, JsonObject, JsonValue } from '@aepkit/envelope';
import { type Choice, type FormField, parseChoices, parseForm } from '@aepkit/taxonomy';
import { elementsOf, own, ownString, type Wakeup } from '@aepkit/utils';

import { EXIT } from '../command.js';
import { escapeText } from '../terminal.js';
import { choiceText } from './request-text.js';

/** A conversation with a person. */
export interface Dialogue {
  /** Asks for a line. Undefined if the input has ended. */
  ask(question: string): Promise<string | undefined>;
  tell(line: string): void;
}

/** An answer, or the wish to skip the question or quit. */
export type Reply = JsonObject | 'skip' | 'quit';

/** Asks a person for the answer to a question, until it is valid. */
export async function askAnswer(event: AepEvent, dialogue: Dialogue): Promise<Reply> {
  const { prompt, read } = questionOf(event, dialogue);
  for (;;) {
    const line = (await dialogue.ask(`${prompt} (s skips, q quits): `)) ?? 'q';
    if (line.trim() === 'q') return 'quit';
    const answer = line.trim() === 's' ? 'skip' : await read(line);
    if (answer === undefined) continue;
    if (typeof answer === 'string') return answer;
    const verdict = checkAnswer(event, answer);
    if (verdict.type === 'valid') return answer;
    dialogue.tell(escapeText(verdict.detail));
  }
}

/**
 * Prints the options of a question, and returns its prompt. `read` turns the typed line into a
 * reply, or returns undefined to ask again.
 */
function questionOf(
  { data }: AepEvent,
  dialogue: Dialogue,
): { prompt: string; read: (line: string) => Reply | Promise<Reply> | undefined } {
  const options = listChoices(data?.options, dialogue);
  if (options.length > 0) {
    return {
      prompt: `answer 1-${options.length}, and a reason if you like`,
      read: (line) => readOption(options, line, dialogue),
    };
  }
  if (data?.kind === 'form') {
    return {
      prompt: 'enter y to fill in this form',
      read: (line) => (booleanOf(line) === true ? askForm(data.fields, dialogue) : 'skip'),
    };
  }
  const isPermission = data?.kind === 'permission';
  if (isPermission) {
    dialogue.tell(
      'this prompt has no options. You can answer with text, but that does not permit anything',
    );
  }
  return {
    prompt: 'answer with a line of text',
    read: (text) => (isPermission && text.trim() === '' ? 'skip' : { text }),
  };
}

function listChoices(list: unknown, dialogue: Dialogue): readonly Choice[] {
  const choices = parseChoices(list);
  for (const [index, choice] of choices.entries()) {
    dialogue.tell(`  ${index + 1}  ${choiceText(choice)}`);
  }
  return choices;
}

/**
 * A number always means the place in the list, even if another choice has that number as its id.
 */
function chosenId(choices: readonly Choice[], word: string): string | undefined {
  return (
    /^\d{1,4}$/.test(word) ? choices[Number(word) - 1] : choices.find(({ id }) => id === word)
  )?.id;
}

function readOption(
  options: readonly Choice[],
  line: string,
  dialogue: Dialogue,
): JsonObject | undefined {
  const [, word, text = ''] = /^(\S+)\s*(.*)$/.exec(line.trim()) ?? [];
  if (word === undefined) return undefined;
  const option = chosenId(options, word);
  if (option !== undefined) return text === '' ? { option } : { option, text };
  dialogue.tell(`${escapeText(word)} is not an option`);
  return undefined;
}

async function askForm(fields: unknown, dialogue: Dialogue): Promise<Reply> {
  const values = new Map<string, JsonValue>();
  for (const [id, field] of parseForm(fields)) {
    // `parseForm` has the rules of a field, but not its labels.
    const spec = elementsOf(fields).findLast((each) => own(each, 'id') === id);
    const label = ownString(spec, 'label') ?? '';
    dialogue.tell(`${escapeText(label || id)}${field.required ? ' (required)' : ''}`);
    const { hint, parse } = inputOf(field, listChoices(own(spec, 'choices'), dialogue));
    while (!values.has(id)) {
      const line = await dialogue.ask(
        `  ${hint}${field.required ? '' : ', or empty to skip it'}: `,
      );
      if (line === undefined) return 'quit';
      const isEmpty = line.trim() === '';
      if (isEmpty && !field.required) break;
      const value = isEmpty ? undefined : parse(line);
      if (value === undefined) {
        dialogue.tell(isEmpty ? '  this field is required' : '  this value is not valid');
      } else values.set(id, value);
    }
  }
  return { values: Object.fromEntries(values) };
}

/** Returns what to enter for a field, and a function that returns the value of a valid line. */
function inputOf(
  { type, multi, other, min, max }: FormField,
  choices: readonly Choice[],
): { hint: string; parse: (line: string) => JsonValue | undefined } {
  if (type === 'string') return { hint: 'text', parse: (line) => line };
  if (type === 'boolean') return { hint: 'y or n', parse: booleanOf };
  if (type === 'number') {
    const isValid = (value: number): boolean =>
      Number.isFinite(value) && value >= (min ?? value) && value <= (max ?? value);
    const range = (min ?? max) === undefined ? '' : `, ${min ?? ''} to ${max ?? ''}`;
    return {
      hint: `number${range}`,
      parse: (line) => (isValid(Number(line)) ? Number(line) : undefined),
    };
  }
  const hint = [choices.length > 0 && `1-${choices.length}`, other && 'text']
    .filter(Boolean)
    .join(' or ');
  const parseOne = (word: string): string | undefined =>
    chosenId(choices, word.trim()) ?? (other && word.trim() !== '' ? word.trim() : undefined);
  const parseMany = (line: string): string[] | undefined => {
    const ids = line.split(',').map(parseOne);
    return ids.every((id) => id !== undefined) ? ids : undefined;
  };
  return multi
    ? { hint: `${hint}, several with commas`, parse: parseMany }
    : { hint, parse: parseOne };
}

function booleanOf(line: string): boolean | undefined {
  if (/^(y|yes|true)$/i.test(line.trim())) return true;
  return /^(n|no|false)$/i.test(line.trim()) ? false : undefined;
}

/**
 * Opens standard input for answers. In a terminal, only a line that is typed after a question
 * answers it. In a script, the lines answer the questions in their order. There is no menu with a
 * preselected option, because one stray Enter would then allow a command.
 *
 * @param changed is woken by each line, and by the end of the input
 */
export function openInput(isTerminal: boolean, changed: Wakeup) {
  const reader = createInterface({
    input: process.stdin,
    output: process.stdout,
    terminal: isTerminal,
  });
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
  const hasEnded = (): boolean => isClosed && (isTerminal || lines.length === 0);

  /** Returns the next line. Undefined if the input ends first, or `isOver` becomes true. */
  async function ask(question: string, isOver = () => false): Promise<string | undefined> {
    if (hasEnded()) return undefined;
    reader.setPrompt(question);
    if (isTerminal) {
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

import { checkAnswer } from '@aepkit/control';
import type { AepEvent, JsonObject, JsonValue } from '@aepkit/envelope';
import { elementsOf, own, ownString } from '@aepkit/envelope/internal';
import { type FormField, formOf } from '@aepkit/taxonomy';

import { escapeText } from '../terminal.js';
import { type Choice, choicesOf, choiceText } from './request-text.js';

/** A conversation with a person. */
export interface Talk {
  /** Asks for a line. Undefined if the input has ended. */
  ask(question: string): Promise<string | undefined>;
  tell(line: string): void;
}

/** An answer, or the wish to skip the question or quit. */
export type Asked = JsonObject | 'skip' | 'quit';

/** Asks a person for the answer to a question, until it is valid. */
export async function askAnswer(event: AepEvent, talk: Talk): Promise<Asked> {
  const { prompt, read } = questionOf(event, talk);
  for (;;) {
    const line = (await talk.ask(`${prompt} (s skips, q quits): `)) ?? 'q';
    if (line.trim() === 'q') return 'quit';
    const answer = line.trim() === 's' ? 'skip' : await read(line);
    if (answer === undefined) continue;
    if (typeof answer === 'string') return answer;
    const verdict = checkAnswer(event, answer);
    if (verdict.type === 'valid') return answer;
    talk.tell(escapeText(verdict.detail));
  }
}

/** Introduces a question. Returns its prompt, and a function that reads the line after it. That returns undefined to ask again. */
function questionOf({ data }: AepEvent, talk: Talk): { prompt: string; read: (line: string) => Asked | Promise<Asked> | undefined } {
  const options = listChoices(data?.options, talk);
  if (options.length > 0) return { prompt: `answer 1-${options.length}, and a reason if you like`, read: (line) => readOption(options, line, talk) };
  if (data?.kind === 'form') return { prompt: 'enter y to fill in this form', read: (line) => (booleanOf(line) === true ? askForm(data.fields, talk) : 'skip') };
  const isPermission = data?.kind === 'permission';
  if (isPermission) talk.tell('this prompt has no options. You can answer with text, but that does not permit anything');
  return { prompt: 'answer with a line of text', read: (text) => (isPermission && text.trim() === '' ? 'skip' : { text }) };
}

function listChoices(list: unknown, talk: Talk): readonly Choice[] {
  const choices = choicesOf(list);
  for (const [index, choice] of choices.entries()) talk.tell(`  ${index + 1}  ${choiceText(choice)}`);
  return choices;
}

/** A number always means the place in the list, even if another choice has that number as its id. */
function chosenId(choices: readonly Choice[], word: string): string | undefined {
  return (/^\d{1,4}$/.test(word) ? choices[Number(word) - 1] : choices.find(({ id }) => id === word))?.id;
}

function readOption(options: readonly Choice[], line: string, talk: Talk): JsonObject | undefined {
  const [, word, text = ''] = /^(\S+)\s*(.*)$/.exec(line.trim()) ?? [];
  if (word === undefined) return undefined;
  const option = chosenId(options, word);
  if (option !== undefined) return text === '' ? { option } : { option, text };
  talk.tell(`${escapeText(word)} is not an option`);
  return undefined;
}

async function askForm(fields: unknown, talk: Talk): Promise<Asked> {
  const values = new Map<string, JsonValue>();
  for (const [id, field] of formOf(fields)) {
    const spec = elementsOf(fields).findLast((each) => own(each, 'id') === id);
    const label = ownString(spec, 'label') ?? '';
    talk.tell(`${escapeText(label || id)}${field.required ? ' (required)' : ''}`);
    const { hint, parse } = inputOf(field, listChoices(own(spec, 'choices'), talk));
    while (!values.has(id)) {
      const line = await talk.ask(`  ${hint}${field.required ? '' : ', or empty to skip it'}: `);
      if (line === undefined) return 'quit';
      const isEmpty = line.trim() === '';
      if (isEmpty && !field.required) break;
      const value = isEmpty ? undefined : parse(line);
      if (value === undefined) talk.tell(isEmpty ? '  this field is required' : '  this value is not valid');
      else values.set(id, value);
    }
  }
  return { values: Object.fromEntries(values) };
}

/** Returns what to enter for a field, and a function that returns the value of a valid line. */
function inputOf({ type, multi, other, min, max }: FormField, choices: readonly Choice[]): { hint: string; parse: (line: string) => JsonValue | undefined } {
  if (type === 'string') return { hint: 'text', parse: (line) => line };
  if (type === 'boolean') return { hint: 'y or n', parse: booleanOf };
  if (type === 'number') {
    const isValid = (value: number): boolean => Number.isFinite(value) && value >= (min ?? value) && value <= (max ?? value);
    const range = (min ?? max) === undefined ? '' : `, ${min ?? ''} to ${max ?? ''}`;
    return { hint: `number${range}`, parse: (line) => (isValid(Number(line)) ? Number(line) : undefined) };
  }
  const hint = [choices.length > 0 && `1-${choices.length}`, other && 'text'].filter(Boolean).join(' or ');
  const parseOne = (word: string): string | undefined => chosenId(choices, word.trim()) ?? (other && word.trim() !== '' ? word.trim() : undefined);
  const parseMany = (line: string): string[] | undefined => {
    const ids = line.split(',').map(parseOne);
    return ids.every((id) => id !== undefined) ? ids : undefined;
  };
  return multi ? { hint: `${hint}, several with commas`, parse: parseMany } : { hint, parse: parseOne };
}

function booleanOf(line: string): boolean | undefined {
  if (/^(y|yes|true)$/i.test(line.trim())) return true;
  return /^(n|no|false)$/i.test(line.trim()) ? false : undefined;
}

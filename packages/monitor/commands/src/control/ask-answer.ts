import { checkAnswer } from '@aepkit/client/control';
import { escapeText } from '@aepkit/commands';
import type { AepEvent, JsonObject, JsonValue } from '@aepkit/envelope';
import { isAllowing } from '@aepkit/preview';
import {
  type Choice,
  type FormField,
  needsWholeText,
  parseChoices,
  parseForm,
} from '@aepkit/taxonomy';
import { elementsOf, own, ownString } from '@aepkit/utils';

import { choiceText } from './request-text.js';

/** A conversation with a person. */
export interface Dialogue {
  /** Asks for a line. Undefined if the input has ended. */
  ask(question: string): Promise<string | undefined>;
  tell(line: string): void;
}

/** An answer, or the wish to skip the question or quit. */
export type AskResult = JsonObject | 'skip' | 'quit';

/**
 * Asks a person for the answer to a question, until it is valid.
 *
 * @param allowProblem why it cannot be allowed. Default: it can
 */
export async function askAnswer(
  event: AepEvent,
  dialogue: Dialogue,
  allowProblem?: string,
): Promise<AskResult> {
  const { prompt, read } = presentQuestion(event, dialogue);
  for (;;) {
    const line = (await dialogue.ask(`${prompt} (s skips, q quits): `)) ?? 'q';
    if (line.trim() === 'q') return 'quit';
    const answer = line.trim() === 's' ? 'skip' : await read(line);
    if (answer === undefined) continue;
    if (typeof answer === 'string') return answer;
    const verdict = checkAnswer(event, answer);
    if (verdict.type === 'invalid') dialogue.tell(escapeText(verdict.detail));
    else if (!needsWholeText(event.data, verdict.answer.option) || allowProblem === undefined) {
      return answer;
    } else dialogue.tell(allowProblem);
  }
}

/**
 * Prints the options of a question, and returns its prompt. `read` turns the typed line into a
 * reply, or returns undefined to ask again.
 */
function presentQuestion(
  { data }: AepEvent,
  dialogue: Dialogue,
): { prompt: string; read: (line: string) => AskResult | Promise<AskResult> | undefined } {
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
      read: (line) => (parseBoolean(line) === true ? askForm(data.fields, dialogue) : 'skip'),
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

function listChoices(list: unknown, dialogue: Dialogue, toKey = toNumber): readonly Choice[] {
  const choices = parseChoices(list);
  for (const [index, choice] of choices.entries()) {
    dialogue.tell(`  ${toKey(index)}  ${choiceText(choice)}`);
  }
  return choices;
}

function toNumber(index: number): string {
  return String(index + 1);
}

/** Returns `a` to `z`, and then `aa`, `ab` and so on. */
function toLetters(index: number): string {
  const last = String.fromCharCode('a'.charCodeAt(0) + (index % 26));
  return index < 26 ? last : toLetters(Math.floor(index / 26) - 1) + last;
}

/**
 * A number always means the place in the list, even if another choice has that number as its id.
 */
function findChoice(choices: readonly Choice[], word: string): string | undefined {
  if (/^\d{1,4}$/.test(word)) return choices[Number(word) - 1]?.id;
  return choices.find(({ id }) => id === word)?.id;
}

function readOption(
  options: readonly Choice[],
  line: string,
  dialogue: Dialogue,
): JsonObject | undefined {
  const [, word, text = ''] = /^(\S+)\s*(.*)$/.exec(line.trim()) ?? [];
  if (word === undefined) return undefined;
  const option = findChoice(options, word);
  // "1 more thing: …" is a remark, and must not allow anything.
  if (isAllowing(option) && word !== option && text !== '') {
    dialogue.tell(`to allow, enter only ${escapeText(word)}`);
    return undefined;
  }
  if (option !== undefined) return text === '' ? { option } : { option, text };
  dialogue.tell(`${escapeText(word)} is not an option`);
  return undefined;
}

async function askForm(fields: unknown, dialogue: Dialogue): Promise<AskResult> {
  const values = new Map<string, JsonValue>();
  for (const [id, field] of parseForm(fields)) {
    // `parseForm` has the rules of a field, but not its labels.
    const spec = elementsOf(fields).findLast((each) => own(each, 'id') === id);
    const label = ownString(spec, 'label') ?? '';
    dialogue.tell(`${escapeText(label || id)}${field.required ? ' (required)' : ''}`);
    const choices = listChoices(own(spec, 'choices'), dialogue, field.other ? toLetters : toNumber);

    const reply = await askField(field, createInput(field, choices), dialogue);
    if (reply === 'quit') return 'quit';
    if (reply !== 'skip') values.set(id, reply.value);
  }
  return { values: Object.fromEntries(values) };
}

/** How a person enters the value of a field. */
interface Input {
  /** Says what to enter. */
  readonly hint: string;
  /** Returns undefined for an invalid line. */
  readonly parse: (line: string) => JsonValue | undefined;
}

/** Asks for the value of a field, until it is valid. */
async function askField(
  { required }: FormField,
  { hint, parse }: Input,
  dialogue: Dialogue,
): Promise<{ readonly value: JsonValue } | 'skip' | 'quit'> {
  for (;;) {
    const line = await dialogue.ask(`  ${hint}${required ? '' : ', or empty to skip it'}: `);
    if (line === undefined) return 'quit';
    if (line.trim() === '') {
      if (!required) return 'skip';
      dialogue.tell('  this field is required');
      continue;
    }
    const value = parse(line);
    if (value !== undefined) return { value };
    dialogue.tell('  this value is not valid');
  }
}

function createInput(field: FormField, choices: readonly Choice[]): Input {
  if (field.type === 'string') return { hint: 'text', parse: (line) => line };
  if (field.type === 'boolean') return { hint: 'y or n', parse: parseBoolean };
  if (field.type === 'number') return createNumberInput(field);
  return createChoiceInput(field, choices);
}

function createNumberInput({ min, max }: FormField): Input {
  const range = (min ?? max) === undefined ? '' : `, ${min ?? ''} to ${max ?? ''}`;
  const parse = (line: string): number | undefined => {
    const value = Number(line);
    const isInRange = value >= (min ?? -Infinity) && value <= (max ?? Infinity);
    return Number.isFinite(value) && isInRange ? value : undefined;
  };
  return { hint: `number${range}`, parse };
}

function createChoiceInput({ multi, other }: FormField, choices: readonly Choice[]): Input {
  const ways: string[] = [];
  const last = choices.length - 1;
  if (last >= 0) ways.push(other ? `a-${toLetters(last)}` : `1-${toNumber(last)}`);
  if (other) ways.push('text');
  const hint = ways.join(' or ');

  const parseOne = (text: string): string | undefined =>
    other ? readChoiceOrText(choices, text.trim()) : findChoice(choices, text.trim());
  if (!multi) return { hint, parse: parseOne };

  const parseMany = (line: string): string[] | undefined => {
    const ids = line.split(',').map(parseOne);
    return ids.every((id) => id !== undefined) ? ids : undefined;
  };
  return { hint: `${hint}, several with commas`, parse: parseMany };
}

/**
 * Where text is allowed, a number can be the answer itself: "How many workers?" So the choices have
 * letters there, and a number is always text.
 */
function readChoiceOrText(choices: readonly Choice[], word: string): string | undefined {
  if (word === '') return undefined;
  const chosen = choices.find((_, index) => toLetters(index) === word);
  if (chosen !== undefined) return chosen.id;
  // An answer that equals the id of a choice means that choice (AEP-0006). A space keeps a number
  // apart from it.
  const looksLikeId = /^\d+$/.test(word) && choices.some(({ id }) => id === word);
  return looksLikeId ? `${word} ` : word;
}

function parseBoolean(line: string): boolean | undefined {
  if (/^(y|yes|true)$/i.test(line.trim())) return true;
  return /^(n|no|false)$/i.test(line.trim()) ? false : undefined;
}

// Converts an agent's questions to form fields, and answers in both directions.
import { digest, type JsonObject, type JsonValue } from '@aepkit/envelope';
import { defined, elementsOf, isNonEmptyString, isObject, own, ownString } from '@aepkit/utils';

import { objects } from './read-json.js';

/** The limit on fields per form and choices per field. Any more are dropped. */
export const MAX_FORM_ITEMS = 100;

/**
 * The combined length of the ids in a form, its answers or a list of calls, in UTF-16 code units.
 * An oversized Event would mean that nobody sees the request.
 */
const MAX_ID_CHARS = 50_000;

/** Returns a function that accepts ids until their total length reaches the limit. */
export function createIdBudget(): (id: string) => boolean {
  let remainingChars = MAX_ID_CHARS;
  return (id) => {
    if (id.length > remainingChars) return false;
    remainingChars -= id.length;
    return true;
  };
}

/**
 * Converts each question to a required select field that also accepts free text. Ids are 1-based
 * positions (AEP-0002 Annex A.1).
 */
export function questionFields(input: JsonObject | undefined): readonly JsonObject[] {
  return questionsOf(input).map((question, index) => {
    const id = toId(index);
    const labelParts = [ownString(question, 'header'), ownString(question, 'question')];
    const choices = optionsOf(question).map((option, position) => ({
      id: toId(position),
      label: labelOr(own(option, 'label'), toId(position)),
    }));
    return defined({
      id,
      type: 'select',
      label: labelOr(labelParts.filter(isNonEmptyString).join(': '), id),
      required: true,
      multi: own(question, 'multiSelect') === true ? true : undefined,
      other: true,
      choices,
    });
  });
}

function toId(index: number): string {
  return String(index + 1);
}

/**
 * Converts the agent's answers to choice ids or free text, keyed by the ids from
 * {@link questionFields}.
 */
export function questionAnswers(
  input: JsonObject | undefined,
  answers: JsonValue | undefined,
): JsonObject {
  const values: Record<string, JsonValue> = {};
  for (const [index, question] of questionsOf(input).entries()) {
    const answer = ownString(answers, ownString(question, 'question') ?? '');
    if (answer !== undefined) values[toId(index)] = toFieldValue(question, answer);
  }
  return values;
}

/**
 * Claude Code joins multiple selections with commas, which a label can also contain. Whatever
 * follows the labels is free text.
 */
function toFieldValue(question: JsonObject, answer: string): JsonValue {
  const labels = optionsOf(question).map((option, index) =>
    labelOr(own(option, 'label'), toId(index)),
  );
  if (own(question, 'multiSelect') !== true) return toValue(labels, answer);

  const values: string[] = [];
  let rest = `${answer}, `;
  while (rest !== '' && values.length <= MAX_FORM_ITEMS) {
    const [longest = rest.slice(0, -2)] = labels
      .filter((label, index) => !values.includes(toId(index)) && rest.startsWith(`${label}, `))
      .sort((a, b) => b.length - a.length);
    values.push(toValue(labels, longest));
    rest = rest.slice(longest.length + 2);
  }
  return values;
}

function toValue(labels: readonly string[], text: string): string {
  if (labels.includes(text)) return toId(labels.indexOf(text));
  // An answer equal to a choice's id selects that choice (AEP-0006), so free text such as `2` gets
  // a trailing space.
  return labels.some((_, index) => toId(index) === text) ? `${text} ` : text;
}

/**
 * The inverse of {@link questionAnswers}: returns labels or free text keyed by question, as Claude
 * Code expects.
 */
export function answersByQuestion(input: JsonObject | undefined, values: JsonObject): JsonObject {
  const answers = new Map<string, string>();
  for (const [index, question] of questionsOf(input).entries()) {
    const selections = [own(values, toId(index))]
      .flat()
      .filter((answer) => typeof answer === 'string');
    if (selections.length === 0) continue;
    const labels = selections.flatMap((answer) => findLabel(question, answer) ?? []);
    const texts = selections.filter((answer) => findLabel(question, answer) === undefined);
    answers.set(ownString(question, 'question') ?? '', [...labels, ...texts].join(', '));
  }
  return Object.fromEntries(answers);
}

function findLabel(question: JsonObject, id: string): string | undefined {
  const option = optionsOf(question).find((_, position) => toId(position) === id);
  return ownString(option, 'label');
}

function questionsOf(input: JsonObject | undefined): readonly JsonObject[] {
  return objects(own(input, 'questions'), MAX_FORM_ITEMS);
}

function optionsOf(question: JsonObject): readonly JsonObject[] {
  return objects(own(question, 'options'), MAX_FORM_ITEMS);
}

/**
 * Converts an MCP elicitation schema to fields. Property names and enum values serve as ids, since
 * answers refer to them.
 */
export function schemaFields(schema: JsonObject | undefined): readonly JsonObject[] {
  const properties = own(schema, 'properties');
  if (!isObject(properties)) return [];
  const required = elementsOf(own(schema, 'required'));
  const fits = createIdBudget();

  const fields: JsonObject[] = [];
  for (const [id, property] of Object.entries(properties).slice(0, MAX_FORM_ITEMS)) {
    if (id === '' || !fits(id)) continue;
    const field = {
      id,
      label: labelOr(own(property, 'title'), id),
      required: required.includes(id),
    };
    if (Array.isArray(own(property, 'enum'))) {
      const choices = enumChoices(property).filter((choice) => fits(choice.id));
      fields.push({ ...field, type: 'select', choices });
    } else {
      fields.push({ ...field, type: fieldType(own(property, 'type')) });
    }
  }
  return fields;
}

function enumChoices(property: JsonValue): { id: string; label: string }[] {
  const names = elementsOf(own(property, 'enumNames'));
  const choices = elementsOf(own(property, 'enum')).flatMap((id, index) =>
    typeof id === 'string' ? { id, label: labelOr(names[index], id) } : [],
  );
  return choices.slice(0, MAX_FORM_ITEMS);
}

function labelOr(label: unknown, id: string): string {
  return isNonEmptyString(label) ? label : id;
}

function fieldType(type: unknown): 'number' | 'boolean' | 'string' {
  if (type === 'integer') return 'number';
  return type === 'number' || type === 'boolean' ? type : 'string';
}

/** Keeps only the values that a form can hold: strings, numbers and booleans. */
export function formAnswers(values: JsonObject | undefined): JsonObject {
  const fits = createIdBudget();
  const scalars = Object.entries(values ?? {}).filter(
    ([id, value]) => id !== '' && ['string', 'number', 'boolean'].includes(typeof value),
  );
  return Object.fromEntries(scalars.slice(0, MAX_FORM_ITEMS).filter(([id]) => fits(id)));
}

/**
 * Returns a mark, a four-digit digest, for each string answer. Without the form, a choice looks
 * like free text and may be stripped from the record. {@link answersByField} later has the form,
 * and recovers the choice from its mark. Marks are too short to reveal free text.
 */
export function answerMarks(values: JsonValue | undefined): JsonObject {
  if (!isObject(values)) return {};
  const marks = new Map<string, string>();
  for (const [id, value] of Object.entries(values)) {
    if (typeof value === 'string') marks.set(id, toMark(value));
  }
  return Object.fromEntries(marks);
}

function toMark(text: string): string {
  return digest(text).slice(0, 4);
}

/** Returns the answers that match their field's type, recovering choices from their marks. */
export function answersByField(
  fields: readonly JsonValue[],
  values: JsonValue | undefined,
  marks: JsonObject,
): JsonObject {
  const answers = new Map<string, JsonValue>();
  for (const field of objects(fields)) {
    const id = own(field, 'id') as string;
    const type = own(field, 'type');
    if (type === 'select') {
      const choice = findChoice(field, own(marks, id));
      if (choice !== undefined) answers.set(id, choice);
    } else {
      const value = own(values, id);
      if (value !== undefined && typeof value === type) answers.set(id, value);
    }
  }
  return Object.fromEntries(answers);
}

/** Returns the id of the choice with this mark, unless it's ambiguous. */
function findChoice(field: JsonObject, mark: JsonValue | undefined): string | undefined {
  const ids = objects(own(field, 'choices')).map((choice) => own(choice, 'id') as string);
  const matches = ids.filter((id) => toMark(id) === mark);
  return matches.length === 1 ? matches[0] : undefined;
}

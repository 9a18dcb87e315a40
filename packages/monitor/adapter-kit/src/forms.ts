// Turns the questions of agents into the fields of a form, and converts the answers in both
// directions.
import { digest, type JsonObject, type JsonValue } from '@aepkit/envelope';
import { defined, elementsOf, isNonEmptyString, isObject, own, ownString } from '@aepkit/utils';

import { objects } from './read-json.js';

/** Maximum number of fields of a form, and of choices of a field. More are left out. */
export const MAX_FORM_ITEMS = 100;

/**
 * Maximum total length of the ids in a form, its answers or a list of calls, in UTF-16 units. If an
 * Event gets too large, nobody sees its request.
 */
const MAX_ID_CHARS = 50_000;

/** Returns a function that accepts ids until their total length reaches the limit. */
export function createIdBudget(): (id: string) => boolean {
  let left = MAX_ID_CHARS;
  return (id) => {
    if (id.length > left) return false;
    left -= id.length;
    return true;
  };
}

/**
 * Returns a field for each question of a list: a required select that also takes free text. Ids are
 * positions from 1 (AEP-0002 Annex A.1).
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

/** Returns the id of the question or choice at an index. */
function toId(index: number): string {
  return String(index + 1);
}

/**
 * Returns the answers to a list of questions by the ids of {@link questionFields}: positions of
 * choices, or what the person wrote.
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
 * Claude Code joins several chosen labels with a comma. If a part is not a label, the whole answer
 * is free text.
 */
function toFieldValue(question: JsonObject, answer: string): JsonValue {
  const labels = optionsOf(question).map((option) => own(option, 'label'));
  const isMulti = own(question, 'multiSelect') === true;
  const parts = isMulti && !labels.includes(answer) ? answer.split(', ') : [answer];
  const chosen = parts.map((label) => labels.indexOf(label));

  if (chosen.includes(-1)) {
    // An answer that equals the id of a choice means that choice (AEP-0006). A space keeps free
    // text such as `2` apart from it.
    const looksLikeId = labels.some((_, position) => toId(position) === answer);
    const freeText = looksLikeId ? `${answer} ` : answer;
    return isMulti ? [freeText] : freeText;
  }
  const ids = chosen.slice(0, MAX_FORM_ITEMS).map(toId);
  return isMulti ? ids : (ids[0] ?? answer);
}

/**
 * Returns the answers to a list of questions as Claude Code takes them: labels or text by question.
 * It is the inverse of {@link questionAnswers}.
 */
export function answersByQuestion(input: JsonObject | undefined, values: JsonObject): JsonObject {
  const answers = new Map<string, string>();
  for (const [index, question] of questionsOf(input).entries()) {
    const chosen = [own(values, toId(index))].flat().filter((answer) => typeof answer === 'string');
    if (chosen.length === 0) continue;
    const labels = chosen.map((answer) => findLabel(question, answer) ?? answer);
    answers.set(ownString(question, 'question') ?? '', labels.join(', '));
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
 * Returns the fields for an MCP elicitation. Ids are property keys and enum values, because answers
 * are given by them.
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

/** Returns a choice for each string in the `enum` of a property. */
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

/** Returns the answers that a form can have: strings, numbers and booleans by id of their field. */
export function formAnswers(values: JsonObject | undefined): JsonObject {
  const fits = createIdBudget();
  const simple = Object.entries(values ?? {}).filter(
    ([id, value]) => id !== '' && ['string', 'number', 'boolean'].includes(typeof value),
  );
  return Object.fromEntries(simple.slice(0, MAX_FORM_ITEMS).filter(([id]) => fits(id)));
}

/**
 * Returns a mark for each answer that is a string: four digits of its digest. Without the form, a
 * choice looks like free text, so a capture level may remove it from the record.
 * {@link answersByField} later has the form, and finds the choice by its mark. A mark is too short
 * to reveal free text.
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

/** Returns the answers that fit the fields of their form. Choices are found by their marks. */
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

/**
 * Returns the id of the choice with a mark. Two choices with the same mark cannot be told apart.
 */
function findChoice(field: JsonObject, mark: JsonValue | undefined): string | undefined {
  const ids = objects(own(field, 'choices')).map((choice) => own(choice, 'id') as string);
  const found = ids.filter((id) => toMark(id) === mark);
  return found.length === 1 ? found[0] : undefined;
}

// Turns the questions of agents into the fields of a form, and converts the answers in both
// directions.
import { digest, type JsonObject, type JsonValue } from '@aepkit/envelope';
import { isObject, own, ownString } from '@aepkit/utils';

import { objects } from './read-json.js';

/** Maximum number of fields of a form, and of choices of a field. More are left out. */
export const MAX_FORM_ITEMS = 100;

/**
 * Maximum total length of the ids in a form, its answers or a list of calls, in UTF-16 units. If an
 * Event gets too large, nobody sees its request.
 */
const MAX_ID_CHARS = 50_000;

/** Returns a function that accepts ids until their total length reaches the limit. */
export function idBudget(): (text: string) => boolean {
  let left = MAX_ID_CHARS;
  return (text) => text.length <= left && (left -= text.length) >= 0;
}

/**
 * Returns a field for each question of a list: a required select that also takes free text. Ids are
 * positions from 1 (AEP-0002 Annex A.1).
 */
export function questionFields(input: JsonObject | undefined): readonly JsonObject[] {
  return objects(own(input, 'questions'), MAX_FORM_ITEMS).map((question, index) => ({
    id: String(index + 1),
    type: 'select',
    label:
      [ownString(question, 'header'), ownString(question, 'question')]
        .filter((part) => part !== undefined && part !== '')
        .join(': ') || String(index + 1),
    required: true,
    ...(own(question, 'multiSelect') === true ? { multi: true } : {}),
    other: true,
    choices: optionsOf(question).map((option, position) => ({
      id: String(position + 1),
      label: labelOr(own(option, 'label'), String(position + 1)),
    })),
  }));
}

/**
 * Returns the answers to a list of questions by the ids of {@link questionFields}: positions of
 * choices, or what the person wrote.
 */
export function questionAnswers(
  input: JsonObject | undefined,
  answers: JsonValue | undefined,
): JsonObject {
  return Object.fromEntries(
    objects(own(input, 'questions'), MAX_FORM_ITEMS).flatMap((question, index) => {
      const answer = ownString(answers, ownString(question, 'question') ?? '');
      return answer === undefined ? [] : [[String(index + 1), answerOf(question, answer)]];
    }),
  );
}

/**
 * Claude Code joins several chosen labels with a comma. If a part is not a label, the whole answer
 * is free text.
 */
function answerOf(question: JsonObject, answer: string): JsonValue {
  const labels = optionsOf(question).map((option) => own(option, 'label'));
  const multi = own(question, 'multiSelect') === true;
  const chosen = (multi && !labels.includes(answer) ? answer.split(', ') : [answer]).map((label) =>
    labels.indexOf(label),
  );
  // An answer that equals the id of a choice means that choice (AEP-0006). A space keeps free text
  // such as `2` apart from it.
  const text = labels.some((_, position) => String(position + 1) === answer)
    ? `${answer} `
    : answer;
  if (chosen.includes(-1)) return multi ? [text] : text;
  const ids = chosen.slice(0, MAX_FORM_ITEMS).map((position) => String(position + 1));
  return multi ? ids : (ids[0] ?? answer);
}

/**
 * Returns the answers to a list of questions as Claude Code takes them: labels or text by question.
 * It is the inverse of {@link questionAnswers}.
 */
export function questionReplies(input: JsonObject | undefined, values: JsonObject): JsonObject {
  return Object.fromEntries(
    objects(own(input, 'questions'), MAX_FORM_ITEMS).flatMap((question, index) => {
      const chosen = [own(values, String(index + 1)) ?? []]
        .flat()
        .filter((answer) => typeof answer === 'string');
      const labels = chosen.map(
        (answer) =>
          ownString(
            optionsOf(question).find((_, position) => String(position + 1) === answer),
            'label',
          ) ?? answer,
      );
      return labels.length === 0
        ? []
        : [[ownString(question, 'question') ?? '', labels.join(', ')]];
    }),
  );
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
  const required = own(schema, 'required');
  const fits = idBudget();
  return (isObject(properties) ? Object.entries(properties).slice(0, MAX_FORM_ITEMS) : []).flatMap(
    ([id, spec]): readonly JsonObject[] => {
      if (id === '' || !fits(id)) return [];
      const label = labelOr(own(spec, 'title'), id);
      const common = { id, label, required: Array.isArray(required) && required.includes(id) };
      const values = own(spec, 'enum');
      if (!Array.isArray(values)) return [{ ...common, type: fieldType(own(spec, 'type')) }];
      const names = own(spec, 'enumNames');
      const choices = (values as readonly JsonValue[])
        .flatMap((value, index) =>
          typeof value === 'string'
            ? [
                {
                  id: value,
                  label: labelOr(Array.isArray(names) ? names[index] : undefined, value),
                },
              ]
            : [],
        )
        .slice(0, MAX_FORM_ITEMS)
        .filter((choice) => fits(choice.id));
      return [{ ...common, type: 'select', choices }];
    },
  );
}

function labelOr(label: unknown, id: string): string {
  return typeof label === 'string' && label !== '' ? label : id;
}

function fieldType(type: unknown): 'number' | 'boolean' | 'string' {
  if (type === 'integer') return 'number';
  return type === 'number' || type === 'boolean' ? type : 'string';
}

/** Returns the answers that a form can have: strings, numbers and booleans by id of their field. */
export function formAnswers(values: JsonObject | undefined): JsonObject {
  const fits = idBudget();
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
  return Object.fromEntries(
    (isObject(values) ? Object.entries(values) : []).flatMap(([id, value]) =>
      typeof value === 'string' ? [[id, markOf(value)]] : [],
    ),
  );
}

function markOf(text: string): string {
  return digest(text).slice(0, 4);
}

/** Returns the answers that fit the fields of their form. Choices are found by their marks. */
export function answersByField(
  fields: readonly JsonValue[],
  values: JsonValue | undefined,
  marks: JsonObject,
): JsonObject {
  return Object.fromEntries(
    objects(fields).flatMap((field): [string, JsonValue][] => {
      const id = own(field, 'id') as string;
      if (own(field, 'type') === 'select') {
        const found = objects(own(field, 'choices')).filter(
          (choice) => markOf(own(choice, 'id') as string) === own(marks, id),
        );
        // Two choices with the same mark cannot be told apart.
        return found.length === 1 ? [[id, own(found[0], 'id') as string]] : [];
      }
      const value = own(values, id);
      return value !== undefined && typeof value === own(field, 'type') ? [[id, value]] : [];
    }),
  );
}

// Helpers for forms, which are attention requests with several fields.
import type { JsonValue } from '@aepkit/envelope';
import { elementsOf, own, ownString } from '@aepkit/utils';

import type { Choice } from './generated/payloads.js';

const FIELD_TYPES = ['string', 'number', 'boolean', 'select'] as const;

/** The constraints on a form field's answer. Missing flags default to false (AEP-0002 §5.2). */
export interface FormField {
  readonly type: 'string' | 'number' | 'boolean' | 'select';
  readonly required: boolean;
  /** Whether a `select` allows several choices. */
  readonly multi: boolean;
  /** Whether a `select` allows free text instead of a choice. */
  readonly other: boolean;
  /** The choice ids for a `select`. */
  readonly choices: ReadonlySet<string>;
  /** The bounds for a `number`. */
  readonly min?: number;
  readonly max?: number;
}

/**
 * Returns the `options` of a request, or the `choices` of a field, stripped of other members. Skips
 * items without an id. The id stands in for a missing label.
 */
export function parseChoices(list: unknown): Choice[] {
  return elementsOf(list).flatMap((choice) => {
    const id = ownString(choice, 'id');
    return id === undefined ? [] : { id, label: ownString(choice, 'label') ?? id };
  });
}

/** Returns the fields of a form by id. Skips invalid fields. */
export function parseForm(fields: unknown): ReadonlyMap<string, FormField> {
  const form = new Map<string, FormField>();
  for (const field of elementsOf(fields)) {
    const id = ownString(field, 'id');
    const rules = parseField(field);
    if (id !== undefined && rules !== undefined) form.set(id, rules);
  }
  return form;
}

function parseField(field: JsonValue): FormField | undefined {
  const type = FIELD_TYPES.find((fieldType) => fieldType === own(field, 'type'));
  if (type === undefined) return undefined;

  const min = own(field, 'min');
  const max = own(field, 'max');
  const choices = parseChoices(own(field, 'choices'));
  return {
    type,
    required: own(field, 'required') === true,
    multi: own(field, 'multi') === true,
    other: own(field, 'other') === true,
    choices: new Set(choices.map(({ id }) => id)),
    ...(typeof min === 'number' ? { min } : {}),
    ...(typeof max === 'number' ? { max } : {}),
  };
}

/**
 * Whether an answer contains no free text. Depends on the value and on the type of its field
 * (AEP-0006).
 */
export function isStructuralAnswer(field: FormField, value: JsonValue): boolean {
  if (field.type === 'select') return [value].flat().every((element) => isChoice(field, element));
  return field.type !== 'string' && isStructural(value);
}

export function isChoice(field: FormField, value: JsonValue): boolean {
  return typeof value === 'string' && field.choices.has(value);
}

/**
 * Whether a value cannot be free text, whatever its field. The specification calls such values
 * structural.
 */
export function isStructural(value: JsonValue): boolean {
  return typeof value === 'number' || typeof value === 'boolean';
}

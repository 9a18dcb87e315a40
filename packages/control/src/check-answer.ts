import type { AepEvent, JsonObject, JsonValue } from '@aepkit/envelope';
import { elementsOf, isObject, own } from '@aepkit/envelope/internal';
import { type FormField, formOf } from '@aepkit/taxonomy';

/** Result of {@link checkAnswer}. `answer` takes effect and is recorded in `attention.answered` (AEP-0002 §5.3). */
export type AnswerVerdict =
  | { readonly type: 'valid'; readonly answer: EffectiveAnswer }
  /** Send `control.rejected` with the reason `invalid`. The request stays open for another answer. */
  | { readonly type: 'invalid'; readonly detail: string };

/** An answer that applies to its request. */
export interface EffectiveAnswer {
  /** `id` of an option. */
  readonly option?: string;
  /** Free text: the answer, or the reason for the option. Needs the capture level `redacted`. */
  readonly text?: string;
  /** Answers to the fields of a form. Unknown fields are left out. */
  readonly values?: JsonObject;
}

/** Options of {@link checkAnswer}. */
export interface CheckAnswerOptions {
  /**
   * `id` of the option that refuses a permission. If text matches no option, it selects this one, with the text as its reason. Default:
   * such an answer is invalid (AEP-0008).
   */
  readonly refusing?: string;
}

/**
 * Checks the answer of a `control.attention.respond` command against its request (AEP-0002 §5.2, §5.3; AEP-0006, AEP-0008). For the owner of the
 * request. Consumers and relays never change an answer.
 *
 * Text without an option counts as an option if it is the id or the label of exactly one, ignoring case and surrounding space. Other text never
 * permits anything.
 *
 * @param request the `attention.requested` Event, or its `data`, with the labels and fields that were shown
 * @param answer `data.answer` of the command, unchecked
 */
export function checkAnswer(request: Pick<AepEvent, 'data'>, answer: unknown, options: CheckAnswerOptions = {}): AnswerVerdict {
  const option = own(answer, 'option');
  const text = own(answer, 'text');
  const values = own(answer, 'values');
  if (!isObject(answer)) return invalid('answer: expected an object');
  if (option === undefined && text === undefined && values === undefined) return invalid('answer: expected option, text or values');
  if (option !== undefined && typeof option !== 'string') return invalid('answer.option: expected a string');
  if (text !== undefined && typeof text !== 'string') return invalid('answer.text: expected a string');

  const { data } = request;
  const kind = own(data, 'kind');
  const offered = elementsOf(own(data, 'options'));
  if (option !== undefined) {
    if (!offered.some((each) => own(each, 'id') === option)) return invalid('answer.option: not one of the options');
    return { type: 'valid', answer: { option, ...(text === undefined ? {} : { text }) } };
  }
  if (values !== undefined) {
    if (kind !== 'form') return invalid('answer.values: allowed only for a form');
    const checked = checkValues(formOf(own(data, 'fields')), values);
    if (typeof checked === 'string') return invalid(checked);
    return { type: 'valid', answer: { values: checked, ...(text === undefined ? {} : { text }) } };
  }
  const word = text ?? '';
  const matched = matchOption(offered, word);
  // The text was the decision, so it is not repeated as a reason.
  if (matched !== undefined) return { type: 'valid', answer: { option: matched } };
  if (kind === 'form') return invalid('answer.values: required for a form');
  if (kind !== 'permission') return word.trim() === '' ? invalid('answer.text: empty') : { type: 'valid', answer: { text: word } };
  const { refusing } = options;
  if (refusing !== undefined && offered.some((each) => own(each, 'id') === refusing)) {
    return { type: 'valid', answer: { option: refusing, text: word } };
  }
  return invalid('answer.text: not one of the options');
}

function invalid(detail: string): AnswerVerdict {
  return { type: 'invalid', detail };
}

/**
 * Returns the answers to a form that take effect, or a description of the problem (AEP-0002 §5.2, AEP-0006). Answers to unknown fields are
 * left out. Each value needs the type, range and choices of its field.
 */
function checkValues(form: ReadonlyMap<string, FormField>, values: unknown): JsonObject | string {
  if (!isObject(values)) return 'answer.values: expected an object';
  const kept: [string, JsonValue][] = [];
  let index = 0;
  for (const [id, field] of form) {
    // The ids of fields may be content. So error messages contain the number of the field.
    const path = `answer.values: field ${String(++index)} of the form`;
    const value = own(values, id);
    if (value === undefined) {
      if (field.required) return `${path} is required`;
      continue;
    }
    const issue = fieldIssue(field, value);
    if (issue !== undefined) return `${path} ${issue}`;
    kept.push([id, value]);
  }
  // Use fromEntries, because assigning a key such as `__proto__` would set the prototype.
  return Object.fromEntries(kept);
}

function fieldIssue(field: FormField, value: JsonValue): string | undefined {
  switch (field.type) {
    case 'string':
      return typeof value === 'string' ? undefined : 'takes a string';
    case 'boolean':
      return typeof value === 'boolean' ? undefined : 'must be true or false';
    case 'number':
      if (typeof value !== 'number') return 'takes a number';
      if (field.min !== undefined && value < field.min) return `must be at least ${String(field.min)}`;
      return field.max !== undefined && value > field.max ? `must be at most ${String(field.max)}` : undefined;
    case 'select':
      if (Array.isArray(value) && !field.multi) return 'must be a single choice';
      return [value].flat().map((element) => choiceIssue(field, element)).find((issue) => issue !== undefined);
  }
}

function choiceIssue(field: FormField, value: JsonValue): string | undefined {
  if (typeof value !== 'string') return 'must be the id of a choice';
  return field.other || field.choices.has(value) ? undefined : 'must be one of the choices';
}

/**
 * Returns the option that a string selects: by its id, otherwise by a label that only one option has. Ignores case and surrounding space
 * (AEP-0008). Ids that differ only by case cannot be selected.
 */
function matchOption(options: readonly JsonValue[], text: string): string | undefined {
  const word = folded(text);
  if (word === '') return undefined;
  const ids = named(options, 'id', word);
  const found = ids.length > 0 ? ids : named(options, 'label', word);
  return found.length === 1 ? found[0] : undefined;
}

/** Returns the ids of the options whose member equals the word, one per option. */
function named(options: readonly JsonValue[], name: 'id' | 'label', word: string): string[] {
  return options.flatMap((option) => {
    const id = own(option, 'id');
    const value = own(option, name);
    return typeof id === 'string' && typeof value === 'string' && folded(value) === word ? [id] : [];
  });
}

function folded(text: string): string {
  return text.trim().toLowerCase();
}

import type { AepEvent, JsonObject, JsonValue } from '@aepkit/envelope';
import { type FormField, parseForm } from '@aepkit/taxonomy/internal';
import { defined, elementsOf, isObject, own, ownString } from '@aepkit/utils';

/** A valid `answer` is what to apply, and to record in `attention.answered` (AEP-0002 §5.3). */
export type AnswerVerdict =
  | { readonly type: 'valid'; readonly answer: EffectiveAnswer }
  /**
   * Send `control.rejected` with the reason `invalid`. The request stays open for another answer.
   */
  | { readonly type: 'invalid'; readonly detail: string };

/** An answer, normalized against its request. */
export interface EffectiveAnswer {
  /** The chosen option's `id`. */
  readonly option?: string;
  /** Free text: the answer itself, or the reason for `option`. Needs capture level `redacted`. */
  readonly text?: string;
  /** Answers to the fields of a form. Unknown fields are left out. */
  readonly values?: JsonObject;
}

export interface CheckAnswerOptions {
  /**
   * The `id` of the option that denies a permission. Text that matches no option selects this one,
   * and becomes its reason. Without it, such an answer is invalid (AEP-0008).
   */
  readonly refusing?: string | undefined;
}

/**
 * Checks the answer of a `control.attention.respond` command against its request (AEP-0002 §5.2,
 * §5.3; AEP-0006, AEP-0008). The emitter that asked applies the result. Consumers and relays may
 * check an answer, but never change it.
 *
 * Text without an option counts as an option if it matches the id or label of exactly one, ignoring
 * case and surrounding whitespace. Any other text never grants a permission.
 * @param request the `attention.requested` Event, or its `data`, with the labels and fields that
 *   were shown
 * @param answer `data.answer` of the command, unchecked
 */
export function checkAnswer(
  request: Pick<AepEvent, 'data'>,
  answer: unknown,
  { refusing }: CheckAnswerOptions = {},
): AnswerVerdict {
  const option = own(answer, 'option');
  const text = own(answer, 'text');
  const values = own(answer, 'values');
  if (!isObject(answer)) return invalid('answer: expected an object');
  if (option !== undefined && typeof option !== 'string') {
    return invalid('answer.option: expected a string');
  }
  if (text !== undefined && typeof text !== 'string') {
    return invalid('answer.text: expected a string');
  }

  // An option takes precedence, even for a form, and any `values` are dropped.
  if (option !== undefined) {
    if (!isOffered(request, option)) return invalid('answer.option: not one of the options');
    return valid(defined({ option, text }));
  }
  if (values !== undefined) {
    if (own(request.data, 'kind') !== 'form') {
      return invalid('answer.values: allowed only for a form');
    }
    return checkForm(parseForm(own(request.data, 'fields')), values, text);
  }
  if (text === undefined) return invalid('answer: expected option, text or values');
  return checkText(request, text, refusing);
}

function checkText(
  request: Pick<AepEvent, 'data'>,
  text: string,
  refusing: string | undefined,
): AnswerVerdict {
  const optionId = matchOption(elementsOf(own(request.data, 'options')), text);
  // The text was the decision, so it is not repeated as a reason.
  if (optionId !== undefined) return valid({ option: optionId });

  const kind = own(request.data, 'kind');
  if (kind === 'form') return invalid('answer.values: required for a form');
  if (kind !== 'permission') {
    return text.trim() === '' ? invalid('answer.text: empty') : valid({ text });
  }
  if (refusing === undefined || !isOffered(request, refusing)) {
    return invalid('answer.text: not one of the options');
  }
  return valid({ option: refusing, text });
}

function isOffered(request: Pick<AepEvent, 'data'>, id: string): boolean {
  return elementsOf(own(request.data, 'options')).some((option) => own(option, 'id') === id);
}

function valid(answer: EffectiveAnswer): AnswerVerdict {
  return { type: 'valid', answer };
}

function invalid(detail: string): AnswerVerdict {
  return { type: 'invalid', detail };
}

/** Validates each value against its field, and drops unknown ones (AEP-0002 §5.2, AEP-0006). */
function checkForm(
  form: ReadonlyMap<string, FormField>,
  values: unknown,
  text: string | undefined,
): AnswerVerdict {
  if (!isObject(values)) return invalid('answer.values: expected an object');
  const entries: [id: string, value: JsonValue][] = [];
  for (const [index, [id, field]] of [...form].entries()) {
    const value = own(values, id);
    const issue = fieldIssue(field, value);
    // Refer to fields by number, since their ids could reveal what the form asks.
    if (issue !== undefined) {
      return invalid(`answer.values: field ${index + 1} of the form ${issue}`);
    }
    if (value !== undefined) entries.push([id, value]);
  }
  // Use fromEntries, because assigning a key such as `__proto__` would set the prototype.
  return valid(defined({ values: Object.fromEntries(entries), text }));
}

function fieldIssue(field: FormField, value: JsonValue | undefined): string | undefined {
  if (value === undefined) return field.required ? 'is required' : undefined;
  switch (field.type) {
    case 'string':
      return typeof value === 'string' ? undefined : 'must be a string';
    case 'boolean':
      return typeof value === 'boolean' ? undefined : 'must be true or false';
    case 'number':
      return numberIssue(field, value);
    case 'select':
      return selectIssue(field, value);
  }
}

function numberIssue({ min, max }: FormField, value: JsonValue): string | undefined {
  if (typeof value !== 'number') return 'must be a number';
  if (min !== undefined && value < min) return `must be at least ${min}`;
  if (max !== undefined && value > max) return `must be at most ${max}`;
  return undefined;
}

function selectIssue(field: FormField, value: JsonValue): string | undefined {
  if (!Array.isArray(value)) return choiceIssue(field, value);
  if (!field.multi) return 'must be a single choice';
  const issues = elementsOf(value).map((element) => choiceIssue(field, element));
  return issues.find((issue) => issue !== undefined);
}

function choiceIssue(field: FormField, value: JsonValue): string | undefined {
  if (typeof value !== 'string') return 'must be the id of a choice';
  return field.other || field.choices.has(value) ? undefined : 'must be one of the choices';
}

/**
 * Matches text to exactly one option, by id or else by label, ignoring case and surrounding
 * whitespace (AEP-0008). Ids that differ only by case are ambiguous.
 */
function matchOption(options: readonly JsonValue[], text: string): string | undefined {
  const normalized = text.trim().toLowerCase();
  if (normalized === '') return undefined;
  const idsBy = (member: 'id' | 'label'): string[] => {
    const matching = options.filter(
      (option) => ownString(option, member)?.trim().toLowerCase() === normalized,
    );
    return matching.flatMap((option) => ownString(option, 'id') ?? []);
  };
  const byId = idsBy('id');
  const ids = byId.length > 0 ? byId : idsBy('label');
  return ids.length === 1 ? ids[0] : undefined;
}

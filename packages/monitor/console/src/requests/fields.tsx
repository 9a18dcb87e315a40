// Shows a request's form one field at a time. The payload comes from the agent and is untrusted.
import type { Block } from '@aepkit/model/preview';
import { losesDigits, ownString } from '@aepkit/utils';
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';

import type { Payload } from '../data/source.js';
import { visible } from '../lib/format.js';
import { focusOnMount, withValues } from '../ui/action.js';
import { Button } from '../ui/button.js';
import { MarkedText } from '../ui/marked-text.js';
import { Text } from '../ui/text.js';
import { Actions, PrimaryButton } from './actions.js';

/** A request option, a form field, or one of a field's choices. */
export type Item = Payload & { readonly id: string; readonly label: string };

/** Parses an untrusted list, skipping entries without an id. The label defaults to the id. */
export function readItems(list: unknown): Item[] {
  return (Array.isArray(list) ? list : []).flatMap((item: Payload | null) => {
    const id = ownString(item, 'id');
    return id === undefined ? [] : [{ ...item, id, label: ownString(item, 'label') ?? id }];
  });
}

interface FieldsProps {
  readonly fields: readonly Item[];
  /** Preview blocks with the descriptions of fields and choices. */
  readonly blocks: readonly Block[];
  readonly onSubmit: (values: Payload) => void;
  /** Extra buttons, for a request that has options as well as fields. */
  readonly children?: ComponentChildren;
}

export function Fields({ fields, blocks, onSubmit, children }: FieldsProps) {
  const [index, setIndex] = useState(0);
  const [problem, setProblem] = useState<string>();
  const isLast = index >= fields.length - 1;
  // Validate by hand, since `required` can't express "at least one checkbox" or "a choice or free
  // text", and an invalid input on a later step would block Next without a word.
  const submit = withValues((form) => {
    const field = fields[index];
    const found = field && findProblem(field, form);
    if (found !== undefined) setProblem(found);
    else if (!isLast) setIndex(index + 1);
    else onSubmit(Object.fromEntries(fields.map((each) => [each.id, readField(each, form)])));
  });
  const goBack = (): void => {
    setProblem(undefined);
    setIndex(index - 1);
  };

  return (
    <form class="stack" onSubmit={submit} onInput={() => setProblem(undefined)}>
      {/* Earlier fields stay in the form, so that Back finds their answers. */}
      {fields.map((field, position) => (
        <fieldset
          key={field.id}
          class="field-set"
          aria-label={field.label}
          hidden={position !== index}
        >
          <p class="inline">
            <b>
              <Text text={field.label} />
            </b>
            {fields.length > 1 && (
              <span class="number end small dim">
                Question {position + 1} of {fields.length}
              </span>
            )}
          </p>
          <Description blocks={blocks} name={field.id} />
          <Inputs field={field} blocks={blocks} />
        </fieldset>
      ))}
      {problem !== undefined && (
        <p class="bad" role="alert">
          {problem}
        </p>
      )}
      <Actions step={String(index)}>
        <PrimaryButton>{isLast ? 'Answer' : 'Next'}</PrimaryButton>
        {index > 0 && <Button onClick={goBack}>Back</Button>}
        {children}
      </Actions>
    </form>
  );
}

function Description({ blocks, name }: { blocks: readonly Block[]; name: string }) {
  const block = blocks.find((each) => each.name === name);
  if (block === undefined) return null;
  return (
    <small class="small dim">
      <MarkedText text={block.text} />
    </small>
  );
}

/** The prefix prevents DOM clobbering by a field id such as `parentNode`. */
function inputName(id: string): string {
  return `field-${id}`;
}

function Inputs({ field, blocks }: { field: Item; blocks: readonly Block[] }) {
  const { id, label, type } = field;
  const name = inputName(id);
  if (type === 'boolean') {
    return (
      <label class="option">
        <input type="checkbox" name={name} value="true" />
        Yes
      </label>
    );
  }
  // The monitor checks `min` and `max`, and the card shows its error.
  if (type === 'number') {
    return <input class="field" name={name} type="number" step="any" aria-label={label} />;
  }
  if (readItems(field.choices).length > 0) return <Choices field={field} blocks={blocks} />;
  return <input class="field" name={name} autoComplete="off" aria-label={label} />;
}

/** `multi` allows several choices, and `other` allows free text. Nothing is preselected. */
function Choices({ field, blocks }: { field: Item; blocks: readonly Block[] }) {
  const { id, choices, multi, other } = field;
  const [isOther, setOther] = useState(false);
  const kind = multi === true ? ({ type: 'checkbox' } as const) : ({ type: 'radio' } as const);
  return (
    <>
      <div class="options">
        {readItems(choices).map((choice) => (
          <label key={choice.id} class="option">
            <input
              {...kind}
              name={inputName(id)}
              value={choice.id}
              onChange={() => setOther(isOther && multi === true)}
            />
            <span>
              <b>{visible(choice.label)}</b>
              <Description blocks={blocks} name={`${id}/${choice.id}`} />
            </span>
          </label>
        ))}
        {other === true && (
          <label class="option">
            <input
              {...kind}
              name={inputName(id)}
              value=""
              onChange={({ currentTarget }) => setOther(currentTarget.checked)}
            />
            <span>
              <b>Something else</b>
              <small>Write your own answer</small>
            </span>
          </label>
        )}
      </div>
      {isOther && (
        <input
          ref={focusOnMount}
          class="field"
          name={`other-${id}`}
          autoComplete="off"
          aria-label="Your answer"
        />
      )}
    </>
  );
}

function findProblem(field: Item, form: FormData): string | undefined {
  const value = readField(field, form);
  if (value === undefined && field.required === true) return 'This question needs an answer.';
  const isRounded =
    typeof value === 'number' && losesDigits(form.get(inputName(field.id)) as string);
  return isRounded ? 'This number is too long to send exactly.' : undefined;
}

/** Returns a field's value, or undefined if it was left empty. */
function readField({ id, type, multi, choices }: Item, form: FormData): unknown {
  // A value that matches a choice id selects that choice (AEP-0006), so add a trailing space to
  // free text that happens to match one.
  const ids = readItems(choices).map((choice) => choice.id);
  const freeTexts = form.getAll(`other-${id}`) as string[];
  const texts = freeTexts.map((text) => (ids.includes(text) ? `${text} ` : text));
  const values = [...form.getAll(inputName(id)), ...texts].filter((value) => value !== '');

  if (type === 'boolean') return values.length > 0;
  if (values.length === 0) return undefined;
  if (multi === true) return values;
  return type === 'number' ? Number(values[0]) : values.at(-1);
}

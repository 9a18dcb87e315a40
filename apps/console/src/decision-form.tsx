// The buttons and fields with which a person answers a question. An agent can send any payload, so
// nothing in it is trusted.
import { ownString } from '@aepkit/utils';
import { useState } from 'preact/hooks';

import type { Payload } from './api.js';
import { takeFocus, withValues } from './controls.js';
import { visible } from './format.js';
import { connection, type Question } from './live.js';
import { Text } from './text.js';

/** Form for a question that has neither options nor fields. */
const FREE_TEXT = [{ id: 'text', label: 'Your answer', required: true }];

/** An option of a question, a field of its form, or a choice in a field. */
type Item = Payload & { readonly id: string; readonly label: string };

interface DecisionProps {
  readonly onDecide: (decision: Payload) => void;
  /**
   * Shows the hidden part of the question. Undefined if nothing is hidden. While a part is hidden,
   * a person can only deny.
   */
  readonly onShowRest: (() => void) | undefined;
}

/** The options and the form of a question, or else a field for free text. */
export function DecisionForm({
  question,
  onDecide,
  onShowRest,
}: DecisionProps & { question: Question }) {
  const options = readItems(question.question?.options);
  const fields = readItems(question.question?.fields);
  const takesFreeText = question.kind !== 'permission' && fields.length + options.length === 0;
  return (
    <fieldset class="stack" disabled={!connection.value.live}>
      {fields.length > 0 && <Form fields={fields} onSubmit={(values) => onDecide({ values })} />}
      {options.length > 0 && (
        <Options options={options} onDecide={onDecide} onShowRest={onShowRest} />
      )}
      {takesFreeText && <Form fields={FREE_TEXT} onSubmit={onDecide} />}
    </fieldset>
  );
}

function Options({ options, onDecide, onShowRest }: DecisionProps & { options: readonly Item[] }) {
  const [isExplaining, setExplaining] = useState(false);
  if (isExplaining) {
    const deny = (values: FormData): void => {
      const reason = values.get('reason');
      onDecide({ option: 'deny', text: reason === '' ? undefined : reason });
    };
    return (
      <form class="wrap" onSubmit={withValues(deny)}>
        <input
          ref={takeFocus}
          class="field"
          name="reason"
          autoComplete="off"
          aria-label="Reason for the agent"
          placeholder="Tell the agent why, or what to do instead"
        />
        <button class="btn primary">Deny</button>
        <button type="button" class="btn" onClick={() => setExplaining(false)}>
          Back
        </button>
      </form>
    );
  }
  return (
    <div class="wrap">
      {onShowRest !== undefined && (
        <button class="btn primary" onClick={onShowRest}>
          Show the rest
        </button>
      )}
      {options
        .filter(({ id }) => onShowRest === undefined || id === 'deny')
        .map(({ id, label }) => (
          <button
            key={id}
            class={`btn${id === 'allow' ? ' primary' : ''}`}
            onClick={() => onDecide({ option: id })}
          >
            {visible(label)}
          </button>
        ))}
      {options.some(({ id }) => id === 'deny') && (
        <button class="btn" onClick={() => setExplaining(true)}>
          Deny, and say why
        </button>
      )}
    </div>
  );
}

function Form({
  fields,
  onSubmit,
}: {
  fields: readonly Item[];
  onSubmit: (values: Payload) => void;
}) {
  const submit = (form: FormData): void =>
    onSubmit(Object.fromEntries(fields.map((field) => [field.id, readField(field, form)])));
  return (
    <form class="stack" onSubmit={withValues(submit)}>
      {fields.map((field) => (
        <fieldset key={field.id} class="list" aria-label={field.label}>
          <p>
            <Text text={field.label} />
          </p>
          <Inputs field={field} />
        </fieldset>
      ))}
      <div class="wrap">
        <button class="btn primary">Answer</button>
      </div>
    </form>
  );
}

/**
 * Adds a prefix to the agent's id. Otherwise an input with a name such as `parentNode` would
 * replace that property of its form.
 */
function inputName(id: string): string {
  return `field-${id}`;
}

/**
 * The inputs of a field. `multi` allows several choices, and `other` allows text in place of a
 * choice.
 */
function Inputs({ field }: { field: Item }) {
  const { id, label, type, multi, other } = field;
  const name = inputName(id);
  const required = field.required === true;
  const choices = readItems(field.choices);
  if (type === 'boolean') {
    return (
      <label class="line">
        <input type="checkbox" name={name} value="true" />
        Yes
      </label>
    );
  }
  // The collector checks `min` and `max`, and the card shows its error.
  if (type === 'number') {
    return (
      <input
        class="field"
        name={name}
        type="number"
        step="any"
        required={required}
        aria-label={label}
      />
    );
  }
  if (choices.length === 0) {
    return <input class="field" name={name} required={required} aria-label={label} />;
  }
  const kind =
    multi === true
      ? ({ type: 'checkbox' } as const)
      : ({ type: 'radio', required: required && other !== true } as const);
  return (
    <>
      {choices.map((choice) => (
        <label key={choice.id} class="line">
          <input {...kind} name={name} value={choice.id} />
          {visible(choice.label)}
        </label>
      ))}
      {other === true && (
        <input
          class="field"
          name={`other-${id}`}
          placeholder="Something else"
          aria-label={`${label}: something else`}
        />
      )}
    </>
  );
}

/** Returns the answer to a field. Undefined if it was left empty. */
function readField({ id, type, multi, choices }: Item, form: FormData): unknown {
  // An answer that equals the id of a choice means that choice (AEP-0006). So if free text equals
  // such an id, a space is appended.
  const ids = readItems(choices).map((choice) => choice.id);
  const typed = form.getAll(`other-${id}`) as string[];
  const texts = typed.map((text) => (ids.includes(text) ? `${text} ` : text));
  const values = [...form.getAll(inputName(id)), ...texts].filter((value) => value !== '');

  if (type === 'boolean') return values.length > 0;
  if (values.length === 0) return undefined;
  if (multi === true) return values;
  // If there is both a choice and free text, the text is last in `values`, and wins.
  return type === 'number' ? Number(values[0]) : values.at(-1);
}

/** Returns the entries of a list that have an id. The id replaces a missing label. */
export function readItems(list: unknown): Item[] {
  return (Array.isArray(list) ? list : []).flatMap((item: Payload | null) => {
    const id = ownString(item, 'id');
    return id === undefined ? [] : [{ ...item, id, label: ownString(item, 'label') ?? id }];
  });
}

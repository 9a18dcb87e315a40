// The buttons and fields with which a person answers a question. An agent can send any payload, so
// nothing in it is trusted.
import { ALWAYS_ALLOW, type Block, findRule } from '@aepkit/preview';
import { shownIn } from '@aepkit/taxonomy';
import { ownString } from '@aepkit/utils';
import { useState } from 'preact/hooks';

import type { Payload } from './api.js';
import { AlwaysAllow } from './card/always-allow.js';
import { takeFocus, withValues } from './controls.js';
import { visible } from './format.js';
import { connection, type Question } from './live.js';
import { MarkedText } from './marked-text.js';
import { Text } from './text.js';

/** Form for a question that has neither options nor fields. */
const FREE_TEXT = [{ id: 'text', label: 'Your answer', required: true }];

/** An option of a question, a field of its form, or a choice in a field. */
type Item = Payload & { readonly id: string; readonly label: string };

/** The words of the buttons. Labels come from the agent, unless they are given here. */
interface Wording {
  readonly labels: Readonly<Partial<Record<string, string>>>;
  /** Opens the field for a reason. */
  readonly explain: string;
  readonly send: string;
  readonly placeholder: string;
}

const CALL_WORDING: Wording = {
  // At the capture level `metadata`, the label is the id.
  labels: { deny: 'Deny' },
  explain: 'Deny, and say why',
  send: 'Deny',
  placeholder: 'Tell the agent why, or what to do instead',
};
const PLAN_WORDING: Wording = {
  labels: { allow: 'Approve' },
  explain: 'Ask for changes',
  send: 'Send',
  placeholder: 'Tell the agent what to change',
};

interface DecisionProps {
  /** Blocks of the preview, if the question has one. */
  readonly blocks: readonly Block[] | undefined;
  /** False if the card cannot show all of the question. A person can then only deny. */
  readonly mayAllow: boolean;
  readonly onDecide: (decision: Payload) => void;
  /**
   * Shows the hidden part of the question. Undefined if nothing is hidden. While a part is hidden,
   * a person can only deny.
   */
  readonly onShowRest: (() => void) | undefined;
}

/** The options and the form of a question, or else a field for free text. */
export function DecisionForm({ question, ...props }: DecisionProps & { question: Question }) {
  const { blocks, mayAllow, onDecide, onShowRest } = props;
  const isFromHook = shownIn(question.question) !== undefined;
  const options = readItems(question.question?.options).filter(
    ({ id }) => !isFromHook || id !== ALWAYS_ALLOW,
  );
  // Only the collector that has the preview accepts a rule.
  const isShown = isFromHook && blocks !== undefined && mayAllow && onShowRest === undefined;
  const rule = isShown ? findRule(question.question) : undefined;
  const fields = readItems(question.question?.fields);
  const takesFreeText = question.kind !== 'permission' && fields.length + options.length === 0;
  return (
    <fieldset class="stack" disabled={!connection.value.live}>
      {fields.length > 0 && (
        <Form fields={fields} blocks={blocks} onSubmit={(values) => onDecide({ values })} />
      )}
      {options.length > 0 && <Options options={options} {...props} />}
      {rule && <AlwaysAllow rule={rule} onChoose={() => onDecide({ option: ALWAYS_ALLOW })} />}
      {takesFreeText && <Form fields={FREE_TEXT} onSubmit={onDecide} />}
    </fieldset>
  );
}

function Options({
  options,
  blocks,
  mayAllow,
  onDecide,
  onShowRest,
}: DecisionProps & { options: readonly Item[] }) {
  const [isExplaining, setExplaining] = useState(false);
  const offersRest = mayAllow && onShowRest !== undefined;
  const isPlan = blocks?.[0]?.type === 'plan';
  const wording = isPlan ? PLAN_WORDING : CALL_WORDING;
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
          placeholder={wording.placeholder}
        />
        <button class="btn primary">{wording.send}</button>
        <button type="button" class="btn" onClick={() => setExplaining(false)}>
          Back
        </button>
      </form>
    );
  }
  return (
    <div class="wrap">
      {offersRest && (
        <button class="btn primary" onClick={onShowRest}>
          Show the rest
        </button>
      )}
      {options
        .filter(({ id }) => (id === 'deny' ? !isPlan : mayAllow && onShowRest === undefined))
        .map(({ id, label }) => (
          <button
            key={id}
            class={`btn${id === 'allow' ? ' primary' : ''}`}
            onClick={() => onDecide({ option: id })}
          >
            {wording.labels[id] ?? visible(label)}
          </button>
        ))}
      {options.some(({ id }) => id === 'deny') && (isPlan || !offersRest) && (
        <button class="btn" onClick={() => setExplaining(true)}>
          {wording.explain}
        </button>
      )}
    </div>
  );
}

function Form({
  fields,
  blocks = [],
  onSubmit,
}: {
  blocks?: readonly Block[] | undefined;
  fields: readonly Item[];
  onSubmit: (values: Payload) => void;
}) {
  const [missing, setMissing] = useState<readonly string[]>([]);
  // The browser cannot require one of several checkboxes, or either a choice or free text.
  const submit = (form: FormData): void => {
    const empty = fields.filter(
      (field) => field.required === true && readField(field, form) === undefined,
    );
    setMissing(empty.map(({ id }) => id));
    if (empty.length > 0) return;
    onSubmit(Object.fromEntries(fields.map((field) => [field.id, readField(field, form)])));
  };
  return (
    <form class="stack" onSubmit={withValues(submit)} onInput={() => setMissing([])}>
      {fields.map((field) => (
        <fieldset key={field.id} class="list" aria-label={field.label}>
          <p class="choice">
            <Text text={field.label} />
            <Description blocks={blocks} name={field.id} />
          </p>
          <Inputs field={field} blocks={blocks} />
          {missing.includes(field.id) && (
            <p class="note fail" role="alert">
              {field.other === true ? 'Choose an answer, or write your own.' : 'Choose an answer.'}
            </p>
          )}
        </fieldset>
      ))}
      <div class="wrap">
        <button class="btn primary">Answer</button>
      </div>
    </form>
  );
}

/** Explains a field or a choice, if the agent has described it. */
function Description({ blocks, name }: { blocks: readonly Block[]; name: string }) {
  const block = blocks.find((each) => each.name === name);
  if (block === undefined) return null;
  return (
    <small>
      <MarkedText text={block.text} />
    </small>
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
function Inputs({ field, blocks }: { field: Item; blocks: readonly Block[] }) {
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
        <label key={choice.id} class="line choice">
          <input {...kind} name={name} value={choice.id} />
          <span>
            {visible(choice.label)}
            <Description blocks={blocks} name={`${id}/${choice.id}`} />
          </span>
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

// The card of one question, with its buttons or its form. An agent can send any payload, so nothing
// in it is trusted.
import { ownString } from '@aepkit/utils';
import { useState } from 'preact/hooks';

import { type Payload, type Question, type Session } from './api.js';
import { hasKey } from './browser-key.js';
import { CopyButton, takeFocus, withValues } from './controls.js';
import { formatDuration, visible } from './format.js';
import {
  agents,
  connection,
  describeSession,
  isNameShared,
  now,
  sessions,
  settled,
} from './live.js';
import { useAction } from './load.js';
import { SessionName } from './strip.js';
import { beginning, More, Text } from './text.js';

/** A card shows this much of a command, until a person asks for the rest. */
const FIRST_LINES = 12;
const FIRST_CHARS = 600;
/**
 * The agent words its reason freely. A long one must not push the command out of sight of the
 * buttons.
 */
const MAX_REASON_CHARS = 400;
/** Form for a question that has neither options nor fields. */
const FREE_TEXT = [{ id: 'text', label: 'Your answer', required: true }];

/** An option of a question, a field of its form, or a choice in a field. */
type Item = Payload & { readonly id: string; readonly label: string };

interface RequestCardProps {
  readonly question: Question;
  /** Sends an answer. Rejects if the collector cannot be reached or does not accept the answer. */
  readonly onAnswer: (answer: Payload) => Promise<void>;
}

/** One question of an agent, answered in place. */
export function RequestCard({ question, onAnswer }: RequestCardProps) {
  const { run, isBusy, alert } = useAction();
  const [isOpen, setOpen] = useState(false);
  const options = itemsOf(question.question?.options);
  const fields = itemsOf(question.question?.fields);
  // Nobody can allow what they cannot read.
  const isReadable =
    question.text !== null || fields.length > 0 || typeof question.question?.prompt === 'string';
  // `control` means that the agent accepts an answer from aepkit, not only from its terminal.
  const mayAnswer = question.respondVia === 'control' && hasKey() && isReadable;
  const isPermission = question.kind === 'permission';
  const { command, reason, failedBefore } = question;
  const what = command ?? textOf(question);
  const shown = isOpen ? what : beginning(what, FIRST_LINES, FIRST_CHARS);
  const rest = what.slice(shown.length);
  // The form shows its labels, and the same words need not appear twice.
  const formHasQuestion = mayAnswer && what === fields[0]?.label;
  const session = sessions.value.get(question.session);
  // If sessions share a name, `SessionName` adds the id. The shorter verb then keeps the tool in
  // sight.
  const verb = isNameShared(question.name) ? 'wants' : 'wants to use';
  const sendAnswer = (answer: Payload): void => run(() => onAnswer(answer));
  return (
    <article class={`card box wrap${isOpen ? ' whole' : ''}`} tabIndex={-1} aria-busy={isBusy}>
      <header class="line">
        <h3>
          <a class="link line" href={`/s/${question.session}`} tabIndex={-1}>
            <SessionName name={question.name} id={question.session} />
          </a>
        </h3>
        <span class="quiet cut">
          {isPermission ? `${verb} ${visible(question.tool ?? 'a tool')}` : 'asks'}
        </span>
        <b class="ask num push">{formatDuration(now.value - question.askedAt)}</b>
      </header>
      {session && isNameShared(session.name) && <WhichSession session={session} />}
      {!formHasQuestion && (
        <p class={isPermission && isReadable ? 'well mono' : undefined}>
          <Text text={shown} />
        </p>
      )}
      <More rest={rest} onClick={() => setOpen(true)} />
      {reason !== null && (
        <p>
          <Text
            text={
              reason.length > MAX_REASON_CHARS ? `${reason.slice(0, MAX_REASON_CHARS)} …` : reason
            }
          />
        </p>
      )}
      {failedBefore !== null && <FailedBefore {...failedBefore} />}
      {mayAnswer && (
        <fieldset class="stack" disabled={!connection.value.live}>
          {fields.length > 0 && (
            <Form fields={fields} onAnswer={(values) => sendAnswer({ values })} />
          )}
          {options.length > 0 && (
            <Options
              options={options}
              onAnswer={sendAnswer}
              onShowRest={rest === '' ? undefined : () => setOpen(true)}
            />
          )}
          {!isPermission && fields.length + options.length === 0 && (
            <Form fields={FREE_TEXT} onAnswer={sendAnswer} />
          )}
        </fieldset>
      )}
      {alert}
      <p class="note">
        <HowToAnswer question={question} isReadable={isReadable} />
      </p>
    </article>
  );
}

/**
 * Says which session asks, where the name is not enough: what it works on, its agent and its start.
 */
function WhichSession({ session }: { session: Session }) {
  return (
    <div class="context">
      {session.turn?.prompt && (
        <p class="cut">
          <span class="quiet">Prompt:</span> {visible(session.turn.prompt)}
        </p>
      )}
      <p class="note cut">{describeSession(session)}</p>
    </div>
  );
}

/**
 * Names the call that failed before this question. Its text gets one line, so that it cannot push
 * the command out of sight.
 */
function FailedBefore({ tool, text, times }: NonNullable<Question['failedBefore']>) {
  return (
    <p class="note context line">
      Before this, <code class="cut">{visible(text ?? tool)}</code> failed
      {times > 1 && ` ${times} times`}.
    </p>
  );
}

function HowToAnswer({
  question: { respondVia, expiresAt, agent },
  isReadable,
}: {
  question: Question;
  isReadable: boolean;
}) {
  if (!hasKey()) return 'This browser may look, not answer.';
  const command = `npx --no aep hooks install ${agent} --hold 60`;
  // `control` means that aepkit can answer. If that was true for a recent question of this agent,
  // the person has run `command` already.
  const knowsCommand = settled.value.some(
    (question) => question.agent === agent && question.respondVia === 'control',
  );
  if (respondVia !== 'control' && agents.value.get(agent)?.needsHold === true && !knowsCommand) {
    return (
      <>
        Answer it in its terminal. To answer such questions here, run <code>{command}</code>{' '}
        <CopyButton text={command} />
      </>
    );
  }
  if (respondVia !== 'control' || !isReadable) return 'Answer it in its terminal.';
  if (!connection.value.live) return 'Not connected. Answer it in its terminal.';
  return expiresAt === null
    ? 'Also asked in its terminal.'
    : `Its terminal asks in ${formatDuration(expiresAt - now.value)}.`;
}

interface OptionsProps {
  readonly options: readonly Item[];
  readonly onAnswer: (answer: Payload) => void;
  /**
   * Shows the hidden part of the question. Undefined if nothing is hidden. While a part is hidden,
   * a person can only deny.
   */
  readonly onShowRest: (() => void) | undefined;
}

function Options({ options, onAnswer, onShowRest }: OptionsProps) {
  const [isExplaining, setExplaining] = useState(false);
  if (isExplaining) {
    const deny = (values: FormData): void =>
      onAnswer({
        option: 'deny',
        text: values.get('reason') === '' ? undefined : values.get('reason'),
      });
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
            onClick={() => onAnswer({ option: id })}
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
  onAnswer,
}: {
  fields: readonly Item[];
  onAnswer: (values: Payload) => void;
}) {
  const submit = (form: FormData): void =>
    onAnswer(Object.fromEntries(fields.map((field) => [field.id, valueOf(field, form)])));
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
  const choices = itemsOf(field.choices);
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
function valueOf({ id, type, multi, choices }: Item, form: FormData): unknown {
  // An answer that equals the id of a choice means that choice (AEP-0006). So if free text equals
  // such an id, a space is appended.
  const texts = form.getAll(`other-${id}`).map(
    (text) =>
      itemsOf(choices)
        .find((choice) => choice.id === text)
        ?.id.concat(' ') ?? text,
  );
  const values = [...form.getAll(inputName(id)), ...texts].filter((value) => value !== '');
  if (type === 'boolean') return values.length > 0;
  if (values.length === 0) return undefined;
  if (multi === true) return values;
  // If there is both a choice and free text, the text is last in `values`, and wins.
  return type === 'number' ? Number(values[0]) : values.at(-1);
}

/** Text of a question: the whole one if it was stored. */
function textOf({ question, text }: Question): string {
  return ownString(question, 'prompt') ?? text ?? (hasKey() ? 'The question was not stored.' : '');
}

/** Returns the entries of a list that have an id. The id replaces a missing label. */
function itemsOf(list: unknown): Item[] {
  return (Array.isArray(list) ? list : []).flatMap((item: Payload | null) => {
    const id = ownString(item, 'id');
    return id === undefined ? [] : [{ ...item, id, label: ownString(item, 'label') ?? id }];
  });
}

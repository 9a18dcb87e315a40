import { formatCount, formatDuration, readPermission } from '@aepkit/activity';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';

import { type Payload, type Question, stringAt } from './api.js';
import { hasKey } from './browser-key.js';
import { CopyButton, takeFocus, withValues } from './controls.js';
import { visible } from './format.js';
import { agents, connection, now, sessions, settled } from './live.js';
import { useAction } from './load.js';
import { beginning, More, Text } from './text.js';

/** A card shows this much of a command, until a person asks for the rest. */
const FIRST_LINES = 12;
const FIRST_CHARS = 600;
/** The agent words its reason freely. A long one must not push the command out of sight of the buttons. */
const MAX_REASON_CHARS = 400;
/** Form for a question that has neither options nor fields. */
const FREE_TEXT = fieldsOf([{ id: 'text', label: 'Your answer', required: true }]);

interface Option {
  readonly id: string;
  readonly label: string;
}

interface Field extends Option {
  readonly type: string;
  readonly required: boolean;
  readonly multi: boolean;
  /** Whether text can replace a choice. */
  readonly other: boolean;
  readonly choices: readonly Option[];
}

interface RequestCardProps {
  readonly question: Question;
  /** Sends an answer. Rejects if it does not count. */
  readonly onAnswer: (given: Payload) => Promise<void>;
}

/** One question of an agent, answered in place. */
export function RequestCard({ question, onAnswer }: RequestCardProps): VNode {
  const { run, isBusy, alert } = useAction();
  const [isOpen, setOpen] = useState(false);
  const options = optionsOf(question.question?.options);
  const fields = fieldsOf(question.question?.fields);
  // Nobody can allow what they cannot read.
  const isReadable = question.text !== null || fields.length > 0 || typeof question.question?.prompt === 'string';
  const mayAnswer = question.respondVia === 'control' && hasKey() && isReadable;
  const isPermission = question.kind === 'permission';
  const { what, why } = readPermission(textOf(question));
  const shown = isOpen ? what : beginning(what, FIRST_LINES, FIRST_CHARS);
  const rest = what.slice(shown.length);
  const failedCalls = sessions.value.get(question.session)?.turn?.failedCalls ?? 0;
  const sendAnswer = (given: Payload): void => run(() => onAnswer(given));
  return (
    <article class={`card box wrap${isOpen ? ' whole' : ''}`} tabIndex={-1} aria-busy={isBusy}>
      <header class="line">
        <h3 class="cut"><a class="link" href={`/s/${question.session}`} tabIndex={-1}>{visible(question.name)}</a></h3>
        <span class="quiet cut">{isPermission ? `wants to use ${visible(question.tool ?? 'a tool')}` : 'asks'}</span>
        <b class="ask num push">{formatDuration(now.value - question.askedAt)}</b>
      </header>
      {!(mayAnswer && what === fields[0]?.label) && <p class={isPermission && isReadable ? 'well mono' : undefined}><Text text={shown} /></p>}
      <More rest={rest} onClick={() => setOpen(true)} />
      {why !== null && <p><Text text={why.length > MAX_REASON_CHARS ? `${why.slice(0, MAX_REASON_CHARS)} …` : why} /></p>}
      {failedCalls > 0 && <p class="note before">Before this, {formatCount(failedCalls, 'call')} of the turn failed.</p>}
      {mayAnswer && (
        <fieldset class="stack" disabled={!connection.value.live}>
          {fields.length > 0 && <Form fields={fields} onAnswer={(values) => sendAnswer({ values })} />}
          {options.length > 0 && <Options options={options} onAnswer={sendAnswer} onShowRest={rest === '' ? undefined : () => setOpen(true)} />}
          {!isPermission && fields.length + options.length === 0 && <Form fields={FREE_TEXT} onAnswer={sendAnswer} />}
        </fieldset>
      )}
      {alert}
      <p class="note">{howToAnswer(question, isReadable)}</p>
    </article>
  );
}

function howToAnswer({ respondVia, expiresAt, agent }: Question, isReadable: boolean): VNode | string {
  if (!hasKey()) return 'This browser may look, not answer.';
  const command = `npx --no aep hooks install ${agent} --hold 60`;
  // After a wait that has run out, the person knows this command already.
  const hasWaited = settled.value.some((question) => question.agent === agent && question.respondVia === 'control');
  if (respondVia !== 'control' && agents.value.get(agent)?.needsHold === true && !hasWaited) return <>Answer it in its terminal. To answer such questions here, run <code>{command}</code> <CopyButton text={command} /></>;
  if (respondVia !== 'control' || !isReadable) return 'Answer it in its terminal.';
  if (!connection.value.live) return 'Not connected. Answer it in its terminal.';
  return expiresAt === null ? 'Also asked in its terminal.' : `Its terminal asks in ${formatDuration(expiresAt - now.value)}.`;
}

interface OptionsProps {
  readonly options: readonly Option[];
  readonly onAnswer: (given: Payload) => void;
  /** Shows the hidden part of the question. Undefined if nothing is hidden. While a part is hidden, a person can only deny. */
  readonly onShowRest: (() => void) | undefined;
}

function Options({ options, onAnswer, onShowRest }: OptionsProps): VNode {
  const [isExplaining, setExplaining] = useState(false);
  if (isExplaining) {
    return (
      <form class="wrap" onSubmit={withValues((values) => onAnswer({ option: 'deny', text: values.getAll('reason').find((reason) => reason !== '') }))}>
        <input ref={takeFocus} class="field" name="reason" autoComplete="off" aria-label="Reason for the agent" placeholder="Tell the agent why, or what to do instead" />
        <button class="btn main">Deny</button>
        <button type="button" class="btn" onClick={() => setExplaining(false)}>Back</button>
      </form>
    );
  }
  return (
    <div class="wrap">
      {onShowRest !== undefined && <button class="btn main" onClick={onShowRest}>Show the rest</button>}
      {options.filter(({ id }) => onShowRest === undefined || id === 'deny').map(({ id, label }) => (
        <button key={id} class={`btn${id === 'allow' ? ' main' : ''}`} onClick={() => onAnswer({ option: id })}>{visible(label)}</button>
      ))}
      {options.some(({ id }) => id === 'deny') && <button class="btn" onClick={() => setExplaining(true)}>Deny, and say why</button>}
    </div>
  );
}

function Form({ fields, onAnswer }: { readonly fields: readonly Field[]; readonly onAnswer: (values: Payload) => void }): VNode {
  const submit = (form: FormData): void => onAnswer(Object.fromEntries(fields.flatMap((field) => {
    const given = form.getAll(inputName(field.id)).filter((value) => value !== '');
    return given.length === 0 && field.type !== 'boolean' ? [] : [[field.id, valueOf(field, given as string[])]];
  })));
  return (
    <form class="stack" onSubmit={withValues(submit)}>
      {fields.map((field) => <fieldset key={field.id} class="list" aria-label={field.label}><p><Text text={field.label} /></p>{inputsOf(field)}</fieldset>)}
      <div class="wrap"><button class="btn main">Answer</button></div>
    </form>
  );
}

/** Adds a prefix to the agent's id. Otherwise an input with a name such as `parentNode` would replace that property of its form. */
function inputName(id: string): string {
  return `field-${id}`;
}

function inputsOf({ id, label, type, required, multi, other, choices }: Field): VNode {
  const name = inputName(id);
  if (type === 'boolean') return <label class="line"><input type="checkbox" name={name} value="true" />Yes</label>;
  if (type === 'number') return <input class="field" name={name} type="number" step="any" required={required} aria-label={label} />;
  if (choices.length === 0) return <input class="field" name={name} required={required} aria-label={label} />;
  return (
    <>
      {choices.map((choice) => (
        <label key={choice.id} class="line"><input type={multi ? 'checkbox' : 'radio'} name={name} value={choice.id} required={required && !multi && !other} />{visible(choice.label)}</label>
      ))}
      {other && <input class="field" name={name} placeholder="Something else" aria-label={`${label}: something else`} />}
    </>
  );
}

function valueOf({ type, multi }: Field, given: readonly string[]): unknown {
  if (multi) return given;
  // Text comes after the choice that it replaces.
  const last = given.at(-1) ?? '';
  return type === 'number' ? Number(last) : type === 'boolean' ? last === 'true' : last;
}

/** Text of a question: the whole one if it was stored. */
function textOf({ question, text }: Question): string {
  return stringAt(question, 'prompt') ?? text ?? (hasKey() ? 'The question was not stored.' : '');
}

function optionsOf(value: unknown): Option[] {
  return (Array.isArray(value) ? value : []).flatMap((item: unknown) => {
    const { id, label } = (item ?? {}) as Payload;
    return typeof id === 'string' ? [{ id, label: typeof label === 'string' ? label : id }] : [];
  });
}

function fieldsOf(value: unknown): Field[] {
  return (Array.isArray(value) ? value : []).flatMap((item: unknown) => {
    const { type, required, multi, other, choices } = (item ?? {}) as Payload;
    return optionsOf([item]).map((field) => ({ ...field, type: String(type), required: required === true, multi: multi === true, other: other === true, choices: optionsOf(choices) }));
  });
}

import { formatCount, formatDuration, readPermission } from '@aepkit/activity';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { VNode } from 'preact';

import { errorText, hasKey, type Payload, type Question } from './api.js';
import { CopyButton } from './copy.js';
import { visible } from './format.js';
import { connection, holdAgents, now, sessions, settled } from './live.js';

/** A card shows this much of a command, until a person asks for the rest. */
const FIRST_LINES = 12;
const FIRST_CHARS = 600;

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
  const [state, setState] = useState<{ readonly busy?: boolean; readonly error?: string }>({});
  const [isOpen, setOpen] = useState(false);
  const give = (given: Payload): void => {
    if (state.busy === true) return;
    setState({ busy: true });
    onAnswer(given).catch((error: unknown) => setState({ error: errorText(error) }));
  };
  const options = optionsOf(question.question?.options);
  const fields = fieldsOf(question.question?.fields);
  // Nobody can allow what they cannot read.
  const isReadable = question.text !== null || fields.length > 0 || typeof question.question?.prompt === 'string';
  const mayAnswer = question.respondVia === 'control' && hasKey() && isReadable;
  const isPermission = question.kind === 'permission';
  const { what, why } = readPermission(textOf(question));
  const shown = isOpen ? what : what.slice(0, FIRST_CHARS).split('\n', FIRST_LINES).join('\n');
  const rest = what.slice(shown.length);
  const failedCalls = sessions.value.get(question.session)?.turn?.failedCalls ?? 0;
  return (
    <article class={`card${isOpen ? ' whole' : ''}`} aria-busy={state.busy === true}>
      <header>
        <h3 class="cut"><a href={`/s/${question.session}`} tabIndex={-1}>{visible(question.name)}</a></h3>
        <span class="quiet cut">{isPermission ? `wants to use ${visible(question.tool ?? 'a tool')}` : 'asks'}</span>
        <time>{formatDuration(now.value - question.askedAt)}</time>
      </header>
      {isPermission && isReadable ? <pre class="well">{visible(shown)}</pre> : !(mayAnswer && what === fields[0]?.label) && <p class="question">{visible(shown)}</p>}
      {rest !== '' && <button type="button" class="more" onClick={() => setOpen(true)}>{sizeOf(rest)}</button>}
      {why !== null && <p class="question">{visible(why)}</p>}
      {failedCalls > 0 && <p class="ends before">Before this, {formatCount(failedCalls, 'call')} of the turn failed.</p>}
      {mayAnswer && (
        <fieldset disabled={!connection.value.live}>
          {fields.length > 0 && <Form fields={fields} onAnswer={(values) => give({ values })} />}
          {options.length > 0 && <Options options={options} onAnswer={give} onShowRest={rest === '' ? undefined : () => setOpen(true)} />}
        </fieldset>
      )}
      {state.error !== undefined && <p class="ends fail" role="alert">{state.error}</p>}
      <p class="ends">{howToAnswer(question, isReadable)}</p>
    </article>
  );
}

/** Returns how much of a question is not shown: `36 more lines`. */
function sizeOf(rest: string): string {
  const lines = rest.split('\n').length - 1;
  return lines > 1 ? formatCount(lines, 'more line') : formatCount(rest.length, 'more character');
}

function howToAnswer({ respondVia, expiresAt, agent }: Question, isReadable: boolean): VNode | string {
  if (!hasKey()) return 'This browser may look, not answer.';
  const command = `npx --no aep hooks install ${agent} --hold 60`;
  // After a wait that has run out, the person knows this command already.
  const hasWaited = settled.value.some((question) => question.agent === agent && question.respondVia === 'control');
  if (respondVia !== 'control' && holdAgents.value.has(agent) && !hasWaited) return <>Answer it in its terminal. To answer such questions here, run <code>{command}</code> <CopyButton text={command} /></>;
  if (respondVia !== 'control' || !isReadable) return 'Answer it in its terminal.';
  if (!connection.value.live) return 'Not connected. Answer it in its terminal.';
  return expiresAt === null ? 'Also asked in its terminal.' : `Its terminal asks in ${formatDuration(expiresAt - now.value)}.`;
}

interface OptionsProps {
  readonly options: readonly Option[];
  readonly onAnswer: (given: Payload) => void;
  /** Given while a part of the question is not shown. Until then, a person can only deny. */
  readonly onShowRest: (() => void) | undefined;
}

function Options({ options, onAnswer, onShowRest }: OptionsProps): VNode {
  const [reason, setReason] = useState<string>();
  const input = useRef<HTMLInputElement>(null);
  useEffect(() => input.current?.focus(), [reason === undefined]);
  const deny = (event: SubmitEvent): void => {
    event.preventDefault();
    onAnswer({ option: 'deny', ...(reason === '' ? {} : { text: reason }) });
  };
  if (reason !== undefined) {
    return (
      <form class="reason" onSubmit={deny}>
        <input ref={input} aria-label="Reason for the agent" placeholder="Tell the agent why, or what to do instead" value={reason} onInput={(event) => setReason(event.currentTarget.value)} />
        <div class="acts"><button type="submit" class="btn main">Deny</button><button type="button" class="btn" onClick={() => setReason(undefined)}>Back</button></div>
      </form>
    );
  }
  return (
    <div class="acts">
      {onShowRest !== undefined && <button type="button" class="btn main" onClick={onShowRest}>Show the rest</button>}
      {options.filter(({ id }) => onShowRest === undefined || id === 'deny').map(({ id, label }) => (
        <button key={id} type="button" class={`btn${id === 'allow' ? ' main' : ''}`} onClick={() => onAnswer({ option: id })}>{visible(label)}</button>
      ))}
      {options.some(({ id }) => id === 'deny') && <button type="button" class="btn" onClick={() => setReason('')}>Deny, and say why</button>}
    </div>
  );
}

function Form({ fields, onAnswer }: { readonly fields: readonly Field[]; readonly onAnswer: (values: Payload) => void }): VNode {
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    const form = new FormData(event.currentTarget as HTMLFormElement);
    onAnswer(Object.fromEntries(fields.flatMap((field) => {
      const given = form.getAll(field.id).filter((value) => value !== '');
      return given.length === 0 && field.type !== 'boolean' ? [] : [[field.id, valueOf(field, given as string[])]];
    })));
  };
  return (
    <form onSubmit={submit}>
      {fields.map((field) => (
        <fieldset key={field.id}>
          <legend>{visible(field.label)}</legend>
          {field.choices.length > 0 ? (
            <div class="pick">
              {field.choices.map(({ id, label }) => (
                <label key={id}><input type={field.multi ? 'checkbox' : 'radio'} name={field.id} value={id} required={field.required && !field.multi && !field.other} />{visible(label)}</label>
              ))}
              {field.other && <input class="text" name={field.id} placeholder="Something else" aria-label={`${field.label}: something else`} />}
            </div>
          ) : field.type === 'boolean' ? (
            <label class="check"><input type="checkbox" name={field.id} value="true" /> Yes</label>
          ) : (
            <input class="text" name={field.id} inputMode={field.type === 'number' ? 'decimal' : 'text'} required={field.required} aria-label={field.label} />
          )}
        </fieldset>
      ))}
      <div class="acts"><button type="submit" class="btn main">Answer</button></div>
    </form>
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
  return typeof question?.prompt === 'string' ? question.prompt : (text ?? (hasKey() ? 'The question was not stored.' : ''));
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

import type { Call, Turn } from '@aepkit/activity';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';

import { eventPath, type Payload, stringAt } from '../api.js';
import { CopyButton } from '../controls.js';
import { callLength, money, percent, timeWithSeconds, visible, withQuery } from '../format.js';
import { Icon } from '../icons.js';
import { LoadError, useLoad } from '../load.js';
import { Output } from '../text.js';
import type { HrefOf } from './rows.js';

interface StoredEvent {
  readonly data?: Payload;
}

const OUTCOMES: Readonly<Record<Call['outcome'], string>> = { running: 'runs', completed: 'took', failed: 'failed after', denied: 'denied', unfinished: 'no end reported' };
const MAX_REPEATS = 12;

interface CallDetailsProps {
  readonly session: number;
  readonly number: number;
  readonly turn: Turn | undefined;
  /** Cost of the turn in US dollars, if it is known. */
  readonly cost: number | undefined;
  /** Changes when the session does. */
  readonly revision: unknown;
  readonly hrefOf: HrefOf;
  readonly onClose: () => void;
}

/** One call in full: its input and output as far as they were stored, and when the agent gave the same input. */
export function CallDetails({ session, number, turn, cost, revision, hrefOf, onClose }: CallDetailsProps): VNode {
  const calls = useLoad<{ rows: Call[] }>(`sessions/${session}/calls?after=${number - 1}&limit=1`, revision);
  const call = calls.data?.rows.find((each) => each.number === number);
  const input = call?.inputDigest ?? undefined;
  const repeats = useLoad<{ rows: Call[] }>(input && withQuery(`sessions/${session}/calls`, { input, limit: MAX_REPEATS }), call?.outcome);
  const start = useLoad<StoredEvent>(eventPath(session, call?.startEvent));
  const end = useLoad<StoredEvent>(eventPath(session, call?.endEvent));
  const [showsEvents, setShowsEvents] = useState(false);
  const same = repeats.data?.rows.filter(({ tool }) => tool === call?.tool) ?? [];
  const failed = [calls, start, end].find(({ error }) => error !== undefined);
  return (
    <aside class="details box stack" aria-label="Call">
      <header class="line">
        {call === undefined ? <p class="quiet">{calls.data !== undefined && 'This call does not exist.'}</p> : <Heading call={call} />}
        <time class="push">{call && timeWithSeconds(call.startedAt)}</time>
        <button class="square" aria-label="Close" onClick={onClose}><Icon shape="close" /></button>
      </header>
      {failed && <LoadError {...failed} />}
      {call !== undefined && (call.startEvent === null || start.data !== undefined) && (
        <>
          {call.helper !== null && <p class="quiet">Called by helper <code>{visible(call.helper)}</code></p>}
          {same.length > 1 && <Repeats call={call} same={same} hrefOf={hrefOf} />}
          <Texts call={call} start={start.data?.data ?? {}} end={end.data?.data ?? {}} />
          {turn !== undefined && turn.inputTokens + turn.outputTokens > 0 && <TurnTokens turn={turn} cost={cost} />}
          <footer class="wrap">
            <CopyButton text={new URL(hrefOf(call), location.href).href} label="Copy link" look="btn small" />
            <a class="btn small" href={withQuery('/find', { tool: call.tool, session })}>Find others</a>
            <button class="btn small" aria-expanded={showsEvents} onClick={() => setShowsEvents(!showsEvents)}>{showsEvents ? 'Hide events' : 'Show events'}</button>
          </footer>
          {showsEvents && <Part title="Events" text={[start, end].map(({ data }) => JSON.stringify(data, null, 2)).join('\n')} />}
        </>
      )}
    </aside>
  );
}

function Heading({ call: { outcome, tool, ms } }: { readonly call: Call }): VNode {
  return (
    <>
      {outcome === 'failed' && <Icon shape="failed" />}
      <h2 class="mono cut">{visible(tool)}</h2>
      <span class={outcome === 'failed' ? 'num fail' : 'num quiet'}>{OUTCOMES[outcome]} {ms === null ? '' : callLength(ms)}</span>
    </>
  );
}

/** The agent gave the same input before or after: it may be going in circles. */
function Repeats({ call, same, hrefOf }: { readonly call: Call; readonly same: readonly Call[]; readonly hrefOf: HrefOf }): VNode {
  const isSameError = call.outcome === 'failed' && same.every(({ outcome, error }) => outcome === 'failed' && error === call.error);
  const times = same.length === MAX_REPEATS ? `${MAX_REPEATS} times or more` : same.length === 2 ? 'twice' : `${same.length} times`;
  return (
    <div class="echo well">
      <b>Same input{isSameError ? ', same error' : ''}, {times}</b>
      <p class="wrap apart">{same.map((each) => (each.number === call.number ? <b key={each.number} aria-current="true">{timeWithSeconds(each.startedAt)}</b> : <a key={each.number} data-replace href={hrefOf(each)}>{timeWithSeconds(each.startedAt)}</a>))}</p>
    </div>
  );
}

/** Input and output, from the payloads of the Events that started and ended the call. */
function Texts({ call, start, end }: { readonly call: Call; readonly start: Payload; readonly end: Payload }): VNode {
  const input = start.args ?? start.args_redacted;
  const output = textOf(end.result ?? end.result_redacted);
  const [before, after, command] = ['old_string', 'new_string', 'command'].map((name) => stringAt(input, name));
  const isEdit = before !== undefined && after !== undefined;
  const inputText = isEdit ? call.text : textOf(input);
  // The Event has the whole error.
  const error = stringAt(end.error, 'message') ?? call.error;
  const [exitLine = '', exitCode] = /^Exit code (\d+)\n?/.exec(error ?? '') ?? [];
  return (
    <>
      {inputText !== null && <Part title={isEdit ? 'File' : command === undefined ? 'Input' : 'Command'} text={inputText} />}
      {isEdit && before !== '' && <Part title="Removed" text={before} />}
      {isEdit && after !== '' && <Part title="Added" text={after} />}
      {error !== null && <Part title={exitCode === undefined ? 'Error' : `Output, exit code ${exitCode}`} text={error.slice(exitLine.length)} />}
      {output === '' ? <p class="quiet">No output.</p> : output !== null && <Part title="Output" text={output} />}
      {inputText === null && output === null && <p class="quiet">Input and output were not stored. <a href="/setup">Choose what to keep from now on</a></p>}
    </>
  );
}

function Part({ title, text }: { readonly title: string; readonly text: string }): VNode {
  return (
    <section class="list">
      <h3 class="note line">{title}<CopyButton text={text} look="say push" /></h3>
      <div class={title === 'Removed' ? 'well fail' : 'well'}><Output text={text} /></div>
    </section>
  );
}

function TurnTokens({ turn, cost }: { readonly turn: Turn; readonly cost: number | undefined }): VNode {
  const { inputTokens, outputTokens, cacheReadTokens } = turn;
  const sums = { Tokens: (inputTokens + outputTokens).toLocaleString('en'), 'From cache': percent(cacheReadTokens, inputTokens), Cost: money(cost) };
  return (
    <section class="list">
      <h3 class="note line">{turn.endedAt === null ? 'This turn so far' : 'This turn'}{cost !== undefined && <span class="push">estimate at list prices</span>}</h3>
      <dl class="even">{Object.entries(sums).map(([name, sum]) => <div key={name} class="cells"><dt class="note">{name}</dt><dd><b>{sum}</b></dd></div>)}</dl>
    </section>
  );
}

/** Returns the text that people look for in an input or output: the command alone, what a program printed, else JSON. */
function textOf(value: unknown): string | null {
  if (value === undefined || value === null) return null;
  if (typeof value === 'string') return value;
  const { command, stdout, stderr, output, file_path: path, ...others } = value as Payload;
  if (typeof command === 'string') return command;
  if (typeof path === 'string' && Object.keys(others).length === 0) return path;
  const printed = [stdout, stderr, output].filter((text): text is string => typeof text === 'string' && text !== '');
  return printed.length > 0 || stdout === '' ? printed.join('\n') : JSON.stringify(value, null, 2);
}

// The right column in the view of a session: one call in full.
import { ownString } from '@aepkit/utils';
import { useState } from 'preact/hooks';

import {
  type Call,
  type Cost,
  eventPath,
  type Payload,
  type Session,
  type StoredEvent,
  type Turn,
} from '../api.js';
import { CopyButton } from '../controls.js';
import { Icon } from '../drawing.js';
import {
  formatCallDuration,
  formatCost,
  percent,
  timeWithSeconds,
  visible,
  withQuery,
} from '../format.js';
import { LoadError, useLoad } from '../load.js';
import { callAddress } from '../route.js';
import { Output } from '../text.js';

const OUTCOMES = {
  running: 'runs',
  completed: 'took',
  failed: 'failed after',
  denied: 'denied',
  unfinished: 'no end reported',
};
const MAX_REPEATS = 12;

interface CallDetailsProps {
  /** A new object loads the call again. */
  readonly session: Session;
  readonly number: number;
  readonly turn: Turn | undefined;
  /** Undefined if the turn has no known cost. */
  readonly cost: Cost | undefined;
  readonly onClose: () => void;
}

/**
 * One call in full: its input and output as far as they were stored, and links to the calls with
 * the same input.
 */
export function CallDetails({ session, number, turn, cost, onClose }: CallDetailsProps) {
  // `useLoad` loads nothing without a path. It loads again when its second argument changes.
  const calls = useLoad<{ rows: Call[] }>(
    `sessions/${session.key}/calls?after=${number - 1}&limit=1`,
    session,
  );
  const call = calls.data?.rows.find((each) => each.number === number);
  const input = call?.inputDigest ?? undefined;
  const repeats = useLoad<{ rows: Call[] }>(
    input && withQuery(`sessions/${session.key}/calls`, { input, limit: MAX_REPEATS }),
    call?.outcome,
  );
  const start = useLoad<StoredEvent>(eventPath(session.key, call?.startEvent));
  const end = useLoad<StoredEvent>(eventPath(session.key, call?.endEvent));
  const [showsEvents, setShowsEvents] = useState(false);
  // Different tools can have the same input.
  const same = repeats.data?.rows.filter(({ tool }) => tool === call?.tool) ?? [];
  const failed = [calls, start, end].find(({ error }) => error !== undefined);
  return (
    <aside class="details box stack" aria-label="Call">
      <header class="line">
        {call === undefined ? (
          <p class="quiet">{calls.data !== undefined && 'This call does not exist.'}</p>
        ) : (
          <Heading call={call} />
        )}
        <time class="push">{call && timeWithSeconds(call.startedAt)}</time>
        <button class="square" aria-label="Close" onClick={onClose}>
          <Icon shape="close" />
        </button>
      </header>
      {failed && <LoadError {...failed} />}
      {call !== undefined && (call.startEvent === null || start.data !== undefined) && (
        <>
          {call.subagent !== null && (
            <p class="quiet">
              Called by subagent <code>{visible(call.subagent)}</code>
            </p>
          )}
          {same.length > 1 && <Repeats call={call} same={same} />}
          <Texts call={call} start={start.data?.data ?? {}} end={end.data?.data ?? {}} />
          {turn !== undefined && turn.inputTokens + turn.outputTokens > 0 && (
            <TurnTokens turn={turn} cost={cost} />
          )}
          <footer class="wrap">
            <CopyButton
              text={new URL(callAddress(call), location.href).href}
              label="Copy link"
              look="btn small"
            />
            <a
              class="btn small"
              href={withQuery('/find', { tool: call.tool, session: session.key })}
            >
              Find others
            </a>
            <button
              class="btn small"
              aria-expanded={showsEvents}
              onClick={() => setShowsEvents(!showsEvents)}
            >
              {showsEvents ? 'Hide events' : 'Show events'}
            </button>
          </footer>
          {showsEvents && (
            <Part
              title="Events"
              text={[start, end].map(({ data }) => JSON.stringify(data, null, 2)).join('\n')}
            />
          )}
        </>
      )}
    </aside>
  );
}

function Heading({ call: { outcome, tool, ms } }: { call: Call }) {
  return (
    <>
      {outcome === 'failed' && <Icon shape="failed" />}
      <h2 class="mono cut">{visible(tool)}</h2>
      <span class={outcome === 'failed' ? 'num fail' : 'num quiet'}>
        {OUTCOMES[outcome]} {ms === null ? '' : formatCallDuration(ms)}
      </span>
    </>
  );
}

/** The agent gave the same input before or after: it may be going in circles. */
function Repeats({ call, same }: { call: Call; same: readonly Call[] }) {
  const isSameError =
    call.outcome === 'failed' &&
    same.every(({ outcome, error }) => outcome === 'failed' && error === call.error);
  const times =
    { 2: 'twice', [MAX_REPEATS]: `${MAX_REPEATS} times or more` }[same.length] ??
    `${same.length} times`;
  const links = same.map((each) => {
    const label = timeWithSeconds(each.startedAt);
    return each.number === call.number ? (
      <b aria-current="true">{label}</b>
    ) : (
      <a data-replace href={callAddress(each)}>
        {label}
      </a>
    );
  });
  return (
    <div class="repeats well">
      <b>
        Same input{isSameError ? ', same error' : ''}, {times}
      </b>
      <p class="wrap apart">{links}</p>
    </div>
  );
}

/** Input and output, from the payloads of the Events that started and ended the call. */
function Texts({ call, start, end }: { call: Call; start: Payload; end: Payload }) {
  const input = start.args ?? start.args_redacted;
  const output = textOf(end.result ?? end.result_redacted);
  // Tools that edit a file, such as Edit of Claude Code, have `old_string` and `new_string`.
  const [before, after, command] = ['old_string', 'new_string', 'command'].map((name) =>
    ownString(input, name),
  );
  const isEdit = before !== undefined && after !== undefined;
  const inputText = isEdit ? call.text : textOf(input);
  const inputTitle = command === undefined ? 'Input' : 'Command';
  // `call.error` is only the beginning of the message, so prefer the Event.
  const error = ownString(end.error, 'message') ?? call.error;
  const [exitLine = '', exitCode] = /^Exit code (\d+)\n?/.exec(error ?? '') ?? [];
  return (
    <>
      {inputText !== null && <Part title={isEdit ? 'File' : inputTitle} text={inputText} />}
      {isEdit && before !== '' && <Part title="Removed" text={before} />}
      {isEdit && after !== '' && <Part title="Added" text={after} />}
      {error !== null && (
        <Part
          title={exitCode === undefined ? 'Error' : `Output, exit code ${exitCode}`}
          text={error.slice(exitLine.length)}
        />
      )}
      {output === '' ? (
        <p class="quiet">No output.</p>
      ) : (
        output !== null && <Part title="Output" text={output} />
      )}
      {inputText === null && output === null && (
        <p class="quiet">
          Input and output were not stored. <a href="/setup">Choose what to keep from now on</a>
        </p>
      )}
    </>
  );
}

function Part({ title, text }: { title: string; text: string }) {
  return (
    <section class="list">
      <h3 class="note line">
        {title}
        <CopyButton text={text} look="text-btn push" />
      </h3>
      <div class={title === 'Removed' ? 'well fail' : 'well'}>
        <Output text={text} />
      </div>
    </section>
  );
}

function TurnTokens({ turn, cost }: { turn: Turn; cost: Cost | undefined }) {
  const { inputTokens, outputTokens, cacheReadTokens } = turn;
  const sums = {
    Tokens: (inputTokens + outputTokens).toLocaleString('en'),
    'From cache': percent(cacheReadTokens, inputTokens),
    Cost: formatCost(cost?.usd),
  };
  const origin =
    cost && (cost.estimatedUsd > 0 ? 'estimate at list prices' : 'cost as the agent reported it');
  return (
    <section class="list">
      <h3 class="note line">
        This turn{turn.endedAt === null && ' so far'}
        <span class="push">{origin}</span>
      </h3>
      <dl class="even">
        {Object.entries(sums).map(([name, sum]) => (
          <div key={name} class="cells">
            <dt class="note">{name}</dt>
            <dd>
              <b>{sum}</b>
            </dd>
          </div>
        ))}
      </dl>
    </section>
  );
}

/**
 * Returns the text that people look for in an input or output: the command alone, what a program
 * printed, else JSON.
 */
function textOf(value: unknown): string | null {
  if (value === undefined || value === null) return null;
  if (typeof value === 'string') return value;
  const { command, stdout, stderr, output, file_path: path, ...others } = value as Payload;
  if (typeof command === 'string') return command;
  if (typeof path === 'string' && Object.keys(others).length === 0) return path;
  const printed = [stdout, stderr, output].filter(
    (text): text is string => typeof text === 'string' && text !== '',
  );
  return printed.length > 0 || stdout === '' ? printed.join('\n') : JSON.stringify(value, null, 2);
}

// The right column in the view of a session: one call in full.
import type { Call, Cost, Edit, Session, StoredEvent, Turn } from '@aepkit/api';
import { ownString } from '@aepkit/utils';
import { useState } from 'preact/hooks';

import { type Payload } from '../api.js';
import { EDITS, PagedEdit } from '../changes/edit.js';
import { CopyButton } from '../controls.js';
import { DiffCounts } from '../diff.js';
import { Icon } from '../drawing.js';
import {
  formatCallDuration,
  formatCost,
  percent,
  timeWithSeconds,
  visible,
  withQuery,
} from '../format.js';
import { LoadError, useEvent, useLoad } from '../load.js';
import { callAddress, ROOT } from '../route.js';
import { Output } from '../text.js';

const OUTCOMES = {
  running: 'runs',
  completed: 'took',
  failed: 'failed after',
  denied: 'denied',
  unfinished: 'no end reported',
};
const MAX_REPEATS = 12;
const CALLS = 'GET /api/sessions/{sessionId}/calls';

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
  const { sessionId } = session;
  const calls = useLoad(CALLS, { sessionId, after: number - 1, limit: 1 }, { revision: session });
  const call = calls.data?.rows.find((each) => each.number === number);
  const same = useSameCalls(call);
  const start = useEvent(sessionId, call?.startEvent);
  const end = useEvent(sessionId, call?.endEvent);

  const edits = useLoad(EDITS, { sessionId, call: number }, { revision: call?.outcome });

  const failed = [calls, start, end, edits].find(({ error }) => error !== undefined);
  const isLoaded = call !== undefined && (call.startEvent === null || start.data !== undefined);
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
      {isLoaded && edits.data && (
        <CallBody
          edits={edits.data.edits}
          call={call}
          same={same}
          start={start.data}
          end={end.data}
          turn={turn}
          cost={cost}
        />
      )}
    </aside>
  );
}

/** Returns the calls with the tool and the input of this one. */
function useSameCalls(call: Call | undefined): readonly Call[] {
  const input =
    typeof call?.inputDigest === 'string'
      ? { sessionId: call.sessionId, input: call.inputDigest, limit: MAX_REPEATS }
      : undefined;
  const { data } = useLoad(CALLS, input, { revision: call?.outcome });
  // Different tools can have the same input.
  return data?.rows.filter(({ tool }) => tool === call?.tool) ?? [];
}

interface CallBodyProps extends Pick<CallDetailsProps, 'turn' | 'cost'> {
  readonly call: Call;
  readonly same: readonly Call[];
  readonly edits: readonly Edit[];
  readonly start: StoredEvent | undefined;
  readonly end: StoredEvent | undefined;
}

function CallBody({ call, same, edits, start, end, turn, cost }: CallBodyProps) {
  const [showsEvents, setShowsEvents] = useState(false);
  const link = new URL(callAddress(call), ROOT).href;
  const hasTokens = turn !== undefined && turn.inputTokens + turn.outputTokens > 0;
  return (
    <>
      {call.subagent !== null && (
        <p class="quiet">
          Called by subagent <code>{visible(call.subagent)}</code>
        </p>
      )}
      {same.length > 1 && <Repeats call={call} same={same} />}
      {edits.length > 0 ? (
        <Edits sessionId={call.sessionId} edits={edits} />
      ) : (
        <Texts call={call} start={start?.data ?? {}} end={end?.data ?? {}} />
      )}
      {hasTokens && <TurnTokens turn={turn} cost={cost} />}
      <footer class="wrap">
        <CopyButton text={link} label="Copy link" className="btn small" />
        <Related call={call} edit={edits[0]} />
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
          text={[start, end].map((event) => JSON.stringify(event, null, 2)).join('\n')}
        />
      )}
    </>
  );
}

function Related({ call: { sessionId, tool }, edit }: { call: Call; edit: Edit | undefined }) {
  return edit === undefined ? (
    <a class="btn small" href={withQuery('find', { tool, session: sessionId })}>
      Find others
    </a>
  ) : (
    <a class="btn small" href={withQuery(`s/${sessionId}`, { tab: 'changes', file: edit.path })}>
      All edits of this file
    </a>
  );
}

function Heading({ call: { outcome, tool, ms } }: { call: Call }) {
  return (
    <>
      {outcome === 'failed' && <Icon shape="failed" />}
      <h2 class="mono">{visible(tool)}</h2>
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
  const orMore = same.length === MAX_REPEATS ? ' or more' : '';
  const times = same.length === 2 ? 'twice' : `${same.length} times${orMore}`;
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
  const output = toText(end.result ?? end.result_redacted);
  const inputText = toText(input);
  // `call.error` is only the beginning of the message, so prefer the Event.
  const error = ownString(end.error, 'message') ?? call.error;

  return (
    <>
      <Input input={input} text={inputText} />
      {error !== null && <Failure message={error} />}
      {output === '' && <p class="quiet">No output.</p>}
      {output && <Part title="Output" text={output} />}
      {inputText === null && output === null && (
        <p class="quiet">
          Input and output were not stored. <a href="settings">Choose what to keep from now on</a>
        </p>
      )}
    </>
  );
}

function Input({ input, text }: { input: unknown; text: string | null }) {
  const title = ownString(input, 'command') === undefined ? 'Input' : 'Command';
  return text !== null && <Part title={title} text={text} />;
}

/** What a call changed. These diffs replace its input and output. */
function Edits({ sessionId, edits }: { sessionId: number; edits: readonly Edit[] }) {
  return edits.map((edit) => (
    <div key={edit.number} class="patch">
      <header class="line">
        <code class="grow">{visible(edit.name ?? '')}</code>
        <DiffCounts {...edit} />
      </header>
      <PagedEdit sessionId={sessionId} edit={edit} showsOld={false} />
    </div>
  ));
}

/** Claude Code reports a failed command as its exit code, followed by its output. */
function Failure({ message }: { message: string }) {
  const exit = /^Exit code (\d+)\n?/.exec(message);
  if (exit === null) return <Part title="Error" text={message} />;
  return <Part title={`Output, exit code ${exit[1]}`} text={message.slice(exit[0].length)} />;
}

function Part({
  title,
  text,
  className = 'well',
}: {
  title: string;
  text: string;
  className?: string;
}) {
  return (
    <section class="list">
      <h3 class="note line">
        {title}
        <CopyButton text={text} className="text-btn push" />
      </h3>
      <div class={className}>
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
    Cost: formatCost(cost),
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
function toText(value: unknown): string | null {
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

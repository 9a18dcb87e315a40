import type { Call, Turn } from '@aepkit/activity';
import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';

import { get, type Payload } from '../api.js';
import { CopyButton } from '../copy.js';
import { callLength, timeWithSeconds, visible } from '../format.js';
import { Icon } from '../icons.js';
import { money } from '../trends/numbers.js';
import { CallText, EditText } from './call-text.js';
import type { HrefOf } from './rows.js';

interface StoredEvent {
  readonly data?: Payload;
}

interface Loaded {
  readonly call: Call;
  readonly start: StoredEvent;
  readonly end: StoredEvent;
  /** Calls with the same input. */
  readonly same: readonly Call[];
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
  const [loaded, setLoaded] = useState<Loaded | 'failed'>();
  const settled = typeof loaded === 'object' && loaded.call.endedAt !== null;
  useEffect(() => {
    load(session, number).then(setLoaded, () => setLoaded((known) => known ?? 'failed'));
  }, [number, settled || revision]);
  if (typeof loaded !== 'object') return <aside class="details" aria-label="Call"><p class="nothing">{loaded === 'failed' ? 'This call cannot be loaded.' : ''}</p></aside>;
  const { call, start, end, same } = loaded;
  return (
    <aside class="details" aria-label="Call">
      <header>
        {call.outcome === 'failed' && <Icon shape="failed" />}
        <h2 class="mono cut">{visible(call.tool)}</h2>
        <span class={call.outcome === 'failed' ? 'fail' : 'quiet'}>{OUTCOMES[call.outcome]} {call.ms === null ? '' : callLength(call.ms)}</span>
        <time>{timeWithSeconds(call.startedAt)}</time>
        <button type="button" class="close" aria-label="Close" onClick={onClose}><Icon shape="close" /></button>
      </header>
      {call.helper !== null && <p class="quiet">Called by helper <span class="mono">{visible(call.helper)}</span></p>}
      {same.length > 1 && <Repeats call={call} same={same} hrefOf={hrefOf} />}
      <Texts call={call} start={start} end={end} />
      {turn !== undefined && turn.inputTokens + turn.outputTokens > 0 && <TurnTokens turn={turn} cost={cost} />}
      <footer>
        <CopyButton text={new URL(hrefOf(call), location.href).href} label="Copy link" look="btn small" />
        <a class="btn small" href={`/find?tool=${encodeURIComponent(call.tool)}&session=${session}`}>Find others</a>
        <ShowEvent events={[start, end]} />
      </footer>
    </aside>
  );
}

async function load(session: number, number: number): Promise<Loaded> {
  const { rows: [call] } = await get<{ rows: Call[] }>(`sessions/${session}/calls?after=${number - 1}&limit=1`);
  if (call?.number !== number) throw new Error('there is no such call');
  const event = (id: string | null): Promise<StoredEvent> => (id === null ? Promise.resolve({}) : get<StoredEvent>(`sessions/${session}/events/${encodeURIComponent(id)}`));
  const repeats = call.inputDigest === null ? { rows: [] } : get<{ rows: Call[] }>(`sessions/${session}/calls?input=${encodeURIComponent(call.inputDigest)}&limit=${MAX_REPEATS}`);
  const [start, end, { rows: same }] = await Promise.all([event(call.startEvent), event(call.endEvent), repeats]);
  return { call, start, end, same: same.filter(({ tool }) => tool === call.tool) };
}

/** The agent gave the same input before or after: it may be going in circles. */
function Repeats({ call, same, hrefOf }: { readonly call: Call; readonly same: readonly Call[]; readonly hrefOf: HrefOf }): VNode {
  const isSameError = call.outcome === 'failed' && same.every(({ outcome, error }) => outcome === 'failed' && error === call.error);
  const times = same.length === MAX_REPEATS ? `${MAX_REPEATS} times or more` : same.length === 2 ? 'twice' : `${same.length} times`;
  return (
    <div class="echo">
      <p>Same input{isSameError ? ', same error' : ''}, {times}</p>
      <p class="times">{same.map((each) => (each.number === call.number ? <b key={each.number} aria-current="true">{timeWithSeconds(each.startedAt)}</b> : <a key={each.number} data-replace href={hrefOf(each)}>{timeWithSeconds(each.startedAt)}</a>))}</p>
    </div>
  );
}

function Texts({ call, start, end }: Pick<Loaded, 'call' | 'start' | 'end'>): VNode {
  const input = start.data?.args ?? start.data?.args_redacted;
  const output = textOf(end.data?.result ?? end.data?.result_redacted);
  const { old_string: before, new_string: after, command } = (typeof input === 'object' && input !== null ? input : {}) as Payload;
  const isEdit = typeof before === 'string' && typeof after === 'string';
  const exit = /^Exit code (\d+)\n?/.exec(call.error ?? '');
  const inputText = isEdit ? call.text : textOf(input);
  // The Event has the whole error.
  const error = ((end.data?.error as Payload | undefined)?.message as string | undefined) ?? call.error;
  return (
    <>
      {inputText !== null && <CallText title={typeof command === 'string' ? 'Command' : isEdit ? 'File' : 'Input'} text={inputText} />}
      {isEdit && <EditText before={before} after={after} />}
      {error !== null && <CallText title={exit === null ? 'Error' : 'Output'} {...(exit === null ? {} : { note: `exit code ${exit[1]}` })} text={error.slice(exit?.[0].length ?? 0)} />}
      {output === '' ? <p class="quiet">No output.</p> : output !== null && <CallText title="Output" text={output} />}
      {inputText === null && output === null && <p class="quiet">Input and output were not stored. <a href="/setup">Choose what to keep from now on</a></p>}
    </>
  );
}

function TurnTokens({ turn, cost }: { readonly turn: Turn; readonly cost: number | undefined }): VNode {
  const { inputTokens: input, outputTokens, cacheReadTokens } = turn;
  return (
    <section>
      <h3>{turn.endedAt === null ? 'This turn so far' : 'This turn'}{cost !== undefined && <small>estimate at list prices</small>}</h3>
      <dl class="sums">
        <div><dt>Tokens</dt><dd>{(input + outputTokens).toLocaleString('en')}</dd></div>
        <div><dt>From cache</dt><dd>{input === 0 ? '–' : `${Math.round((100 * cacheReadTokens) / input)} %`}</dd></div>
        {cost !== undefined && <div><dt>Cost</dt><dd>{money(cost)}</dd></div>}
      </dl>
    </section>
  );
}

function ShowEvent({ events }: { readonly events: readonly StoredEvent[] }): VNode {
  const [open, setOpen] = useState(false);
  return (
    <>
      <button type="button" class="btn small" aria-expanded={open} onClick={() => setOpen(!open)}>{open ? 'Hide events' : 'Show events'}</button>
      {open && <pre class="well">{visible(events.filter((event) => event.data !== undefined).map((event) => JSON.stringify(event, null, 2)).join('\n').slice(0, 100_000))}</pre>}
    </>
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

import { formatCount, formatDuration } from '@aepkit/activity';
import type { VNode } from 'preact';

import { Tabs } from '../controls.js';
import { percent, visible } from '../format.js';
import { agentName, agents, minute, now } from '../live.js';
import { useLoad } from '../load.js';
import { address, setQuery } from '../route.js';
import type { Tools, Waits } from '../schemas/index.js';
import { Columns, Lines } from './charts.js';
import { Cost, Tokens, type Usage } from './cost.js';
import { Panel } from './panel.js';

const RANGES = [[1, 'Today'], [7, '7 days'], [30, '30 days']] as const;
const RELOAD_MS = 300_000;
const MAX_TOOLS = 6;
/** A tool with fewer calls says little about how often it fails. */
const MIN_CALLS = 5;

/** Costs, waits and times of agents over days. */
export function Trends(): VNode {
  const { searchParams } = address.value;
  const days = RANGES.find(([count]) => String(count) === searchParams.get('days'))?.[0] ?? 7;
  const query = new URLSearchParams({ since: String(midnight(days - 1)), zone: Intl.DateTimeFormat().resolvedOptions().timeZone });
  for (const name of ['agent', 'folder']) if (searchParams.has(name)) query.set(name, searchParams.get(name) ?? '');
  const given = query.toString();
  const revision = Math.round((minute.value - performance.timeOrigin) / RELOAD_MS);
  const usage = useLoad<Usage>(`usage?by=day&${given}`, revision);
  const waits = useLoad<Waits>(`waits?${given}`, revision);
  const tools = useLoad<Tools>(`tools?${given}&limit=200`, revision);
  const folders = useLoad<Usage>(`usage?by=folder&since=${midnight(30)}`).data?.rows.flatMap(({ key }) => key ?? []) ?? [];
  return (
    <main class="stack">
      <h1 class="sr">Trends</h1>
      <div class="wrap apart">
        <Tabs label="Time" choices={RANGES} value={days} onChoose={(count) => setQuery({ days: count }, { replace: true })} />
        <Select name="agent" values={[...agents.value.keys()]} labelOf={agentName} />
        <Select name="folder" values={folders} labelOf={visible} />
      </div>
      <div class="trends stack">
        <Cost usage={usage} query={given} revision={revision} days={days} />
        <Tokens usage={usage} />
        <Panel<Waits>
          title="How long did agents wait for you?" name="waits" loaded={waits}
          show={({ total, rows }) => ({
            answer: total.requests === 0 ? 'Nobody asked you' : formatDuration(total.waitedMs),
            note: total.medianMs === null ? undefined : `Half of your answers came within ${formatDuration(total.medianMs)}.`,
            chart: total.requests === 0 ? undefined : <Columns days={rows} format={shortDuration} partsOf={({ waitedMs }) => [['waited', waitedMs]]} />,
            table: { head: ['Day', 'Questions', 'Waited', 'Half answered within'], rows: rows.toReversed().map(({ key, requests, waitedMs, medianMs }) => [key, requests, formatDuration(waitedMs), medianMs === null ? '–' : formatDuration(medianMs)]) },
          })}
        />
        <Panel<Tools>
          title="Where does the time go?" name="time" loaded={tools}
          show={({ total, rows }) => ({
            answer: total.toolMs === 0 || rows[0] === undefined ? 'No calls in this time' : `${percent(rows[0].toolMs, total.toolMs)} is ${visible(rows[0].key)}`,
            note: total.toolMs === 0 ? undefined : `Of ${formatDuration(total.toolMs)} in tools.`,
            chart: <Lines tone="dark" lines={rows.filter(({ toolMs }) => toolMs > 0).slice(0, MAX_TOOLS).map(({ key, toolMs, medianMs }) => ({ key: visible(key), size: toolMs, value: shortDuration(toolMs), note: medianMs === null ? '' : `usually ${shortDuration(medianMs)}` }))} />,
            table: { head: ['Tool', 'Calls', 'Time', 'Median'], rows: rows.map(({ key, calls, toolMs, medianMs }) => [key, calls, shortDuration(toolMs), medianMs === null ? '–' : shortDuration(medianMs)]) },
          })}
        />
        <Panel<Tools>
          title="What fails?" name="fails" loaded={tools}
          show={({ total, rows }) => {
            const hasEnoughCalls = ({ calls }: Tools['rows'][number]): boolean => calls >= MIN_CALLS;
            const failing = rows.filter(({ failed }) => failed > 0).sort((a, b) => Number(hasEnoughCalls(b)) - Number(hasEnoughCalls(a)) || failureRate(b) - failureRate(a));
            const worst = failing.find(hasEnoughCalls);
            return {
              answer: total.failed === 0 ? 'No call failed' : worst === undefined ? formatCount(total.failed, 'call') : `${visible(worst.key)}, ${percent(worst.failed, worst.calls)} of its calls`,
              note: total.calls === 0 ? undefined : `All tools together: ${total.failed.toLocaleString('en')} of ${formatCount(total.calls, 'call')} failed.`,
              chart: <Lines tone="failed" lines={failing.slice(0, MAX_TOOLS).map((row) => ({ key: visible(row.key), size: failureRate(row), value: percent(row.failed, row.calls), note: `${row.failed.toLocaleString('en')} of ${row.calls.toLocaleString('en')}` }))} />,
              table: { head: ['Tool', 'Failed', 'Calls', 'Part'], rows: failing.map((row) => [row.key, row.failed, row.calls, percent(row.failed, row.calls)]) },
            };
          }}
        />
      </div>
    </main>
  );
}

function failureRate({ failed, calls }: Tools['rows'][number]): number {
  return failed / Math.max(1, calls);
}

/** Returns the start of a day in the time zone of the browser, in milliseconds since 1970. */
function midnight(daysAgo: number): number {
  const day = new Date(now.peek());
  return new Date(day.getFullYear(), day.getMonth(), day.getDate() - daysAgo).getTime();
}

/** Chooses the value of a parameter in the address. */
function Select({ name, values, labelOf }: { readonly name: string; readonly values: readonly string[]; readonly labelOf: (value: string) => string }): VNode {
  const chosen = address.value.searchParams.get(name) ?? '';
  return (
    <select aria-label={name} value={chosen} onChange={({ currentTarget }) => setQuery({ [name]: currentTarget.value }, { replace: true })}>
      {[...new Set(['', ...values, chosen])].map((value) => <option key={value} value={value}>{value === '' ? `All ${name}s` : labelOf(value)}</option>)}
    </select>
  );
}

/** Returns a length of time that fits a column: `22 m`, `6 h 52 m`. */
function shortDuration(ms: number): string {
  if (ms < 100) return `${Math.round(ms)} ms`;
  if (ms < 9950) return `${(ms / 1000).toFixed(1)} s`;
  return formatDuration(ms < 3_600_000 && ms >= 60_000 ? Math.round(ms / 60_000) * 60_000 : ms).replaceAll('min', 'm');
}

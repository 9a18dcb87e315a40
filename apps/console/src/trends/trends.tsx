import { formatCount, formatDuration } from '@aepkit/activity';
import type { VNode } from 'preact';

import { visible } from '../format.js';
import { agents, now } from '../live.js';
import { useLoad } from '../load.js';
import { address, go } from '../route.js';
import { Cost, Tokens, type Usage } from './cost.js';
import { Columns, Lines } from './charts.js';
import { dayName, shortDuration } from './numbers.js';
import { Panel } from './panel.js';

const RANGES = [[1, 'Today'], [7, '7 days'], [30, '30 days']] as const;
const RELOAD_MS = 300_000;
const LINES = 6;
/** A tool with fewer calls says little about how often it fails. */
const MIN_CALLS = 5;

interface Waits {
  readonly total: { readonly waitedMs: number; readonly requests: number; readonly medianMs: number | null };
  readonly rows: readonly { readonly key: string; readonly since: number; readonly requests: number; readonly waitedMs: number; readonly medianMs: number | null }[];
}

interface Tools {
  readonly total: { readonly calls: number; readonly failed: number; readonly toolMs: number };
  readonly rows: readonly { readonly key: string; readonly calls: number; readonly failed: number; readonly toolMs: number; readonly medianMs: number | null }[];
}

/** Costs, waits and times of agents over days. */
export function Trends(): VNode {
  const { searchParams } = address.value;
  const days = RANGES.find(([count]) => String(count) === searchParams.get('days'))?.[0] ?? 7;
  const query = new URLSearchParams({ since: String(midnight(days - 1)), zone: Intl.DateTimeFormat().resolvedOptions().timeZone });
  for (const name of ['agent', 'folder']) if (searchParams.has(name)) query.set(name, searchParams.get(name) ?? '');
  const change = (name: string, value: string): void => {
    const next = new URLSearchParams(searchParams);
    if (value === '') next.delete(name);
    else next.set(name, value);
    go(`/trends?${next.toString()}`, { replace: true });
  };
  const given = query.toString();
  const revision = Math.round((now.value - performance.timeOrigin) / RELOAD_MS);
  const usage = useLoad<Usage>(`usage?by=day&${given}`, revision);
  const waits = useLoad<Waits>(`waits?${given}`, revision);
  const tools = useLoad<Tools>(`tools?${given}&limit=200`, revision);
  return (
    <main>
      <h1 class="sr">Trends</h1>
      <div class="range">
        <div class="tabs" role="group" aria-label="Time">{RANGES.map(([count, label]) => <button key={count} type="button" aria-pressed={days === count} onClick={() => change('days', String(count))}>{label}</button>)}</div>
        <select aria-label="Agent" value={searchParams.get('agent') ?? ''} onChange={(event) => change('agent', event.currentTarget.value)}>
          <option value="">All agents</option>
          {[...agents.value].map(([agent, title]) => <option key={agent} value={agent}>{title}</option>)}
        </select>
        <Folders value={searchParams.get('folder') ?? ''} onChoose={(folder) => change('folder', folder)} />
      </div>
      <div class="trends">
        <Cost usage={usage} query={given} revision={revision} days={days} />
        <Tokens usage={usage} />
        <Panel<Waits>
          title="How long did agents wait for you?" name="waits" loaded={waits}
          show={({ total, rows }) => ({
            answer: total.requests === 0 ? 'Nobody asked you' : formatDuration(total.waitedMs),
            note: total.medianMs === null ? undefined : `Half of your answers came within ${formatDuration(total.medianMs)}.`,
            chart: total.requests === 0 ? undefined : <Columns columns={rows.map(({ key, since, waitedMs }) => ({ key, label: dayName(since, now.value, days), value: waitedMs === 0 ? '–' : shortDuration(waitedMs), parts: [['w', waitedMs]] }))} />,
            table: { head: ['Day', 'Questions', 'Waited', 'Half answered within'], rows: rows.map(({ key, requests, waitedMs, medianMs }) => [key, String(requests), formatDuration(waitedMs), medianMs === null ? '–' : formatDuration(medianMs)]) },
          })}
        />
        <Panel<Tools>
          title="Where does the time go?" name="time" loaded={tools}
          show={({ total, rows }) => ({
            answer: total.toolMs === 0 || rows[0] === undefined ? 'No calls in this time' : `${Math.round((100 * rows[0].toolMs) / total.toolMs)} % is ${visible(rows[0].key)}`,
            note: total.toolMs === 0 ? undefined : `Of ${formatDuration(total.toolMs)} in tools.`,
            chart: <Lines look="a" lines={rows.filter(({ toolMs }) => toolMs > 0).slice(0, LINES).map(({ key, toolMs, medianMs }) => ({ key: visible(key), size: toolMs, value: shortDuration(toolMs), note: medianMs === null ? '' : `usually ${shortDuration(medianMs)}` }))} />,
            table: { head: ['Tool', 'Calls', 'Time', 'Median'], rows: rows.map(({ key, calls, toolMs, medianMs }) => [key, calls.toLocaleString('en'), shortDuration(toolMs), medianMs === null ? '–' : shortDuration(medianMs)]) },
          })}
        />
        <Panel<Tools>
          title="What fails?" name="fails" loaded={tools}
          show={({ total, rows }) => {
            const isTelling = ({ calls }: Tools['rows'][number]): boolean => calls >= MIN_CALLS;
            const failing = rows.filter(({ failed }) => failed > 0).sort((a, b) => Number(isTelling(b)) - Number(isTelling(a)) || rate(b) - rate(a));
            const worst = failing.find(isTelling);
            return {
              answer: total.failed === 0 ? 'No call failed' : worst === undefined ? formatCount(total.failed, 'call') : `${visible(worst.key)}, ${percent(worst)} of its calls`,
              note: total.calls === 0 ? undefined : `All tools together: ${total.failed.toLocaleString('en')} of ${formatCount(total.calls, 'call')} failed.`,
              chart: <Lines look="x" lines={failing.slice(0, LINES).map((row) => ({ key: visible(row.key), size: rate(row), value: percent(row), note: `${row.failed.toLocaleString('en')} of ${row.calls.toLocaleString('en')}` }))} />,
              table: { head: ['Tool', 'Failed', 'Calls', 'Part'], rows: failing.map((row) => [row.key, String(row.failed), row.calls.toLocaleString('en'), percent(row)]) },
            };
          }}
        />
      </div>
    </main>
  );
}

function rate({ failed, calls }: Tools['rows'][number]): number {
  return failed / Math.max(1, calls);
}

function percent(row: Tools['rows'][number]): string {
  const part = 100 * rate(row);
  return `${part < 1 ? part.toFixed(1) : Math.round(part)} %`;
}

/** Returns the start of a day in the time zone of the browser, in milliseconds since 1970. */
function midnight(daysAgo: number): number {
  const day = new Date(now.peek());
  return new Date(day.getFullYear(), day.getMonth(), day.getDate() - daysAgo).getTime();
}

function Folders({ value, onChoose }: { readonly value: string; readonly onChoose: (folder: string) => void }): VNode | null {
  const folders = useLoad<Usage>(`usage?by=folder&since=${midnight(30)}`).data?.rows.flatMap(({ key }) => key ?? []) ?? [];
  if (folders.length === 0 && value === '') return null;
  return (
    <select aria-label="Folder" value={value} onChange={(event) => onChoose(event.currentTarget.value)}>
      <option value="">All folders</option>
      {[...new Set([...(value === '' ? [] : [value]), ...folders])].map((folder) => <option key={folder} value={folder}>{visible(folder)}</option>)}
    </select>
  );
}

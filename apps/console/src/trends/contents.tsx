// The content of each panel in the view "Trends".
import type { Tools, UsageReport, UsageRow, UsageSums, Waits } from '@aepkit/api';
import { formatCount } from '@aepkit/utils';

import type { Tone } from '../drawing.js';
import {
  formatCallDuration,
  formatCost,
  formatDuration,
  GUESS_NOTE,
  HOUR_MS,
  MINUTE_MS,
  percent,
  visible,
} from '../format.js';
import { Columns, Legend, type PanelContent, Table, ToolBars } from './panel.js';

/** Tones of the most expensive models. All other models are `pale`. */
const TONES: readonly Tone[] = ['dark', 'blue', 'grey', 'pale-blue', 'hatched'];
const MAX_MODELS = TONES.length;
/** A smaller amount of US dollars is an error of rounding. */
const MIN_USD = 1e-6;
/** A tool with fewer calls says little about how often it fails. */
const MIN_CALLS = 5;

interface CostDetails {
  readonly days: number;
  /** These two are undefined while they load. */
  readonly byModel: UsageReport | undefined;
  readonly byTurn: UsageReport | undefined;
}

/** Returns the costs by day and model, and the most expensive turns. */
export function costContent(
  { total, rows }: UsageReport,
  { days, byModel, byTurn }: CostDetails,
): PanelContent {
  const models = byModel?.rows.filter((row) => row.models.length > 0) ?? [];
  const turns = byTurn?.rows.filter(({ cost }) => cost.usd !== null) ?? [];
  const findTone = ({ key }: UsageRow): Tone =>
    TONES[models.findIndex((model) => model.key === key)] ?? 'pale';
  const toParts = (day: UsageRow): (readonly [tone: Tone, usd: number])[] => {
    const parts = models.map((model) => [findTone(model), findCost(day, model)?.usd ?? 0] as const);
    // An agent can state a cost without a model.
    const rest = (day.cost.usd ?? 0) - parts.reduce((sum, [_tone, usd]) => sum + usd, 0);
    return rest < MIN_USD ? parts : [...parts, ['pale', rest]];
  };

  const listed = models.slice(0, MAX_MODELS);
  const modelRows = listed.map((model) => [
    <Legend tone={findTone(model)} name={modelName(model)} />,
    formatCost(model.cost),
    model.turns,
  ]);
  const turnRows = turns.map(({ key, turn, name, prompt, cost }) => [
    <a class="link" href={`s/${key}?turn=${turn}`}>
      {visible(prompt ?? `${name}, turn ${turn}`)}
    </a>,
    formatCost(cost),
  ]);
  const dayRows = rows.map((day) => [
    day.key,
    formatCost(day.cost),
    day.turns,
    ...listed.map((model) => formatCost(findCost(day, model) ?? 0)),
  ]);
  return {
    ...summarizeCost(total, days),
    chart: (total.inputTokens > 0 || total.cost.usd !== null) && (
      <div class="split stack">
        <Columns days={rows} toParts={toParts} format={formatCost} />
        <div class="breakdown stack">
          <Table head={['Model', 'Cost', 'Turns']} rows={modelRows} />
          {turns.length > 0 && <Table head={['Most expensive turns', 'Cost']} rows={turnRows} />}
        </div>
      </div>
    ),
    table: (
      <Table head={['Day', 'Cost', 'Turns', ...listed.map(modelName)]} rows={dayRows.reverse()} />
    ),
  };
}

function modelName({ key }: UsageRow): string {
  return String(key ?? 'unknown');
}

function findCost({ models }: UsageRow, model: UsageRow): UsageRow['cost'] | undefined {
  return models.find(({ key }) => key === model.key)?.cost;
}

function summarizeCost({ cost, inputTokens }: UsageSums, days: number): PanelContent {
  if (cost.usd === null && inputTokens > 0) return { headline: 'No known prices' };
  if (cost.usd === null) {
    return {
      headline: 'No tokens were reported',
      note: 'Agents write them into their transcripts. Bring these in on the page for set-up.',
    };
  }

  const atLeast = cost.unpricedTokens > 0 ? 'At least ' : '';
  const guess = cost.guessedUsd > 0 ? ` ${GUESS_NOTE}` : '';
  const period = days === 1 ? 'today' : `in ${days} days`;
  return {
    headline: `${atLeast}${formatCost({ ...cost, unpricedTokens: 0 })} ${period}`,
    note:
      cost.estimatedUsd > 0
        ? `An estimate at list prices. With a flat-rate plan, you do not pay this.${guess}`
        : 'As the agents reported it.',
  };
}

/** Returns how many tokens models read and wrote, and how many came from the cache. */
export function tokensContent({ total, rows }: UsageReport): PanelContent {
  const all = total.inputTokens + total.outputTokens;
  if (all === 0) return { headline: 'None reported' };
  const newTokens = (day: UsageRow): number =>
    day.inputTokens - day.cacheReadTokens + day.outputTokens;
  const dayRows = rows.map((day) => [
    day.key,
    day.inputTokens,
    day.cacheReadTokens,
    day.outputTokens,
  ]);
  const amount = formatTokens(all).replace(' M', ' million').replace(' k', ' thousand');
  return {
    headline: `${amount}, ${percent(total.cacheReadTokens, total.inputTokens)} from cache`,
    note: (
      <>
        <Legend tone="pale" name="from cache" />
        <Legend tone="dark" name="new, at about ten times the price" />
      </>
    ),
    chart: (
      <Columns
        days={rows}
        format={formatTokens}
        toParts={(day) => [
          ['dark', newTokens(day)],
          ['pale', day.cacheReadTokens],
        ]}
      />
    ),
    table: <Table head={['Day', 'Input', 'From cache', 'Output']} rows={dayRows.reverse()} />,
  };
}

/** Returns how long agents waited for answers. */
export function waitsContent({ total, rows }: Waits): PanelContent {
  const dayRows = rows.map((day) => [
    day.key,
    day.requests,
    formatDuration(day.waitedMs),
    day.medianMs === null ? '–' : formatDuration(day.medianMs),
  ]);
  return {
    headline: total.requests === 0 ? 'Nobody asked you' : formatDuration(total.waitedMs),
    note:
      total.medianMs !== null &&
      `Half of your answers came within ${formatDuration(total.medianMs)}.`,
    chart: total.requests > 0 && (
      <Columns
        days={rows}
        format={shortDuration}
        toParts={({ waitedMs }) => [['waited', waitedMs]]}
      />
    ),
    table: (
      <Table
        head={['Day', 'Questions', 'Waited', 'Half answered within']}
        rows={dayRows.reverse()}
      />
    ),
  };
}

/** Returns which tools take the time. The collector sorts the rows by `toolMs`. */
export function toolTimeContent({ total, rows }: Tools): PanelContent {
  const tools = rows
    .filter(({ toolMs }) => toolMs > 0)
    .map(({ key, toolMs, medianMs }) => {
      return {
        key,
        size: toolMs,
        value: shortDuration(toolMs),
        note: medianMs === null ? '' : `usually ${shortDuration(medianMs)}`,
      };
    });
  const toolRows = rows.map(({ key, calls, toolMs, medianMs }) => [
    key,
    calls,
    shortDuration(toolMs),
    medianMs === null ? '–' : shortDuration(medianMs),
  ]);
  return {
    headline:
      tools[0] === undefined
        ? 'No calls in this time'
        : `${percent(tools[0].size, total.toolMs)} is ${visible(tools[0].key)}`,
    note: total.toolMs > 0 && `Of ${formatDuration(total.toolMs)} in tools.`,
    chart: <ToolBars tone="dark" tools={tools} />,
    table: <Table head={['Tool', 'Calls', 'Time', 'Median']} rows={toolRows} />,
  };
}

/** Returns which tools fail most often. Tools with few calls come last. */
export function failuresContent({ total, rows }: Tools): PanelContent {
  const tools = rows
    .filter(({ failed }) => failed > 0)
    .map(({ key, failed, calls }) => {
      const note = `${failed.toLocaleString('en')} of ${calls.toLocaleString('en')}`;
      return {
        key,
        failed,
        calls,
        note,
        size: failed / calls,
        value: percent(failed, calls),
        isRare: calls < MIN_CALLS,
      };
    });
  tools.sort((a, b) => Number(a.isRare) - Number(b.isRare) || b.size - a.size);
  const worst = tools.find(({ isRare }) => !isRare);
  const sum = total.failed === 0 ? 'No call failed' : formatCount(total.failed, 'call');
  return {
    headline: worst === undefined ? sum : `${visible(worst.key)}, ${worst.value} of its calls`,
    note:
      total.calls > 0 &&
      `All tools together: ${total.failed.toLocaleString('en')} of ${formatCount(total.calls, 'call')} failed.`,
    chart: <ToolBars tone="failed" tools={tools} />,
    table: (
      <Table
        head={['Tool', 'Failed', 'Calls', 'Part']}
        rows={tools.map(({ key, failed, calls, value }) => [key, failed, calls, value])}
      />
    ),
  };
}

/** Returns a length of time that fits a column: `40 ms`, `22 m`, `6 h 52 m`. */
function shortDuration(ms: number): string {
  if (ms < 100) return `${Math.round(ms)} ms`;
  if (ms < MINUTE_MS) return formatCallDuration(ms);
  const rounded = ms < HOUR_MS ? Math.round(ms / MINUTE_MS) * MINUTE_MS : ms;
  return formatDuration(rounded).replace('min', 'm');
}

/** Returns a number of tokens: `840`, `12 k`, `5.7 M`. */
function formatTokens(count: number): string {
  if (count < 1000) return String(count);
  // A larger number would be rounded to `1000 k`.
  if (count < 999_500) return `${Math.round(count / 1000)} k`;
  return `${(count / 1_000_000).toFixed(1)} M`;
}

import type { VNode } from 'preact';

import type { Tone } from '../drawing.js';
import { money, percent, visible } from '../format.js';
import { type Loaded, useLoad } from '../load.js';
import type { UsageReport, UsageRow, UsageSums } from '../schemas/index.js';
import { Columns, Legend } from './charts.js';
import { Panel, Table } from './panel.js';

/** Tokens and costs of a period, by day or model. */
export interface Usage extends UsageReport {
  readonly rows: readonly (UsageRow & { readonly key: string | null; readonly since: number })[];
}

interface CostProps {
  readonly usage: Loaded<Usage>;
  readonly query: string;
  readonly revision: unknown;
  readonly days: number;
}

/** Tones of the most expensive models. All others share the last one. */
const TONES: readonly Tone[] = ['dark', 'grey', 'pale'];
const MAX_MODELS = 5;

/** Costs by day and model, and the most expensive turns. */
export function Cost({ usage, query, revision, days }: CostProps): VNode {
  const byModel = useLoad<Usage>(`usage?by=model&${query}`, revision);
  const models = byModel.data?.rows.filter((row) => row.models.length !== 0) ?? [];
  const turns = useLoad<UsageReport>(`usage?by=turn&limit=3&${query}`, revision).data?.rows.filter(({ cost }) => cost.usd !== null) ?? [];
  const toneOf = ({ key }: UsageRow): Tone => TONES[models.findIndex((model) => model.key === key)] ?? 'pale';
  const partsOf = (day: UsageRow): (readonly [Tone, number])[] => {
    const parts = models.map((model) => [toneOf(model), costOf(day, model)] as const);
    // An agent can state a cost without a model.
    const rest = (day.cost.usd ?? 0) - parts.reduce((sum, [, usd]) => sum + usd, 0);
    return rest < 1e-6 ? parts : [...parts, ['pale', rest]];
  };
  const listed = models.slice(0, MAX_MODELS);
  const modelRows = listed.map((model) => [<Legend tone={toneOf(model)} name={model.key ?? 'unknown'} />, money(model.cost.usd), model.turns]);
  const turnRows = turns.map(({ key, turn, name, prompt, cost }) => [<a class="link" href={`/s/${key}?turn=${turn}`}>{visible(prompt ?? `${name}, turn ${turn}`)}</a>, money(cost.usd)]);
  return (
    <Panel<Usage>
      title="What did it cost?" name="cost" loaded={byModel.error === undefined ? usage : byModel}
      show={({ total, rows }) => ({
        ...summaryOf(total, days),
        chart: (total.inputTokens > 0 || total.cost.usd !== null) && (
          <div class="split stack">
            <Columns days={rows} partsOf={partsOf} format={money} />
            <div class="by stack">
              <Table head={['Model', 'Cost', 'Turns']} rows={modelRows} />
              {turns.length > 0 && <Table head={['Most expensive turns', 'Cost']} rows={turnRows} />}
            </div>
          </div>
        ),
        table: {
          head: ['Day', 'Cost', 'Turns', ...listed.map(({ key }) => key ?? 'unknown')],
          rows: rows.toReversed().map((day) => [day.key ?? '', money(day.cost.usd), day.turns, ...listed.map((model) => money(costOf(day, model)))]),
        },
      })}
    />
  );
}

function costOf({ models }: UsageRow, model: UsageRow): number {
  return models.find(({ key }) => key === model.key)?.cost.usd ?? 0;
}

function summaryOf({ cost, inputTokens }: UsageSums, days: number): { readonly answer: string; readonly note?: string } {
  if (cost.usd === null && inputTokens > 0) return { answer: 'No known prices' };
  if (cost.usd === null) return { answer: 'No tokens were reported', note: 'Agents write them into their transcripts. Bring these in on the page for set-up.' };
  return {
    answer: `${cost.unpricedTokens > 0 ? 'At least ' : ''}${money(cost.usd)} ${days === 1 ? 'today' : `in ${days} days`}`,
    note: cost.estimatedUsd > 0 ? 'An estimate at list prices. With a flat-rate plan, you do not pay this.' : 'As the agents reported it.',
  };
}

/** How many tokens models read and wrote, and how many came from the cache. */
export function Tokens({ usage }: Pick<CostProps, 'usage'>): VNode {
  return (
    <Panel<Usage>
      title="How many tokens?" name="tokens" loaded={usage}
      show={({ total, rows }) => {
        const all = total.inputTokens + total.outputTokens;
        if (all === 0) return { answer: 'None reported' };
        return {
          answer: `${formatTokens(all).replace(' M', ' million').replace(' k', ' thousand')}, ${percent(total.cacheReadTokens, total.inputTokens)} from cache`,
          note: <><Legend tone="pale" name="from cache" /><Legend tone="dark" name="new, at about ten times the price" /></>,
          chart: <Columns days={rows} format={formatTokens} partsOf={(day) => [['dark', day.inputTokens - day.cacheReadTokens + day.outputTokens], ['pale', day.cacheReadTokens]]} />,
          table: { head: ['Day', 'Input', 'From cache', 'Output'], rows: rows.toReversed().map((day) => [day.key ?? '', day.inputTokens, day.cacheReadTokens, day.outputTokens]) },
        };
      }}
    />
  );
}

/** Returns a number of tokens: `840`, `12 k`, `5.7 M`. */
function formatTokens(count: number): string {
  if (count < 1000) return String(count);
  if (count < 999_500) return `${Math.round(count / 1000)} k`;
  return `${(count / 1_000_000).toFixed(1)} M`;
}

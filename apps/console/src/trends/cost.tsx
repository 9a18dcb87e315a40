import type { VNode } from 'preact';

import { visible } from '../format.js';
import { now } from '../live.js';
import { type Loaded, useLoad } from '../load.js';
import { Columns, type Look } from './charts.js';
import { dayName, money, tokens } from './numbers.js';
import { Panel } from './panel.js';

interface Price {
  /** Null if no price is known. */
  readonly usd: number | null;
  readonly estimatedUsd: number | null;
  readonly unpricedTokens: number;
}

interface Amount {
  /** All input, with what came from the cache. */
  readonly inputTokens: number;
  readonly outputTokens: number;
  readonly cacheReadTokens: number;
  readonly turns: number;
  readonly cost: Price;
}

interface Group extends Amount {
  readonly key: string | null;
}

/** Tokens and costs of a period, by day or model. */
export interface Usage {
  readonly total: Amount;
  readonly rows: readonly (Group & { readonly since: number; readonly models?: readonly Group[] })[];
}

interface DearTurn {
  /** Key of the session. */
  readonly key: number;
  readonly turn: number;
  readonly name: string;
  readonly prompt: string | null;
  readonly cost: Price;
}

interface CostProps {
  readonly usage: Loaded<Usage>;
  readonly query: string;
  readonly revision: unknown;
  readonly days: number;
}

const LOOKS: readonly Look[] = ['a', 'b', 'c'];
const MODELS = 5;

/** Costs by day and model, and the most expensive turns. */
export function Cost({ usage, query, revision, days }: CostProps): VNode {
  const models = useLoad<Usage>(`usage?by=model&${query}`, revision).data?.rows.filter((row) => row.models?.length !== 0) ?? [];
  const turns = useLoad<{ rows: DearTurn[] }>(`usage?by=turn&limit=3&${query}`, revision).data?.rows.filter(({ cost }) => cost.usd !== null) ?? [];
  const lookOf = (key: string | null): Look => LOOKS[Math.min(LOOKS.length - 1, Math.max(0, models.findIndex((model) => model.key === key)))] ?? 'c';
  return (
    <Panel<Usage>
      title="What did it cost?" name="cost" loaded={usage}
      show={({ total: { cost, inputTokens }, rows }) => ({
        answer: cost.usd === null ? (inputTokens === 0 ? 'No tokens were reported' : 'No known prices') : `${cost.unpricedTokens > 0 ? 'At least ' : ''}${money(cost.usd)} ${days === 1 ? 'today' : `in ${days} days`}`,
        note: cost.usd === null ? (inputTokens === 0 ? 'Agents write them into their transcripts. aepkit reads these from the set-up page.' : undefined) : (cost.estimatedUsd ?? 0) > 0 ? 'An estimate at list prices. With a flat-rate plan, you do not pay this.' : 'As the agents reported it.',
        chart: inputTokens === 0 && cost.usd === null ? undefined : (
          <div class="split">
            <Columns columns={rows.map(({ key, since, cost: { usd }, models: parts = [] }) => ({
              key: key ?? '', label: dayName(since, now.value, days), value: usd === null || usd === 0 ? '–' : money(usd),
              parts: parts.map((model) => [lookOf(model.key), model.cost.usd ?? 0] as const).sort(([a], [b]) => a.localeCompare(b)),
            }))} />
            <div class="by">
              <table>
                <caption class="sr">Cost by model</caption>
                <thead><tr><th scope="col">Model</th><th scope="col">Cost</th><th scope="col">Turns</th></tr></thead>
                <tbody>{models.slice(0, MODELS).map((model) => <tr key={model.key}><th scope="row"><i class={lookOf(model.key)} />{visible(model.key ?? 'unknown')}</th><td>{model.cost.usd === null ? '–' : money(model.cost.usd)}</td><td>{model.turns}</td></tr>)}</tbody>
              </table>
              {turns.length > 0 && (
                <table class="dear">
                  <caption>Most expensive turns</caption>
                  <tbody>{turns.map(({ key, turn, name, prompt, cost: { usd } }) => <tr key={`${key} ${turn}`}><th scope="row"><a class="cut" href={`/s/${key}?turn=${turn}`}>{visible(prompt ?? `${name}, turn ${turn}`)}</a></th><td>{usd === null ? '–' : money(usd)}</td></tr>)}</tbody>
                </table>
              )}
            </div>
          </div>
        ),
        table: { head: ['Day', 'Cost', 'Turns', ...models.slice(0, LOOKS.length).map(({ key }) => key ?? 'unknown')], rows: rows.map(({ key, cost: { usd }, turns: count, models: parts = [] }) => [key ?? '', usd === null ? '–' : money(usd), String(count), ...models.slice(0, LOOKS.length).map((model) => money(parts.find((part) => part.key === model.key)?.cost.usd ?? 0))]) },
      })}
    />
  );
}

/** How many tokens models read and wrote, and how many came from the cache. */
export function Tokens({ usage }: Pick<CostProps, 'usage'>): VNode {
  return (
    <Panel<Usage>
      title="How many tokens?" name="tokens" loaded={usage}
      show={({ total, rows }) => {
        const all = total.inputTokens + total.outputTokens;
        const cached = total.inputTokens === 0 ? 0 : Math.round((100 * total.cacheReadTokens) / total.inputTokens);
        return {
          answer: all === 0 ? 'None reported' : `${tokens(all).replace(' M', ' million').replace(' k', ' thousand')}, ${cached} % from cache`,
          note: all === 0 ? undefined : <><i class="c" />from cache<i class="a" />new, at about ten times the price</>,
          chart: all === 0 ? undefined : <Columns columns={rows.map(({ key, since, inputTokens, outputTokens, cacheReadTokens }) => ({ key: key ?? '', label: dayName(since, now.value, rows.length), value: inputTokens + outputTokens === 0 ? '–' : tokens(inputTokens + outputTokens), parts: [['a', inputTokens - cacheReadTokens + outputTokens], ['c', cacheReadTokens]] }))} />,
          table: { head: ['Day', 'Input', 'From cache', 'Output'], rows: rows.map(({ key, inputTokens, cacheReadTokens, outputTokens }) => [key ?? '', inputTokens.toLocaleString('en'), cacheReadTokens.toLocaleString('en'), outputTokens.toLocaleString('en')]) },
        };
      }}
    />
  );
}

// A stacked chart of daily costs. It's a single tab stop: arrow keys select a bar, and Enter opens
// it.
import { sumCosts } from '@aepkit/model/activity';
import type { Cost } from '@aepkit/model/api';
import { useState } from 'preact/hooks';

import { minute } from '../../data/live.js';
import { formatCost, formatDate } from '../../lib/format.js';
import { navigate } from '../../lib/route.js';
import { clamp, classes, sum } from '../../lib/utils.js';

/** Longer periods are grouped into bars of one or more weeks. */
const MAX_BARS = 92;
const LABEL = 'Cost by day';
/** Values below this are floating-point noise, and aren't drawn. */
const NEGLIGIBLE = 1e-6;
const TICKS = 4;
/** Labels show whole cents, so a smaller step would repeat them. */
const MIN_STEP = 0.01;
const DATE_LABELS = 5;
const WEEK_DAYS = 7;

interface Period {
  readonly since: number;
  readonly until: number;
}

export interface Series {
  readonly name: string;
  readonly color?: number | undefined;
  /** Distinguishes two projects that share a color, since the palette is limited. */
  readonly isPale?: boolean;
  /** One for each day. */
  readonly values: readonly number[];
}

interface ChartProps {
  readonly days: readonly (Period & { readonly cost: Cost })[];
  readonly series: readonly Series[];
  /** The daily average of the previous period. */
  readonly average?: number | undefined;
  readonly href: (period: Period) => string;
}

function roundUpToWeeks(days: number): number {
  return WEEK_DAYS * Math.ceil(days / WEEK_DAYS);
}

function toBars(days: ChartProps['days'], series: readonly Series[]) {
  const daysPerBar = days.length <= MAX_BARS ? 1 : roundUpToWeeks(days.length / MAX_BARS);
  return Array.from({ length: Math.ceil(days.length / daysPerBar) }, (_, index) => {
    const sliceBar = <T,>(all: readonly T[]): T[] =>
      all.slice(index * daysPerBar, (index + 1) * daysPerBar);
    const since = sliceBar(days)[0]?.since ?? 0;
    const until = sliceBar(days).at(-1)?.until ?? 0;
    const dates = new Set([since, until - 1].map((time) => formatDate(time, minute.value)));
    const values = series.map((each) => sum(sliceBar(each.values)));
    const cost = sumCosts(sliceBar(days).map((day) => day.cost));
    const total = cost.usd ?? 0;
    // An idle day costs nothing, but one without prices is unknown.
    const amount = formatCost(cost.unpricedTokens > 0 ? cost : { ...cost, usd: total });
    return { since, until, name: [...dates].join(' – '), values, total, amount };
  });
}

/** Returns round numbers from 0 to just above `max`. */
function computeTicks(max: number): number[] {
  const roughStep = Math.max((max || 1) / TICKS, MIN_STEP);
  const power = 10 ** Math.floor(Math.log10(roughStep));
  const step = power * ([1, 2, 5].find((factor) => factor * power >= roughStep) ?? 10);
  return Array.from({ length: Math.ceil((max || 1) / step) + 1 }, (_, index) => index * step);
}

export function Chart({ days, series, average, href }: ChartProps) {
  const [activeIndex, setActiveIndex] = useState<number>();
  const bars = toBars(days, series);
  const averageLine = bars.length === days.length ? average : undefined;
  const ticks = computeTicks(Math.max(averageLine ?? 0, ...bars.map(({ total }) => total)));
  const toPercent = (value: number): string => `${(100 * value) / (ticks.at(-1) ?? 1)}%`;
  const labelEvery = bars.length > 2 * WEEK_DAYS ? roundUpToWeeks(bars.length / DATE_LABELS) : 2;
  const index = Math.min(activeIndex ?? Infinity, bars.length - 1);
  const bar = bars[index];

  const onKeyDown = (event: KeyboardEvent): void => {
    const next = new Map([
      ['ArrowLeft', index - 1],
      ['ArrowRight', index + 1],
      ['Home', 0],
      ['End', Infinity],
    ]).get(event.key);
    if (next !== undefined) setActiveIndex(clamp(next, 0, bars.length - 1));
    else if (event.key === 'Enter' && bar) navigate(href(bar));
    else return;
    event.preventDefault();
  };
  return (
    <div class="chart">
      <div
        class="plot"
        role="slider"
        tabIndex={0}
        aria-label={LABEL}
        aria-valuemin={0}
        aria-valuemax={bars.length - 1}
        aria-valuenow={index}
        aria-valuetext={bar && `${bar.name}: ${bar.amount}`}
        onKeyDown={onKeyDown}
        onFocus={() => setActiveIndex(index)}
        onBlur={() => setActiveIndex(undefined)}
        onPointerLeave={() => setActiveIndex(undefined)}
      >
        {ticks.map((tick) => (
          <div key={tick} class="tick" style={{ bottom: toPercent(tick) }}>
            <span>${Number(tick.toFixed(2))}</span>
          </div>
        ))}
        {bars.map((each, position) => (
          <div
            key={each.since}
            class={classes('bar', position === activeIndex && 'chosen')}
            onPointerEnter={() => setActiveIndex(position)}
            onClick={() => navigate(href(each))}
          >
            {each.values.map(
              (value, seriesIndex) =>
                value > NEGLIGIBLE && (
                  <i
                    key={seriesIndex}
                    class={classes(series[seriesIndex]?.isPale && 'pale')}
                    data-color={series[seriesIndex]?.color}
                    style={{ height: toPercent(value) }}
                  />
                ),
            )}
            {(bars.length - 1 - position) % labelEvery === Math.floor(labelEvery / 2) && (
              <span>{formatDate(each.since)}</span>
            )}
          </div>
        ))}
        {averageLine !== undefined && (
          <div class="average" style={{ bottom: toPercent(averageLine) }} />
        )}
        {activeIndex !== undefined && bar && (
          <div class={classes('tooltip', index < bars.length / 2 && 'at-end')}>
            <b class="inline">
              {bar.name} <span class="end">{bar.amount}</span>
            </b>
            {series.length > 1 && <Breakdown series={series} values={bar.values} />}
          </div>
        )}
      </div>
      {averageLine !== undefined && (
        <p class="legend inline">Daily average, previous {days.length} days</p>
      )}
      <div class="sr-only">
        <table aria-label={LABEL}>
          <tbody>
            {bars.map(({ name, amount }) => (
              <tr key={name}>
                <th scope="row">{name}</th>
                <td>{amount}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </div>
  );
}

type BreakdownProps = Pick<ChartProps, 'series'> & { values: readonly number[] };

function Breakdown({ series, values }: BreakdownProps) {
  return series.map((each, index) => {
    const value = values[index] ?? 0;
    if (value <= NEGLIGIBLE) return null;
    return (
      <p key={each.name} class="inline">
        <SeriesLabel {...each} />
        <span class="end number">{formatCost(value)}</span>
      </p>
    );
  });
}

export function SeriesLabel({ name, color, isPale }: Series) {
  return (
    <span class={classes('project', isPale && 'pale')} data-color={color}>
      <span class="cut">{name}</span>
    </span>
  );
}

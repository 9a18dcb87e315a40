import type { TurnUsage } from '@aepkit/history';
import { addCost } from '@aepkit/model/activity';
import type { Cost, CostFinding, Insights } from '@aepkit/model/api';

import { getOrCreate } from '../aggregate.js';
import { findDayIndex } from '../days.js';
import type { EstimateCost } from '../prices.js';
import { countTokens, findCost, noCost, toCostSums, UsageAccumulator } from '../usage-table.js';
import type { Report } from './report.js';

type Dimensions = Pick<TurnUsage, 'project' | 'branch' | 'model'>;

interface Tally {
  readonly dimensions: Dimensions;
  tokens: number;
  readonly cost: Cost;
  readonly previous: Cost;
  readonly dailyUsd: number[];
  readonly sessionIds: Set<number>;
}

const NO_DIMENSIONS: Dimensions = { project: null, branch: null, model: null };

/** Adds up the cost of a period and the one before it by day, project, model and branch. */
export class Costs {
  readonly #report: Report;
  readonly #estimateCost: EstimateCost;
  readonly #total: Tally;
  readonly #usage = new UsageAccumulator();
  readonly #dailyCosts: readonly Cost[];
  readonly #projects = new Map<string, Tally>();
  readonly #models = new Map<string, Tally>();
  readonly #branches = new Map<string, Tally>();

  constructor(report: Report, estimateCost: EstimateCost) {
    this.#report = report;
    this.#estimateCost = estimateCost;
    this.#total = this.#createTally({});
    this.#dailyCosts = report.days.map(noCost);
  }

  add(usage: TurnUsage): void {
    const found = findCost(usage, this.#estimateCost);
    this.#usage.add(usage, found);
    const cost = toKnownCost(usage, found);
    if (cost === undefined) return;
    const dayIndex = findDayIndex(this.#report.days, usage.time);
    const dayCost = this.#dailyCosts[dayIndex];
    if (dayCost !== undefined) addCost(dayCost, cost);
    for (const tally of this.#getTallies(usage)) {
      const { cost: sums, dailyUsd, sessionIds } = tally;
      tally.tokens += countTokens(usage);
      addCost(sums, cost);
      sessionIds.add(usage.sessionId);
      if (dayCost !== undefined) dailyUsd[dayIndex] = (dailyUsd[dayIndex] ?? 0) + (cost.usd ?? 0);
    }
  }

  addPrevious(usage: TurnUsage): void {
    const cost = toKnownCost(usage, findCost(usage, this.#estimateCost));
    if (cost === undefined) return;
    for (const { previous } of this.#getTallies(usage)) addCost(previous, cost);
  }

  view(): Insights['cost'] {
    const report = this.#report;
    const { previous, sessionIds } = this.#total;
    const { sums } = this.#usage;
    const hasDimension = (tallies: Map<string, Tally>, name: keyof Dimensions): boolean =>
      report.mayRead && [...tallies.values()].some(({ dimensions }) => dimensions[name] !== null);
    return {
      ...report.link('cost', ['all'], sessionIds),
      total: sums.cost,
      tokens: countTokens(sums),
      turnsWithoutTokens: sums.turnsWithoutTokens,
      previous: report.previous && previous,
      days: report.days.map((day, index) => ({
        ...day,
        cost: this.#dailyCosts[index] ?? noCost(),
      })),
      byProject: this.#viewTable(hasDimension(this.#projects, 'project') ? this.#projects : []),
      byModel: this.#viewTable(this.#models),
      byBranch: this.#viewTable(hasDimension(this.#branches, 'branch') ? this.#branches : []),
    };
  }

  #getTallies({ sessionId, branch, model }: TurnUsage): Tally[] {
    const project = this.#report.session(sessionId).project;
    return [
      this.#total,
      getOrCreate(this.#projects, `project ${project}`, () => this.#createTally({ project })),
      getOrCreate(this.#models, `model ${model}`, () => this.#createTally({ model })),
      // The key is unambiguous, since branch names can't contain spaces.
      getOrCreate(this.#branches, `branch ${branch} ${project}`, () =>
        this.#createTally({ project, branch }),
      ),
    ];
  }

  #createTally(dimensions: Partial<Dimensions>): Tally {
    const sums = { tokens: 0, cost: noCost(), previous: noCost(), dailyUsd: [] };
    return { dimensions: { ...NO_DIMENSIONS, ...dimensions }, ...sums, sessionIds: new Set() };
  }

  #viewTable(tallies: Iterable<readonly [key: string, tally: Tally]>): Insights['cost']['byModel'] {
    const report = this.#report;
    const sorted = [...tallies].sort(([, a], [, b]) => byCostDescending(a, b));
    // The "others" row is identified by its first member, so its link doesn't depend on the limit.
    const othersKeys = sorted.map(([key]) => `from ${key}`);
    const targetIndex = othersKeys.findIndex((key) => report.isTarget('cost', key));
    const end = targetIndex < 0 ? report.limit : targetIndex;
    const rows = sorted.slice(0, end).map(([key, tally]) => this.#viewRow(key, tally));
    const othersKey = othersKeys[end];
    if (othersKey === undefined) return { rows, others: null };

    const { cost, previous, sessionIds } = this.#createTally({});
    for (const [, tally] of sorted.slice(end)) {
      addCost(cost, tally.cost);
      addCost(previous, tally.previous);
      for (const sessionId of tally.sessionIds) sessionIds.add(sessionId);
    }
    const others = {
      ...report.link('cost', [othersKey], sessionIds),
      groups: sorted.length - end,
      tokens: sorted.slice(end).reduce((sum, [, { tokens }]) => sum + tokens, 0),
      cost,
      previous: report.previous && previous,
    };
    return { rows, others };
  }

  #viewRow(key: string, tally: Tally): CostFinding {
    const { dimensions, tokens, cost, previous, dailyUsd, sessionIds } = tally;
    const report = this.#report;
    return {
      ...report.link('cost', [key], sessionIds),
      ...dimensions,
      ...report.nameProject(dimensions.project),
      tokens,
      cost,
      previous: report.previous && previous,
      dailyUsd: report.days.map((_day, index) => dailyUsd[index] ?? 0),
    };
  }
}

/** Returns undefined for a turn without tokens. */
function toKnownCost(...args: Parameters<typeof toCostSums>): Cost | undefined {
  const cost = toCostSums(...args);
  return cost.usd === null && cost.unpricedTokens === 0 ? undefined : cost;
}

function byCostDescending(a: Tally, b: Tally): number {
  return (
    (b.cost.usd ?? 0) - (a.cost.usd ?? 0) ||
    b.cost.unpricedTokens - a.cost.unpricedTokens ||
    (b.previous.usd ?? 0) - (a.previous.usd ?? 0)
  );
}

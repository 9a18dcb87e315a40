import type { Insights } from '@aepkit/api';
import type { TurnUsage } from '@aepkit/history';

import { median, sum } from '../aggregate.js';
import type { EstimateCost } from '../prices.js';
import type { Report } from './report.js';

interface Miss extends Pick<TurnUsage, 'sessionId' | 'idleMs'> {
  /** Undefined if the model has no price. */
  readonly extraUsd: number | undefined;
}

/** Totals the extra cost of replies that were sent after the prompt cache expired. */
export class CacheMisses {
  readonly #misses: Miss[] = [];
  readonly #estimateCost: EstimateCost;

  constructor(estimateCost: EstimateCost) {
    this.#estimateCost = estimateCost;
  }

  /** Only the first response of a turn has expired tokens, so a usage is at most one miss. */
  add(usage: TurnUsage): void {
    if (!usage.expiredTokens) return;
    const cold = this.#estimateCost(usage);
    const warm = this.#estimateCost(withWarmCache(usage));
    const { sessionId, idleMs } = usage;
    const extraUsd = cold && warm && Math.max(0, cold.usd - warm.usd);
    this.#misses.push({ sessionId, idleMs, extraUsd });
  }

  view(report: Report): Insights['cacheMisses'] {
    const byProject = Map.groupBy(this.#misses, (miss) => report.session(miss.sessionId).project);
    const hasProjects = report.mayRead && [...byProject.keys()].some((key) => key !== null);
    const rows = Array.from(hasProjects ? byProject : [], ([project, misses]) => ({
      ...viewMisses(misses, `project ${project}`, report),
      ...report.nameProject(project),
    }));
    rows.sort((a, b) => b.extraUsd - a.extraUsd || b.replies - a.replies);
    const total = viewMisses(this.#misses, 'all', report);
    return { ...total, groups: rows.length, rows: rows.slice(0, report.limit) };
  }
}

/** Expired tokens were written to the cache again, or are plain input where writing is free. */
function withWarmCache(usage: TurnUsage): TurnUsage {
  const { expiredTokens, cacheReadTokens, cacheWriteTokens, cacheWrite1hTokens } = usage;
  return {
    ...usage,
    cacheReadTokens: cacheReadTokens + expiredTokens,
    cacheWriteTokens: Math.max(0, cacheWriteTokens - expiredTokens),
    cacheWrite1hTokens: Math.max(0, cacheWrite1hTokens - expiredTokens),
  };
}

function viewMisses(misses: readonly Miss[], key: string, report: Report) {
  return {
    ...report.link('cache', [key], new Set(misses.map(({ sessionId }) => sessionId))),
    extraUsd: sum(misses.map(({ extraUsd = 0 }) => extraUsd)),
    replies: misses.length,
    unpricedReplies: misses.filter(({ extraUsd }) => extraUsd === undefined).length,
    medianIdleMs: median(misses.map(({ idleMs }) => idleMs)),
  };
}

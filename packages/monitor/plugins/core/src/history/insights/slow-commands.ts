import { isInstant } from '@aepkit/activity';
import type { Insights } from '@aepkit/api';
import type { NotableCall } from '@aepkit/history';

import { getOrCreate, median } from '../aggregate.js';
import type { Report } from './report.js';

/** If an instant command took longer, that was a wait for permission that no Event recorded. */
const MAX_INSTANT_MS = 5000;
/** With fewer runs, the median could be such a wait. */
const MIN_RUNS = 3;
const MIN_MEDIAN_MS = 1000;

interface Runs {
  readonly durations: number[];
  readonly sessionIds: Set<number>;
}

/**
 * Finds the commands that take the most time. Transcripts don't record waits for permission, and a
 * laptop can sleep in mid-command, so each run counts as a typical one.
 */
export class SlowCommands {
  readonly #runs = new Map<string, Runs>();

  add({ command, ms, outcome, sessionId }: NotableCall): void {
    if (command === null || ms === null || outcome === 'denied') return;
    if (ms > MAX_INSTANT_MS && isInstant(command)) return;
    const runs = getOrCreate(this.#runs, command, (): Runs => ({
      durations: [],
      sessionIds: new Set(),
    }));
    runs.durations.push(ms);
    runs.sessionIds.add(sessionId);
  }

  view(report: Report): Insights['commands'] {
    const commands = Array.from(this.#runs, ([name, { durations, sessionIds }]) => {
      const medianMs = median(durations) ?? 0;
      const runs = durations.length;
      return { name, sessionIds, medianMs, runs, totalMs: runs * medianMs };
    }).filter(({ runs, medianMs }) => runs >= MIN_RUNS && medianMs >= MIN_MEDIAN_MS);
    commands.sort((a, b) => b.totalMs - a.totalMs);
    const rows = commands.slice(0, report.limit).map(({ sessionIds, ...row }) => ({
      ...report.link('command', [row.name], sessionIds),
      ...row,
    }));
    return { groups: commands.length, rows };
  }
}

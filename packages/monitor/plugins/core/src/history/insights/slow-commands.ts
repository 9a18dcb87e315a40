import { isInstant } from '@aepkit/activity';
import type { Insights } from '@aepkit/api';
import type { NotableCall } from '@aepkit/history';

import { entryOf, median, sum } from './groups.js';
import type { Report } from './report.js';

/** If an instant command took longer, that was a wait for permission that no Event recorded. */
const MAX_INSTANT_MS = 5000;

interface Runs {
  readonly durations: number[];
  readonly sessionIds: Set<number>;
}

/** Finds the commands that take the most time. `Call.ms` already leaves out waits for a person. */
export class SlowCommands {
  readonly #runs = new Map<string, Runs>();

  add({ command, ms, outcome, sessionId }: NotableCall): void {
    if (command === null || ms === null || outcome === 'denied') return;
    if (ms > MAX_INSTANT_MS && isInstant(command)) return;
    const runs = entryOf(this.#runs, command, (): Runs => ({
      durations: [],
      sessionIds: new Set(),
    }));
    runs.durations.push(ms);
    runs.sessionIds.add(sessionId);
  }

  view(report: Report): Insights['commands'] {
    const all = Array.from(this.#runs, ([name, runs]) => {
      return { name, ...runs, totalMs: sum(runs.durations) };
    }).filter(({ totalMs }) => totalMs > 0);
    all.sort((a, b) => b.totalMs - a.totalMs);
    const rows = all.slice(0, report.limit).map(({ name, totalMs, durations, sessionIds }) => ({
      ...report.link('command', [name], sessionIds),
      name,
      totalMs,
      medianMs: median(durations) ?? 0,
      runs: durations.length,
    }));
    return { totalMs: sum(all.map(({ totalMs }) => totalMs)), groups: all.length, rows };
  }
}

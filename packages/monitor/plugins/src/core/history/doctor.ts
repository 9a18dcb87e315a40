import { formatDuration, MAX_CLOCK_SKEW_MS } from '@aepkit/model/activity';
import { createClient } from '@aepkit/model/api/client';
import { nodeFetch } from '@aepkit/model/api/node';
import { type DoctorContext, type Finding, ok, warning } from '@aepkit/plugin/doctor';
import { formatCount } from '@aepkit/utils';

const WEEK_MS = 7 * 86_400_000;

/** Checks this machine's clock against the monitor (if it responds) and the latest Events. */
export async function* checkClock({ monitor, remote }: DoctorContext): AsyncGenerator<Finding> {
  const target = remote ?? monitor;
  if (target === undefined) return;
  const api = createClient({ ...target, fetch: nodeFetch });
  const page = await api.call('GET /api/sessions', { limit: 50 }).catch(() => undefined);
  if (page === undefined) return;

  const skewMs = Math.abs(page.now - Date.now());
  const aheadMs = Math.max(0, ...page.sessions.map(({ clockAheadMs }) => clockAheadMs));
  const remedy = 'Turn on automatic time on each machine that runs agents or the monitor.';
  if (skewMs > MAX_CLOCK_SKEW_MS) {
    yield warning(`this machine and the monitor differ by ${formatDuration(skewMs)}`, remedy);
  } else if (aheadMs > MAX_CLOCK_SKEW_MS) {
    yield warning(`an Event was timestamped ${formatDuration(aheadMs)} in the future`, remedy);
  } else yield ok('the clock agrees with the monitor and the latest Events');
}

/** Reports the last week's tokens and prices that are unknown, and so missing from every total. */
export async function* checkUsage({ monitor }: DoctorContext): AsyncGenerator<Finding> {
  if (monitor === undefined) return;
  const api = createClient({ ...monitor, fetch: nodeFetch });
  const query = { by: 'agent', since: Date.now() - WEEK_MS } as const;
  const usage = await api.call('GET /api/usage', query).catch(() => undefined);
  for (const { key, turnsWithoutTokens } of usage?.rows ?? []) {
    if (turnsWithoutTokens === 0) continue;
    yield warning(
      `${formatCount(turnsWithoutTokens, 'turn')} of ${key} in the last week reported no tokens`,
      "That's normal for a turn that failed or was stopped early. Otherwise, update aepkit.",
    );
  }
  const models = usage?.unpriced.flatMap(({ model }) => model ?? []) ?? [];
  if (models.length === 0) return;
  yield warning(
    `costs leave out these models, which have no price: ${models.join(', ')}`,
    'Add your prices to the settings file. For an example, run: aep usage --explain',
  );
}

import { errorCode } from '@aepkit/utils/files';

import { ConformanceError, Skipped } from './errors.js';
import { EVENT_CHECKS } from './event-checks.js';
import type { Message } from './expect.js';
import { type Check, Probe, type Target } from './probe.js';
import { SOCKET_CHECKS } from './socket-checks.js';

/** Result of one check. */
export interface CheckResult extends Omit<Check, 'run'> {
  readonly result: 'passed' | 'failed' | 'skipped';
  /** Why it failed or was skipped. It can contain text of the endpoint. */
  readonly detail?: string;
}

/**
 * Runs all checks, one after the other, and yields their results. The checks store Events of the
 * agent `aep-conformance` at the endpoint.
 *
 * @throws {@link ConformanceError} `unreachable`, `not-admitted`
 */
export async function* checkEndpoint(target: Target): AsyncGenerator<CheckResult> {
  const discovery = await discover(target);
  for (const check of [...EVENT_CHECKS, ...SOCKET_CHECKS]) {
    yield await runCheck(check, new Probe(target, discovery));
  }
}

async function runCheck({ run, ...check }: Check, probe: Probe): Promise<CheckResult> {
  try {
    await run(probe);
    return { ...check, result: 'passed' };
  } catch (error) {
    const result = error instanceof Skipped ? 'skipped' : 'failed';
    return { ...check, result, detail: describeError(error) };
  } finally {
    probe.close();
  }
}

/**
 * Returns the discovery document, in which the endpoint lists its routes. An empty POST tests the
 * token.
 */
async function discover(target: Target): Promise<Message | undefined> {
  // A probe takes its routes from the discovery document, which is not loaded yet. So this probe
  // gets a stand-in with the only route that it needs.
  const probe = new Probe(target, { endpoints: { events: 'events' } });
  const [document, post] = await Promise.all([probe.get(probe.url('events')), probe.post([])])
    .catch((cause: unknown) => {
      const message = `cannot reach ${target.url}: ${describeError(cause)}`;
      throw new ConformanceError('unreachable', message, { cause });
    })
    .finally(() => probe.close());

  // A missing right says nothing about the endpoint, but would fail nearly all checks.
  if (post.status === 401 || post.status === 403) {
    throw new ConformanceError('not-admitted', `${target.url} answered ${post.status}`);
  }
  return document.body;
}

/** `fetch` puts the reason into the cause of its error. That cause may have only a code. */
function describeError(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const cause = error.cause instanceof Error ? error.cause : error;
  return cause.message === '' ? (errorCode(cause) ?? cause.name) : cause.message;
}

import { CliError, EXIT } from '../command.js';
import { causeOf, notReached } from '../endpoint.js';
import { DELIVERY_CHECKS } from './delivery-checks.js';
import { type Check, type Message, Probe, Skipped, type Target } from './probe.js';
import { REQUEST_CHECKS } from './request-checks.js';
import { SOCKET_CHECKS } from './socket-checks.js';

/** Result of one check. */
export interface CheckResult extends Omit<Check, 'run'> {
  readonly result: 'passed' | 'failed' | 'skipped';
  /** Why it failed or was skipped. */
  readonly detail?: string;
}

/** Runs all checks, one after the other. Throws CliError if the endpoint does not answer, or does not let the checks in. */
export async function* runChecks(target: Target): AsyncGenerator<CheckResult> {
  const discovery = await discover(target);
  for (const { run, ...check } of [...REQUEST_CHECKS, ...DELIVERY_CHECKS, ...SOCKET_CHECKS]) {
    const probe = new Probe(target, discovery);
    try {
      await run(probe);
      yield { ...check, result: 'passed' };
    } catch (error) {
      yield { ...check, result: error instanceof Skipped ? 'skipped' : 'failed', detail: causeOf(error) };
    } finally {
      probe.close();
    }
  }
}

async function discover(target: Target): Promise<Message | undefined> {
  const probe = new Probe(target, { endpoints: { events: 'events' } });
  const [document, post] = await Promise.all([probe.request(probe.url('events')), probe.post([])])
    .catch((error: unknown) => {
      throw new CliError(notReached(target.url, causeOf(error)));
    })
    .finally(() => probe.close());
  // A missing right says nothing about the endpoint, but would fail nearly all checks.
  if ([401, 403].includes(post.status)) throw new CliError(`${target.url} answered ${post.status}. Set AEP_TOKEN to a token that may emit, observe and control`, EXIT.usage);
  return document.body;
}

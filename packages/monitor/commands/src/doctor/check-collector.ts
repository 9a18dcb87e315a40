// `aep doctor`'s check of a collector or relay that runs where it expects the monitor.
import { localUrl } from '@aepkit/access/internal/owner-token';
import { type Address, findEndpoint } from '@aepkit/commands';
import {
  describeCollector,
  describeWatching,
  findRunningServer,
} from '@aepkit/history/storage/running-server';
import { type Finding, ok, problem } from '@aepkit/plugin/doctor';
import { ownString } from '@aepkit/utils';

import { request, RequestError } from '../client/api.js';
import type { MonitorContext } from '../context.js';

/** Anything may be listening on the monitor's port, so don't wait long for it. */
const PROBE_TIMEOUT_MS = 2000;
const TIMEOUT_MS = 10_000;

export interface Collector extends Address {
  /** How to get a monitor as well. */
  readonly advice: string;
}

/** Looks in the data folder, at `AEP_URL` and on the monitor's port. */
export async function findCollector(context: MonitorContext): Promise<Collector | undefined> {
  const { data, host, port } = context.settings();
  const running = await findRunningServer(data);
  if (running?.isCollector === true) {
    return { ...running, advice: `Right now, ${describeCollector(running, data)}` };
  }
  if (running !== undefined && context.usesOwnServer()) return undefined;

  try {
    const address = context.usesOwnServer()
      ? {
          url: localUrl(`http://${host.includes(':') ? `[${host}]` : host}:${port}`),
          token: undefined,
        }
      : await (await findEndpoint(context, {})).getAddress();
    const health = await request(context, address, 'healthz', { timeoutMs: PROBE_TIMEOUT_MS });
    const failure = await findFailure(context, address, 'api/sessions?limit=1');
    if (ownString(health, 'version') === undefined || failure?.cause.status !== 404) {
      return undefined;
    }
    return { ...address, advice: describeWatching(address.url) };
  } catch {
    // The monitor's checks say what's wrong with the address.
    return undefined;
  }
}

export async function checkCollector(
  context: MonitorContext,
  collector: Collector,
): Promise<Finding> {
  const notReady = await findFailure(context, collector, 'readyz');
  if (notReady !== undefined) return problem(notReady.message, 'See its log for details.');
  // A token may lack the scope to read, so only an unknown one is a problem.
  const refusal = await findFailure(context, collector, 'stream?live=0');
  return collector.token !== undefined && refusal?.cause.status === 401
    ? problem(refusal.message, 'Check AEP_TOKEN.')
    : ok(`ready at ${collector.url}`);
}

async function findFailure(
  context: MonitorContext,
  address: Address,
  path: string,
): Promise<RequestError | undefined> {
  try {
    await request(context, address, path, { timeoutMs: TIMEOUT_MS });
    return undefined;
  } catch (error) {
    if (error instanceof RequestError) return error;
    throw error;
  }
}

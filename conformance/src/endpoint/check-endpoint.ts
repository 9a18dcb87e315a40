import { checkDuration, isInstance, ownString, rootCause, sanitizeLine } from '@aepkit/utils';
import { errorCode } from '@aepkit/utils/files';
import { describeBadPort } from '@aepkit/utils/http';

import { CONTROL_CHECKS } from './control-checks.js';
import { DELIVERY_CHECKS } from './delivery-checks.js';
import { ConformanceError, Skipped, Warning } from './errors.js';
import type { Message } from './expect.js';
import { HTTP_CHECKS } from './http-checks.js';
import { type Check, type Endpoint, Probe, type ResolvedTarget } from './probe.js';
import { REPLAY_CHECKS } from './replay-checks.js';
import { SOCKET_CHECKS, SURVIVAL_CHECK } from './socket-checks.js';
import type { CheckResult, Target } from './target.js';

const CHECKS = [
  HTTP_CHECKS,
  DELIVERY_CHECKS,
  REPLAY_CHECKS,
  SOCKET_CHECKS,
  CONTROL_CHECKS,
  SURVIVAL_CHECK,
].flat();

const DEFAULT_TIMEOUT_MS = 10_000;
const MAX_DETAIL_LENGTH = 1_000;

/**
 * Runs the checks in order and yields their results. They leave Events from the agent
 * `aep-conformance` at the endpoint, in sessions that start with `conformance-`.
 *
 * Rounding an integer above 2^53 inside `data` is only a warning.
 *
 * @throws {@link ConformanceError} if the endpoint is unreachable or rejects the token, or `only`
 * names an unknown check
 * @throws TypeError if the URL is invalid
 * @throws RangeError if the timeout is invalid
 */
export async function* checkEndpoint(options: Target): AsyncGenerator<CheckResult> {
  const target = resolveTarget(options);
  const checks = selectChecks(target.only);
  const endpoint: Endpoint = { target, discovery: await discover(target) };
  for (const check of checks) yield await runCheck(check, new Probe(endpoint));
}

function resolveTarget({ url, timeoutMs = DEFAULT_TIMEOUT_MS, ...target }: Target): ResolvedTarget {
  const base = URL.parse(url);
  if (base === null || !['http:', 'https:'].includes(base.protocol)) {
    throw new TypeError('url must be a full URL that starts with http or https');
  }
  checkDuration('timeoutMs', timeoutMs);
  // Without a trailing slash, relative routes would replace a prefix such as `/aep`.
  base.pathname = base.pathname.replace(/\/?$/, '/');
  return { ...target, url: base.href, timeoutMs };
}

function selectChecks(only: readonly string[] | undefined): readonly Check[] {
  const names = CHECKS.map(({ name }) => name);
  const unknownName = only?.find((name) => !names.includes(name));
  if (unknownName !== undefined) {
    const message = `unknown check ${unknownName}. Choose from: ${names.join(', ')}`;
    throw new ConformanceError('unknown-check', message);
  }
  return CHECKS.filter(({ name }) => only?.includes(name) ?? true);
}

async function runCheck({ run, ...check }: Check, probe: Probe): Promise<CheckResult> {
  try {
    await run(probe);
    return { ...check, result: 'passed' };
  } catch (error) {
    return { ...check, result: resultOf(error), detail: describeError(error) };
  } finally {
    probe.close();
  }
}

function resultOf(error: unknown): CheckResult['result'] {
  if (error instanceof Skipped) return 'skipped';
  return error instanceof Warning ? 'warning' : 'failed';
}

/** Fetches the discovery document, and tests the token with an empty POST. */
async function discover(target: ResolvedTarget): Promise<Message | undefined> {
  // Probes get their routes from the discovery document, so bootstrap this one with a stub.
  const probe = new Probe({ target, discovery: { endpoints: { events: 'events' } } });
  const [document, post] = await Promise.all([probe.get(probe.url('events')), probe.post([])])
    .catch((cause: unknown) => {
      const message = `cannot reach ${target.url}: ${describeError(cause)}`;
      throw new ConformanceError('unreachable', message, { cause });
    })
    .finally(() => probe.close());

  // A missing permission would fail almost every check without saying anything about conformance.
  if (post.status === 401 || post.status === 403) {
    const summary = `${target.url} answered ${post.status}`;
    const detail = sanitizeLine(ownString(post.body, 'detail') ?? '', MAX_DETAIL_LENGTH);
    throw new ConformanceError('not-admitted', detail === '' ? summary : `${summary}: ${detail}`);
  }
  return document.body;
}

/** `fetch` hides the real reason in `cause`, which may have a code but no message. */
function describeError(error: unknown): string {
  if (!isInstance(error, Error)) return String(error);
  const cause = rootCause(error);
  return cause.message === ''
    ? (errorCode(cause) ?? cause.name)
    : (describeBadPort(cause) ?? cause.message);
}

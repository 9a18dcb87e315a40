import { Command } from '@commander-js/extra-typings';

import { CliError, EXIT, type FlagsOf, positive, TOKEN_FLAG } from '../command.js';
import { EVENT_CHECKS } from '../conformance/event-checks.js';
import { type Check, type Message, Probe, Skipped, type Target } from '../conformance/probe.js';
import { SOCKET_CHECKS } from '../conformance/socket-checks.js';
import { causeOf, endpointOf, findEndpoint, notReached } from '../endpoint.js';
import { clip, escapeText, paint, print, say } from '../terminal.js';

const AFTER_HELP = `
The checks store Events of the agent aep-conformance, so prefer an endpoint that you can throw away.
The token needs the scopes emit, observe and control. Exit code 1 means that a check failed.

Example: aep conformance http://127.0.0.1:8787`;

/** `aep conformance`. */
export const conformanceCommand = new Command('conformance')
  .description('Check whether a server follows AEP 0.1, using only its public routes.')
  .argument('<url>', 'Base URL of the endpoint, without /events')
  .option(
    '--token <token>',
    'Token for a test server. Other users can see command lines, so prefer AEP_TOKEN',
  )
  .option(...TOKEN_FLAG)
  .option('--exhaust', 'Also overfill the replay buffer. This can evict other Events')
  .option('--timeout <seconds>', 'Longest wait for each answer, at most 3600', positive, 10)
  .option('--json', 'Print the report as a JSON object')
  .addHelpText('after', AFTER_HELP);
conformanceCommand.action(checkEndpoint);

async function checkEndpoint(
  url: string,
  { token, json, exhaust, timeout, ...flags }: FlagsOf<typeof conformanceCommand>,
): Promise<void> {
  if (token !== undefined) {
    say('aep: warning: other users of this machine can see --token. Prefer AEP_TOKEN');
  }
  const endpoint =
    token === undefined ? await findEndpoint({ ...flags, url }) : { ...endpointOf(url), token };
  const checks: CheckResult[] = [];
  const counts = { passed: 0, failed: 0, skipped: 0 };
  const labels = {
    passed: paint.green('ok  '),
    failed: paint.red('FAIL'),
    skipped: paint.dim('skip'),
  };
  for await (const check of runChecks({
    ...endpoint,
    exhaust: exhaust === true,
    timeoutMs: Math.min(timeout, 3600) * 1000,
  })) {
    checks.push(check);
    counts[check.result] += 1;
    if (json === true) continue;
    await print(
      `${labels[check.result]}  ${check.name.padEnd(14)}  ${check.rule} ${paint.dim(`(${check.section})`)}`,
    );
    if (check.detail !== undefined) {
      await print(`${' '.repeat(22)}${clip(escapeText(check.detail), 700)}`);
    }
  }
  await print(
    json === true
      ? JSON.stringify({ url: endpoint.url, ...counts, checks })
      : `\n${counts.passed} passed, ${counts.failed} failed, ${counts.skipped} skipped`,
  );
  if (counts.failed > 0) process.exitCode = EXIT.failure;
}

/** Result of one check. */
interface CheckResult extends Omit<Check, 'run'> {
  readonly result: 'passed' | 'failed' | 'skipped';
  /** Why it failed or was skipped. */
  readonly detail?: string;
}

/**
 * Runs all checks, one after the other. Throws CliError if the endpoint does not answer, or does
 * not let the checks in.
 */
export async function* runChecks(target: Target): AsyncGenerator<CheckResult> {
  const discovery = await discover(target);
  for (const { run, ...check } of [...EVENT_CHECKS, ...SOCKET_CHECKS]) {
    const probe = new Probe(target, discovery);
    try {
      await run(probe);
      yield { ...check, result: 'passed' };
    } catch (error) {
      yield {
        ...check,
        result: error instanceof Skipped ? 'skipped' : 'failed',
        detail: causeOf(error),
      };
    } finally {
      probe.close();
    }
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
  const [document, post] = await Promise.all([probe.request(probe.url('events')), probe.post([])])
    .catch((error: unknown) => {
      throw new CliError(notReached(target.url, causeOf(error)));
    })
    .finally(() => probe.close());
  // A missing right says nothing about the endpoint, but would fail nearly all checks.
  if ([401, 403].includes(post.status)) {
    throw new CliError(
      `${target.url} answered ${post.status}. Set AEP_TOKEN to a token that may emit, observe and control`,
      EXIT.usage,
    );
  }
  return document.body;
}

import {
  checkEndpoint,
  type CheckResult,
  ConformanceError,
  type Target,
} from '@aepkit/conformance/endpoint';
import { AGENT, SESSION_PREFIX } from '@aepkit/conformance/internal';
import { formatCount } from '@aepkit/utils';
import { Command } from '@commander-js/extra-typings';

import {
  CliError,
  collect,
  EXIT,
  type FlagsOf,
  secondsParser,
  TOKEN_FLAG,
  UsageError,
} from './command.js';
import { describeCause, describeUnreachable } from './connection-errors.js';
import type { Context } from './context.js';
import { findEndpoint } from './endpoint.js';
import { clip, escapeText, paint } from './terminal.js';

const MAX_TIMEOUT_S = 3600;
const MAX_DETAIL_COLUMNS = 700;
const LABEL_COLUMNS = 4;
const NAME_COLUMNS = 14;
const GAP = '  ';
/** Aligns a detail with the rule above it. */
const DETAIL_INDENT = ' '.repeat(LABEL_COLUMNS + NAME_COLUMNS + 2 * GAP.length);

const AFTER_HELP = `
The checks store Events from the agent ${AGENT}, so use a disposable endpoint if you can.
Those that the caller has no right to run are skipped. Exit code 1 means that a check failed.
A warning is about something that the specification allows, but doesn't recommend.

Examples: aep conformance
          aep conformance http://127.0.0.1:9000`;

export function conformanceCommand(context: Context) {
  const command = new Command('conformance')
    .description('Check whether a server follows AEP 0.1, using only its public routes.')
    .argument('[url]', 'Base URL, without /events (default: AEP_URL, or your collector)')
    .option(
      '--token <token>',
      'Token for a test server. Other users can see command lines, so prefer AEP_TOKEN',
    )
    .option(...TOKEN_FLAG)
    .option('--only <check>', 'Run only this check (repeatable)', collect)
    .option('--exhaust', 'Also overfill the replay buffer. This can evict other Events')
    .option(
      '--timeout <duration>',
      'Timeout for each response: seconds, or a duration such as 90s or 2m',
      secondsParser(MAX_TIMEOUT_S),
      10,
    )
    .option('--json', 'Print the report as a JSON object')
    .addHelpText('after', AFTER_HELP);
  command.action((url, flags) => conformance(context, url, flags));
  return command;
}

async function conformance(
  context: Context,
  url: string | undefined,
  { token, json, exhaust, only, timeout, ...flags }: FlagsOf<typeof conformanceCommand>,
): Promise<void> {
  if (token !== undefined) {
    context.say('aep: warning: other users of this machine can see --token. Prefer AEP_TOKEN');
  }
  const found = await findEndpoint(context, { ...flags, url });
  const endpoint = { url: found.url, token: token ?? (await found.getAddress()).token };
  const timeoutMs = timeout * 1000;

  const checks: CheckResult[] = [];
  const counts = { passed: 0, warning: 0, failed: 0, skipped: 0 };
  for await (const check of runChecks(context, {
    ...endpoint,
    skipsTokenChecks: token === undefined && found.hasLocalKey === true,
    beforeRequest: found.getAddress,
    exhaust: exhaust === true,
    only,
    timeoutMs,
  })) {
    checks.push(check);
    counts[check.result] += 1;
    if (json !== true) await context.print(formatResult(check));
  }

  await context.print(
    json === true
      ? JSON.stringify({ url: endpoint.url, ...counts, checks })
      : `\n${counts.passed} passed, ${formatCount(counts.warning, 'warning')}, ${counts.failed} failed, ${counts.skipped} skipped`,
  );
  if (counts.failed > 0) context.exitCode = EXIT.failure;
  await describeLeftovers(context, endpoint.url);
}

async function describeLeftovers(context: Context, url: string): Promise<void> {
  context.say('');
  context.say('The checks sent bad requests on purpose, which the server may report.');
  context.say(`They left sessions named ${SESSION_PREFIX}*, from the agent ${AGENT}.`);
  const command = `aep history delete --agent ${AGENT}`;
  const owner = await context.local?.findOwner(url);
  if (owner === undefined || (await context.local?.hasHistory()) !== true) {
    context.say('A relay or a collector drops them as it makes room.');
    if (owner === undefined) context.say(`A monitor's owner can remove them with: ${command}`);
    return;
  }
  // Without `--url`, the command would go to `AEP_URL`.
  const flag = context.getEnv('AEP_URL') === undefined ? '' : ` --url ${owner.url}`;
  context.say(`To remove them, run: ${command}${flag}`);
}

async function* runChecks(context: Context, target: Target): AsyncGenerator<CheckResult> {
  try {
    yield* checkEndpoint(target);
  } catch (error) {
    if (!(error instanceof ConformanceError)) throw error;
    if (error.code === 'unknown-check') throw new UsageError(error.message);
    if (error.code !== 'unreachable') throw error;
    throw new CliError(describeUnreachable(context, target.url, describeCause(error.cause)));
  }
}

function formatResult({ name, rule, section, result, detail }: CheckResult): string[] {
  const labels = {
    passed: paint.green('ok  '),
    warning: paint.yellow('warn'),
    failed: paint.red('FAIL'),
    skipped: paint.dim('skip'),
  };
  const description = `${rule} ${paint.dim(`(${section})`)}`;
  const heading = [labels[result], name.padEnd(NAME_COLUMNS), description].join(GAP);
  if (detail === undefined) return [heading];
  return [heading, DETAIL_INDENT + clip(escapeText(detail), MAX_DETAIL_COLUMNS)];
}

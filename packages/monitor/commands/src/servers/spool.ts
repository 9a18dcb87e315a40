import { basename } from 'node:path';

import { EXAMPLE_AGENT } from '@aepkit/agents/example';
import { spoolFolder } from '@aepkit/agents/folders';
import {
  deliverSpool,
  findHookTarget,
  findSpools,
  readSpoolStats,
} from '@aepkit/agents/hook-client';
import {
  CliError,
  describeUnreachable,
  escapeText,
  resolveEndpoint,
  URL_FLAG,
  UsageError,
} from '@aepkit/commands';
import { describeCollector, findRunningServer } from '@aepkit/history/storage/running-server';
import { openSpool, SpoolError } from '@aepkit/spool';
import { hasLines } from '@aepkit/spool/internal';
import { formatCount } from '@aepkit/utils';
import { Command } from '@commander-js/extra-typings';

import { mayBeSandboxed, SANDBOX_ADVICE } from '../client/sandbox.js';
import type { MonitorContext } from '../context.js';
import { requireMonitor } from './wrong-server.js';

export function monitorStatusCommand(context: MonitorContext) {
  return new Command('status')
    .summary('Show whether the monitor is running.')
    .description('Show whether the monitor is running, and how many hook calls are waiting for it.')
    .option('--json', 'Print one JSON object for each monitor that has a spool')
    .action(async (flags) => {
      context.say(await describeMonitor(context));
      await printSpoolStatus(context, flags);
    });
}

export function flushCommand(context: MonitorContext) {
  return new Command('flush')
    .summary('Deliver queued hook calls now.')
    .description(
      'Deliver the hook calls that are queued for a monitor now. Your own monitor picks them up automatically.',
    )
    .option(...URL_FLAG)
    .addHelpText('after', '\nExample: aep monitor flush --url https://events.example')
    .action((options) => flushSpool(context, options));
}

/** Applies to each request. */
const FLUSH_TIMEOUT_MS = 30_000;
/**
 * `findHookTarget` needs an agent to build its route. Any will do, because all agents share one
 * spool and every hook route accepts its records.
 */
const ANY_AGENT = EXAMPLE_AGENT.name;

async function describeMonitor(context: MonitorContext): Promise<string> {
  const { data } = context.settings();
  const running = await findRunningServer(data);
  if (running?.isCollector === true) {
    return `The monitor isn't running: ${describeCollector(running, data)}`;
  }
  if (running !== undefined) return `The monitor is running at ${running.url}`;
  return mayBeSandboxed(context)
    ? SANDBOX_ADVICE
    : "The monitor isn't running. To start it, run: aep monitor start";
}

/** Prints how many calls are queued for each monitor. */
async function printSpoolStatus(
  context: MonitorContext,
  { json }: { readonly json?: boolean },
): Promise<void> {
  const spools = await findSpools(context.settings().data);
  for (const { target, path } of spools) {
    const stats = await readSpoolStats(path).catch((error: unknown) => {
      if (!(error instanceof SpoolError)) throw error;
      context.say(`aep: ${error.message}`);
    });
    if (stats === undefined) continue;
    if (json === true) await context.print(JSON.stringify({ target, ...stats }));
    else if (stats.lines + stats.dropped > 0) {
      const dropped = stats.dropped > 0 ? `, ${stats.dropped} dropped` : '';
      const calls = formatCount(stats.lines, 'hook call');
      await context.print(`${escapeText(target)}: ${calls} waiting${dropped}`);
    }
  }
  if (spoolFolder() === undefined) context.say('the spool is turned off: AEP_SPOOL=off');
}

async function flushSpool(
  context: MonitorContext,
  options: { readonly url?: string },
): Promise<void> {
  if (context.usesOwnServer(options)) await requireMonitor(context);
  const configuredUrl = options.url ?? context.getEnv('AEP_URL');
  const url =
    configuredUrl === undefined ? 'your monitor' : resolveEndpoint(context, configuredUrl).url;
  // Only set AEP_URL for --url. Without it, hooks use the data folder's socket and spool.
  const target = await findHookTarget(
    ANY_AGENT,
    options.url === undefined ? context.env : { ...context.env, AEP_URL: url },
  );
  if (target.spool === undefined) {
    throw new UsageError('the spool is turned off: AEP_SPOOL=off. Unset that variable');
  }
  if (!hasLines(target.spool)) {
    context.say(`no hook calls are waiting for ${url}`);
    return;
  }

  const spool = await openSpool({ path: target.spool });
  const { delivered, busy } = await deliverSpool(
    spool,
    { ...target, timeoutMs: FLUSH_TIMEOUT_MS },
    Infinity,
  ).catch((error: unknown) => {
    throw error instanceof Error && 'syscall' in error
      ? new CliError(describeUnreachable(context, url, error.message))
      : error;
  });
  if (busy) {
    throw new CliError(
      `another process is delivering ${basename(target.spool)}. To see what's left, run: aep monitor status`,
    );
  }
  context.say(`${delivered} delivered to ${url}`);
}

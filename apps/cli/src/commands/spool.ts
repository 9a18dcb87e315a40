// A spool is a queue on disk. The hook command puts its calls there if no collector answers.
import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { basename, join } from 'node:path';

import { hookFolder, spoolFolder } from '@aepkit/config/folders';
import { deliverSpool, findHookTarget } from '@aepkit/hook-client';
import { hasLines, openSpool, SpoolError, type SpoolStats } from '@aepkit/spool';
import { Command } from '@commander-js/extra-typings';

import { CliError, EXIT, URL_FLAG } from '../command.js';
import { endpointOf, notReached } from '../endpoint.js';
import { userSettings } from '../installation.js';
import { escapeText, print, say } from '../terminal.js';

/** `aep spool`. */
export const spoolCommand = new Command('spool').description(
  'Show or deliver hook calls that wait for a collector.',
);

spoolCommand
  .command('status', { isDefault: true })
  .description(
    'Show how many calls wait for each collector, and how many were dropped because the spool was full.',
  )
  .option('--json', 'Print one JSON object per collector')
  .allowExcessArguments()
  .action((flags, { args: [extra] }) => {
    if (extra === undefined) return spoolStatus(flags);
    // As the default command, `status` also gets the misspelt names of the others.
    const problem =
      spoolCommand.args[0] === 'status'
        ? `too many arguments for 'status': ${extra}`
        : `unknown command '${extra}' (spool has: status, flush)`;
    return spoolCommand.error(`error: ${escapeText(problem)}`);
  });

spoolCommand
  .command('flush')
  .description(
    'Deliver the calls that wait for one collector now. Your own collector takes its calls automatically.',
  )
  .option(...URL_FLAG)
  .addHelpText('after', '\nExample: aep spool flush --url https://events.example')
  .action(flushSpool);

/** Timeout of one request, in milliseconds. */
const FLUSH_TIMEOUT_MS = 30_000;
/**
 * `findHookTarget` needs an agent for its route. Any will do: the calls of all agents wait in one
 * spool, and every hook route accepts them.
 */
const ANY_AGENT = 'claude-code';

/** Shows the number of calls that wait for each collector. */
async function spoolStatus({ json }: { readonly json?: boolean }): Promise<void> {
  const spools = await findSpools(userSettings().data);
  for (const [target, path] of spools) {
    const stats = await statsOf(path).catch((error: unknown) => {
      if (!(error instanceof SpoolError)) throw error;
      say(`aep: ${error.message}`);
    });
    if (stats === undefined) continue;
    const line = `${escapeText(target)}  ${stats.lines} waiting  ${stats.bytes} bytes  ${stats.dropped} dropped`;
    await print(json === true ? JSON.stringify({ target, ...stats }) : line);
  }
  if (spools.length === 0) {
    say(
      spoolFolder() === undefined
        ? 'the spool is turned off: AEP_SPOOL=off'
        : 'no hook calls are waiting',
    );
  }
}

/**
 * Returns the spools of this user. The spool in the data folder has the target `collector`. Other
 * targets are named after a URL, such as `local-8787`.
 */
export async function findSpools(
  data: string,
): Promise<readonly (readonly [target: string, path: string])[]> {
  const root = spoolFolder();
  if (root === undefined) return [];
  const own = join(hookFolder(data), 'spool');
  const names = await readdir(join(root, 'hooks')).catch((): string[] => []);
  return [
    ...(existsSync(own) ? [['collector', own] as const] : []),
    ...names.sort().map((name) => [name, join(root, 'hooks', name)] as const),
  ];
}

/** Returns how many calls wait in a spool. Throws SpoolError. */
export async function statsOf(path: string): Promise<SpoolStats> {
  return (await openSpool({ path })).stats();
}

/** Delivers the calls that wait for one collector. */
async function flushSpool(options: { readonly url?: string }): Promise<void> {
  const { url } = endpointOf(options.url);
  // Set AEP_URL only for --url: without it, hooks use the socket and the spool of the data folder.
  const target = await findHookTarget(
    ANY_AGENT,
    options.url === undefined ? process.env : { ...process.env, AEP_URL: url },
  );
  if (target.spool === undefined) {
    throw new CliError('the spool is turned off: AEP_SPOOL=off. Unset that variable', EXIT.usage);
  }
  if (!hasLines(target.spool)) {
    say(`no hook calls are waiting for ${url}`);
    return;
  }
  const spool = await openSpool({ path: target.spool });
  const { delivered, busy } = await deliverSpool(
    spool,
    { ...target, timeoutMs: FLUSH_TIMEOUT_MS },
    Infinity,
  ).catch((error: unknown) => {
    throw error instanceof Error && 'syscall' in error
      ? new CliError(notReached(url, error.message))
      : error;
  });
  if (busy) {
    throw new CliError(
      `another process is delivering ${basename(target.spool)}. To see what is left, run: aep spool`,
    );
  }
  say(`${delivered} delivered to ${url}`);
}

import { Command } from '@commander-js/extra-typings';

import { EXIT, type FlagsOf, withExitCode } from '../command.js';
import type { CheckResult } from '../conformance/run-checks.js';
import { endpointOf, findEndpoint } from '../endpoint.js';
import { positive, TOKEN_FLAG } from '../flags.js';
import { clip, escapeText, paint, print, say } from '../terminal.js';

const AFTER_HELP = `
The checks store Events of the agent aep-conformance, so prefer an endpoint that you can throw away.
The token needs the scopes emit, observe and control. Exit code 1 means that a check failed.

Example: aep conformance http://127.0.0.1:8787`;

/** `aep conformance`. */
export const conformanceCommand = new Command('conformance')
  .description('Check whether a server follows AEP 0.1, using only its public routes.')
  .argument('<url>', 'Base URL of the endpoint, without /events')
  .option('--token <token>', 'Token for a test server. Other users can see command lines, so prefer AEP_TOKEN')
  .option(...TOKEN_FLAG)
  .option('--exhaust', 'Also overfill the replay buffer. This can evict other Events')
  .option('--timeout <seconds>', 'Longest wait for each answer', positive, 10)
  .option('--json', 'Print the report as a JSON object')
  .addHelpText('after', AFTER_HELP);
conformanceCommand.action(withExitCode(checkEndpoint));

async function checkEndpoint(url: string, { token, json, exhaust, timeout, ...flags }: FlagsOf<typeof conformanceCommand>): Promise<number> {
  if (token !== undefined) say('aep: warning: other users of this machine can see --token. Prefer AEP_TOKEN');
  const endpoint = token === undefined ? await findEndpoint({ ...flags, url }) : { ...endpointOf(url), token };
  const { runChecks } = await import('../conformance/run-checks.js');
  const checks: CheckResult[] = [];
  const counts = { passed: 0, failed: 0, skipped: 0 };
  const labels = { passed: paint.green('ok  '), failed: paint.red('FAIL'), skipped: paint.dim('skip') };
  for await (const check of runChecks({ ...endpoint, exhaust: exhaust === true, timeoutMs: Math.min(timeout, 3600) * 1000 })) {
    checks.push(check);
    counts[check.result] += 1;
    if (json === true) continue;
    await print(`${labels[check.result]}  ${check.name.padEnd(14)}  ${check.rule} ${paint.dim(`(${check.section})`)}`);
    if (check.detail !== undefined) await print(`${' '.repeat(22)}${clip(escapeText(check.detail), 700)}`);
  }
  await print(json === true ? JSON.stringify({ url: endpoint.url, ...counts, checks }) : `\n${counts.passed} passed, ${counts.failed} failed, ${counts.skipped} skipped`);
  return counts.failed === 0 ? EXIT.ok : EXIT.failure;
}

import { formatCount } from '@aepkit/activity';
import { checkNotifySettings } from '@aepkit/collector/notify-settings';
import { collectorSettings, type CollectorValues, loadSettings } from '@aepkit/config';
import { Command } from '@commander-js/extra-typings';

import { EXIT, withExitCode } from '../command.js';
import { checkAgents, checkCalls } from '../doctor/agents.js';
import { checkClock, checkCollector, checkStart, checkUplink } from '../doctor/collector.js';
import { type Finding, type Findings, ok, problem, warning } from '../doctor/finding.js';
import { checkDisk, checkLeftovers, checkProxy } from '../doctor/machine.js';
import { SETTINGS_FILE, USER_SOURCES, usersCollector } from '../endpoint.js';
import { VERSION } from '../package-files.js';
import { escapeText, paint, print } from '../terminal.js';

/** `aep doctor`. */
export const doctorCommand = new Command('doctor')
  .description('Check agents, collector and machine, and say what to do about each problem.')
  .option('--json', 'Print one JSON object')
  .addHelpText('after', '\nIf there is a problem, the exit code is 1. Warnings do not count.\nExample: aep doctor')
  .action(withExitCode(doctor));

/** Checks by topic. */
const CHECKS: Readonly<Record<string, (values: CollectorValues) => Findings>> = {
  collector: checkCollector,
  uplink: checkUplink,
  start: checkStart,
  agents: checkAgents,
  calls: checkCalls,
  disk: checkDisk,
  clock: checkClock,
  proxy: checkProxy,
  leftovers: checkLeftovers,
};

const COLOURS = { ok: paint.green, warning: paint.yellow, problem: paint.red };

async function doctor({ json }: { readonly json?: boolean }): Promise<number> {
  const findings: (Finding & { readonly topic: string })[] = [];
  for await (const [topic, finding] of checkAll()) {
    findings.push({ topic, ...finding });
    if (json === true) continue;
    await print(`${COLOURS[finding.level](finding.level.padEnd(9))}${topic.padEnd(11)}${escapeText(finding.text)}`);
    if (finding.remedy !== undefined) await print(`${' '.repeat(20)}${paint.bold(escapeText(finding.remedy))}`);
  }
  const [problems = 0, warnings = 0] = ['problem', 'warning'].map((wanted) => findings.filter(({ level }) => level === wanted).length);
  await print(json === true ? JSON.stringify({ problems, warnings, findings }) : `\n${formatCount(problems, 'problem')}, ${formatCount(warnings, 'warning')}`);
  return problems === 0 ? EXIT.ok : EXIT.failure;
}

async function* checkAll(): AsyncGenerator<[topic: string, Finding]> {
  yield ['versions', ok(`aepkit ${VERSION}, Node.js ${process.versions.node}, ${process.platform} ${process.arch}`)];
  try {
    const { values, warnings } = loadSettings(collectorSettings, USER_SOURCES);
    checkNotifySettings(values);
    yield ['settings', ok(`valid. Their file is ${SETTINGS_FILE}`)];
    for (const text of warnings) yield ['settings', warning(text, 'To list all settings, run: aep config reference')];
  } catch (error) {
    yield ['settings', problem((error as Error).message, 'Correct this first: the other checks need your settings.')];
    return;
  }
  for (const [topic, check] of Object.entries(CHECKS)) {
    try {
      for await (const finding of check(usersCollector())) yield [topic, finding];
    } catch (error) {
      yield [topic, problem(`cannot be checked: ${(error as Error).message}`, 'Correct this, and run aep doctor again.')];
    }
  }
}

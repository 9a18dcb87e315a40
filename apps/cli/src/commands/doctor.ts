import { formatCount } from '@aepkit/activity';
import { checkNotifySettings } from '@aepkit/collector/notify-settings';
import { collectorSettings, type CollectorValues, configPath, loadSettings } from '@aepkit/config';
import { settingsFile } from '@aepkit/config/folders';
import { Command } from '@commander-js/extra-typings';

import { EXIT, withExitCode } from '../command.js';
import { checkAgents, checkCalls } from '../doctor/agents.js';
import { checkClock, checkCollector, checkStart, checkUplink } from '../doctor/collector.js';
import { type Finding, type Findings, ok, problem, warning } from '../doctor/finding.js';
import { checkDisk, checkLeftovers, checkProxy } from '../doctor/machine.js';
import { escapeText, painter, print } from '../terminal.js';
import { VERSION } from '../version.js';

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

type TopicFinding = Finding & { readonly topic: string };

async function doctor({ json }: { readonly json?: boolean }): Promise<number> {
  const findings: TopicFinding[] = [];
  for await (const finding of checkAll()) {
    findings.push(finding);
    if (json !== true) await show(finding);
  }
  const [problems = 0, warnings = 0] = ['problem', 'warning'].map((wanted) => findings.filter(({ level }) => level === wanted).length);
  await print(json === true ? JSON.stringify({ problems, warnings, findings }) : `\n${formatCount(problems, 'problem')}, ${formatCount(warnings, 'warning')}`);
  return problems === 0 ? EXIT.ok : EXIT.failure;
}

async function* checkAll(): AsyncGenerator<TopicFinding> {
  yield { topic: 'versions', ...ok(`aepkit ${VERSION}, Node.js ${process.versions.node}, ${process.platform} ${process.arch}`) };
  const { values, findings } = checkSettings();
  for (const finding of findings) yield { topic: 'settings', ...finding };
  if (values === undefined) return;
  for (const [topic, check] of Object.entries(CHECKS)) {
    try {
      for await (const finding of check(values)) yield { topic, ...finding };
    } catch (error) {
      yield { topic, ...problem(`cannot be checked: ${(error as Error).message}`, 'Correct this, and run aep doctor again.') };
    }
  }
}

function checkSettings(): { readonly values?: CollectorValues; readonly findings: readonly Finding[] } {
  const sources = { env: process.env, userConfig: settingsFile() };
  try {
    const { values, warnings } = loadSettings(collectorSettings, sources);
    checkNotifySettings(values);
    return { values, findings: [ok(`valid. Their file is ${configPath(sources) ?? settingsFile()}`), ...warnings.map((text) => warning(text, 'To list all settings, run: aep config reference'))] };
  } catch (error) {
    return { findings: [problem((error as Error).message, 'Correct this first: the other checks need your settings.')] };
  }
}

async function show({ topic, level, text, remedy }: TopicFinding): Promise<void> {
  const { green, yellow, red, bold } = painter(process.stdout);
  const paint = { ok: green, warning: yellow, problem: red }[level];
  await print(`${paint(level.padEnd(9))}${topic.padEnd(11)}${escapeText(text)}`);
  if (remedy !== undefined) await print(`${' '.repeat(20)}${bold(escapeText(remedy))}`);
}

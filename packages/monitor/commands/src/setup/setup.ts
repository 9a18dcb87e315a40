import {
  canHideFolders,
  describeProblem,
  hideFolders,
  hookStatus,
  installHooks,
} from '@aepkit/agents/hooks';
import { AGENT_VARIABLES } from '@aepkit/agents/running-agent';
import { findCollector, waitForCollector } from '@aepkit/collector/running';
import { dataSettings, loadSomeSettings, saveSettings } from '@aepkit/config';
import { privateFolders } from '@aepkit/config/folders';
import { collectorLog, launchCollector } from '@aepkit/hook-client';
import { lastingPaths } from '@aepkit/installation';
import { hookSettings } from '@aepkit/plugin-live/settings';
import { Command } from '@commander-js/extra-typings';

import { offerAddOns } from '../add-ons.js';
import { findAgents, paintedDiff } from '../agent-hooks.js';
import { connect } from '../api.js';
import { CliError, pastTime } from '../command.js';
import { findEndpoint } from '../endpoint.js';
import { importPast } from '../import/import-past.js';
import { HOOK_PROGRAM, installation, SETTINGS_FILE, USER_SOURCES } from '../installation.js';
import { choose } from '../prompts.js';
import { escapeText, print } from '../terminal.js';
import { printConsoleAddress } from './console.js';

/** `aep setup`. */
export const setupCommand = new Command('setup')
  .description('Connect your agents, and choose what aepkit stores.')
  // If a script pipes the answers in, the open pipe would keep this process running.
  .action(() => setup().finally(() => process.stdin.destroy()));

const YES_OR_NO = { y: 'Yes', n: 'No' };

/**
 * Asks which agents to connect, what to store, whether agents start the collector, whether to put
 * `aep` on the PATH, and which past to import. Each answer applies immediately.
 */
async function setup(): Promise<void> {
  const { values, origins } = loadSomeSettings({ ...dataSettings, ...hookSettings }, USER_SOURCES);
  await connectAgents(values.data);

  await chooseCapture(origins.capture === 'default' ? undefined : values.capture);

  const autostart =
    (await choose(
      'Should your agents start aepkit in the background if it does not run?',
      YES_OR_NO,
      values.autostart ? 'y' : 'n',
    )) === 'y';
  await saveSettings(hookSettings, SETTINGS_FILE, { autostart });
  await offerCommand();
  await print(`\nYour settings are in ${escapeText(SETTINGS_FILE)}`);
  if ((await findCollector(values.data)) === undefined) {
    if (!autostart) {
      const aep = await installation.commandName();
      await print(
        `Now start aepkit: ${aep}. To start it whenever you log in: ${aep} service install`,
      );
      return print(`Then bring in your past sessions: ${aep} import --from all`);
    }
    // Editors set such variables for people, too. Without a terminal, they would count.
    const env = Object.entries(process.env).filter(([name]) => !AGENT_VARIABLES.includes(name));
    await installation.keep();
    const { node, main } = lastingPaths();
    await launchCollector([node, main, 'collector'], Object.fromEntries(env));
    if (!(await waitForCollector(values.data))) {
      throw new CliError(`the collector did not start. Its log says why: ${collectorLog()}`);
    }
  }
  await offerImport();
  await print('aepkit runs. Open this address to see your agents:');
  await printConsoleAddress({});
}

/** @param current the setting `capture`. Undefined if the user has not chosen yet */
async function chooseCapture(current: string | undefined): Promise<void> {
  const preselected = { redacted: '1', full: '3' }[current ?? 'redacted'] ?? '2';
  const answer = await choose(
    'What should aepkit store?',
    {
      1: 'Readable prompts, commands and answers, without the secrets that it recognises (recommended)',
      2: 'Names and numbers only',
      3: 'Everything, unchanged: also keys, tokens and passwords',
    },
    preselected,
  );
  // Answer 2 keeps a stricter level, such as `none`.
  if (answer === '2' && preselected === '2') return;
  const capture = { 1: 'redacted', 2: 'default', 3: 'full' }[answer] ?? 'default';
  await saveSettings(hookSettings, SETTINGS_FILE, { capture });
}

async function connectAgents(data: string): Promise<void> {
  const found = await findAgents();
  if (found.length === 0) {
    await print('No agent was found on this machine. Install one, and run this command again.');
  }
  for (const { agent, title, file, hooks, outdated, problems } of found) {
    if (hooks.length > 0 && !outdated && problems.length === 0) {
      await print(`${title} has its hooks`);
    } else await offerHooks(agent, `Connect ${title}? This adds hooks to ${file}`, data);
    await offerHiding(agent, privateFolders(data));
    await offerAddOns(agent);
  }
}

async function offerHiding(agent: string, folders: readonly string[]): Promise<void> {
  const { title, file, hooks } = await hookStatus(agent);
  if (hooks.length === 0 || !(await canHideFolders(agent, folders))) return;
  const answer = await choose(
    `Hide the history and the settings of aepkit from ${title} and its sandbox? This adds rules to ${file}`,
    { ...YES_OR_NO, s: 'Show the change first' },
    'y',
  );
  if (answer === 'n') return;
  const change = await hideFolders(agent, { folders, dryRun: answer === 's' });
  if (answer === 'y') {
    return print('Hidden. An agent that runs any code outside of a sandbox can still read them.');
  }
  await print(paintedDiff(change));
  await offerHiding(agent, folders);
}

async function offerHooks(agent: string, question: string, data: string): Promise<void> {
  const answer = await choose(question, { ...YES_OR_NO, s: 'Show the change first' }, 'y');
  if (answer === 'n') return;
  // `holdS` is how long a permission prompt waits for an answer in aepkit. Keep the value of the
  // installed hooks.
  const change = await installHooks(agent, {
    program: HOOK_PROGRAM,
    installation,
    data,
    holdS: (await hookStatus(agent)).holdS,
    dryRun: answer === 's',
  });
  if (answer === 's') {
    await print(paintedDiff(change));
    return offerHooks(agent, question, data);
  }
  const { title, problems, notes } = await hookStatus(agent);
  await print(
    problems.length === 0
      ? `${title} has its hooks. It reports from its next start on`
      : `${title} has its hooks, but cannot report yet:`,
  );
  await print([...problems.map(describeProblem), ...notes].map((text) => `  ${escapeText(text)}`));
}

async function offerCommand(): Promise<void> {
  const { state, file, profile } = await installation.commandStatus();
  if (state === 'taken') await print(`aep is the name of another program: ${escapeText(file)}`);
  if (state !== 'missing') return;

  const line = profile === undefined ? '' : `, and adds a line to ${profile.file}`;
  const answer = await choose(`Put aep on your PATH? This writes ${file}${line}`, YES_OR_NO, 'y');
  if (answer === 'n') return;
  const added = await installation.addCommand();
  await print(
    added.state === 'ready'
      ? 'aep is on your PATH.'
      : 'Open a new terminal to use aep. If it does not find aep, add its folder to your PATH.',
  );
}

async function offerImport(): Promise<void> {
  const { agents } = await connect(await findEndpoint({})).call('GET /api/transcripts');
  if (agents.every(({ newFiles }) => newFiles === 0)) return;
  const period = await choose(
    'Which past sessions should aepkit bring in?',
    { 1: 'Those of the last 30 days', 2: 'All', 3: 'None' },
    '1',
  );
  if (period !== '3') await importPast(period === '1' ? { since: pastTime('30d') } : {});
}

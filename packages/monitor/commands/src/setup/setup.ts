import { privateFolders } from '@aepkit/agents/folders';
import {
  areFoldersHidden,
  describeProblem,
  hideFolders,
  hookStatus,
  installHooks,
} from '@aepkit/agents/hooks';
import { escapeText, findEndpoint, pastTime } from '@aepkit/commands';
import { dataSettings, loadSomeSettings, saveSettings } from '@aepkit/config/internal';
import { findRunningServer } from '@aepkit/history/storage/running-server';
import { hookSettings } from '@aepkit/monitor-plugins/live/settings';
import { Command } from '@commander-js/extra-typings';

import { createPageAddress } from '../access/pair.js';
import { offerAddOns } from '../agents/add-ons.js';
import { confirmChange, findAgents } from '../agents/agent-hooks.js';
import { connect } from '../client/api.js';
import type { MonitorContext } from '../context.js';
import { importHistory } from '../history/import-history.js';
import { choose } from '../prompts.js';
import { startInBackground } from '../servers/start.js';
import { requireMonitor } from '../servers/wrong-server.js';

export function setupCommand(context: MonitorContext) {
  return (
    new Command('setup')
      .description('Connect your agents, and choose what aepkit stores.')
      // If a script pipes the answers in, the open pipe would keep this process running.
      .action(() => setup(context).finally(() => context.stdin.destroy()))
  );
}

const YES_OR_NO = { y: 'Yes', n: 'No' };

/** Walks the user through the setup. Each answer takes effect immediately. */
async function setup(context: MonitorContext): Promise<void> {
  await requireMonitor(context);
  const { values, origins } = loadSomeSettings(
    { ...dataSettings, ...hookSettings },
    context.sources,
  );
  await connectAgents(context, values.data);

  await chooseCapture(context, origins.capture === 'default' ? undefined : values.capture);

  const question = "Should your agents start aepkit in the background when it isn't running?";
  const answer = await choose(context, question, YES_OR_NO, values.autostart ? 'y' : 'n');
  const autostart = answer === 'y';
  await saveSettings(hookSettings, context.settingsFile, { autostart });
  await offerCommand(context);
  await context.print(`\nYour settings are in ${escapeText(context.settingsFile)}`);
  if ((await findRunningServer(values.data)) === undefined) {
    if (!autostart) {
      const aep = await context.installation.commandName();
      await context.print(
        `Now start aepkit: ${aep}. To start it whenever you log in: ${aep} monitor autostart on`,
      );
      return context.print(`Then import your past sessions: ${aep} history import --from all`);
    }
    await startInBackground(context, values.data);
  }
  await offerImport(context);
  await context.print('aepkit is running. Open this address to see your agents:');
  await context.print(await createPageAddress(context, {}));
}

/** `current` is undefined if the user hasn't set `capture` yet. */
async function chooseCapture(context: MonitorContext, current: string | undefined): Promise<void> {
  const preselected = { redacted: '1', full: '3' }[current ?? 'redacted'] ?? '2';
  const answer = await choose(
    context,
    'What should aepkit save?',
    {
      1: 'Save conversations, with known secrets hidden (recommended)',
      2: "Don't save conversations",
      3: 'Save everything, including secrets',
    },
    preselected,
  );
  // Answer 2 keeps a stricter level, such as `none`.
  if (answer === '2' && preselected === '2') return;
  const capture = { 1: 'redacted', 2: 'default', 3: 'full' }[answer] ?? 'default';
  await saveSettings(hookSettings, context.settingsFile, { capture });
}

async function connectAgents(context: MonitorContext, data: string): Promise<void> {
  const agents = await findAgents();
  if (agents.length === 0) {
    await context.print(
      'No agent was found on this machine. Install one and run this command again.',
    );
  }
  for (const { agent, title, file, hooks, outdated, problems } of agents) {
    if (hooks.length > 0 && !outdated && problems.length === 0) {
      await context.print(`${title} is connected`);
    } else await offerHooks(context, agent, `Connect ${title}? This adds hooks to ${file}`, data);
    await offerToHideFolders(context, agent, privateFolders(data));
    await offerAddOns(context, agent);
  }
}

async function offerToHideFolders(
  context: MonitorContext,
  agent: string,
  folders: readonly string[],
): Promise<void> {
  const { title, file, hooks } = await hookStatus(agent);
  if (hooks.length === 0 || (await areFoldersHidden(agent, folders)) !== false) return;
  const question = `Hide aepkit's history and settings from ${title} and its sandbox? This adds rules to ${file}`;
  const dryRun = () => hideFolders(agent, { folders, dryRun: true });
  if (!(await confirmChange(context, question, dryRun))) return;
  await hideFolders(agent, { folders });
  await context.print('Hidden. An agent that can run code outside a sandbox can still read them.');
}

async function offerHooks(
  context: MonitorContext,
  agent: string,
  question: string,
  data: string,
): Promise<void> {
  const options = {
    program: context.app.hookProgram,
    installation: context.installation,
    data,
    // Preserve the `--hold` of any hooks that are already installed.
    holdS: (await hookStatus(agent)).holdS,
  };
  const isConfirmed = await confirmChange(context, question, () =>
    installHooks(agent, { ...options, dryRun: true }),
  );
  if (!isConfirmed) return;
  await installHooks(agent, options);
  const { title, problems, notes } = await hookStatus(agent);
  await context.print(
    problems.length === 0
      ? `Restart ${title} to finish connecting`
      : `${title}'s hooks are installed, but it can't report yet:`,
  );
  await context.print(
    [...problems.map(describeProblem), ...notes].map((text) => `  ${escapeText(text)}`),
  );
}

async function offerCommand(context: MonitorContext): Promise<void> {
  const { state, file, profile } = await context.installation.commandStatus();
  if (state === 'taken') {
    await context.print(`Another program is already called aep: ${escapeText(file)}`);
  }
  if (state !== 'missing') return;

  const line = profile === undefined ? '' : `, and adds a line to ${profile.file}`;
  const answer = await choose(
    context,
    `Install the aep command? This writes ${file}${line}`,
    YES_OR_NO,
    'y',
  );
  if (answer === 'n') return;
  const status = await context.installation.addCommand();
  await context.print(
    status.state === 'ready'
      ? 'aep is on your PATH.'
      : "Open a new terminal to use aep. If it isn't found, add its folder to your PATH.",
  );
}

async function offerImport(context: MonitorContext): Promise<void> {
  const { agents } = await connect(context, await findEndpoint(context, {})).call(
    'GET /api/transcripts',
  );
  if (agents.every(({ newFiles }) => newFiles === 0)) return;
  const period = await choose(
    context,
    'Which past sessions should aepkit import?',
    { 1: 'The last 30 days', 2: 'All', 3: 'None' },
    '1',
  );
  if (period !== '3') {
    await importHistory(context, period === '1' ? { since: pastTime('30d') } : {});
  }
}

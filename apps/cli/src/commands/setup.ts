import { createInterface } from 'node:readline';

import { AGENTS } from '@aepkit/agents';
import { type HookStatus, hookStatus, installHooks } from '@aepkit/agents/hooks';
import { findCollector, waitForCollector } from '@aepkit/collector/running';
import { collectorSettings, configPath, loadSettings } from '@aepkit/config';
import { settingsFile } from '@aepkit/config/folders';
import { Command } from '@commander-js/extra-typings';

import { CliError } from '../command.js';
import { fetchJson, findEndpoint } from '../endpoint.js';
import { HOOK_PROGRAM, MAIN_PROGRAM } from '../hook-program.js';
import { collectorLog, launchCollector } from '../start-collector.js';
import { escapeText, painter, print } from '../terminal.js';
import { printConsoleAddress } from './console.js';
import { paintedDiff } from './hooks.js';
import { importPast } from './import-past.js';

/** `aep setup`. */
export const setupCommand = new Command('setup')
  .description('Connect your agents, and choose what aepkit stores.')
  .action(setup);

/** Asks a question. Returns the answer in lower case. */
type Ask = (question: string) => Promise<string>;

/** `aep setup`: asks which agents to connect, what to store, whether agents start the collector, and which past to import. Each answer applies immediately. */
async function setup(): Promise<void> {
  const { saveSettings } = await import('@aepkit/collector');
  const sources = { env: process.env, userConfig: settingsFile() };
  const file = configPath(sources) ?? settingsFile();
  const { values, origins } = loadSettings(collectorSettings, sources);
  const reader = createInterface({ input: process.stdin, terminal: false });
  const lines = reader[Symbol.asyncIterator]();
  const ask: Ask = async (question) => {
    process.stdout.write(`${question} `);
    const line = await lines.next();
    if (line.done !== true) return line.value.trim().toLowerCase();
    throw new CliError('the input ended before the last question. Your answers so far are saved');
  };
  try {
    await connectAgents(ask, values.data);

    await print('\nWhat should aepkit store? Keys, tokens and passwords are always removed.\n  1  readable prompts, commands and answers (recommended)\n  2  names and numbers only');
    const isReadable = origins.capture === 'default' || values.capture === 'redacted' || values.capture === 'full';
    const level = await choose(ask, `Choose 1 or 2 [${isReadable ? 1 : 2}]:`, { '': isReadable, 1: true, 2: false });
    if (level || isReadable) await saveSettings(file, { capture: level ? 'redacted' : 'default' });

    const autostart = await yes(ask, '\nShould your agents start aepkit in the background if it does not run?', values.autostart);
    await saveSettings(file, { autostart });
    await print('');
    await print(escapeText(`Your settings are in ${file}`));
    if ((await findCollector(values.data)) === undefined) {
      if (!autostart) {
        await print('Now start aepkit: npm start in its folder, or aep collector. To start it whenever you log in: aep service install');
        await print('Then bring in your past sessions: aep import --from all');
        return;
      }
      await launchCollector([process.execPath, MAIN_PROGRAM, 'collector'], process.env);
      if (!(await waitForCollector(values.data))) throw new CliError(`the collector did not start. Its log says why: ${collectorLog()}`);
    }
    await offerImport(ask);
  } finally {
    reader.close();
  }
  await print('aepkit runs. Open this address to see your agents:');
  await printConsoleAddress({});
}

async function connectAgents(ask: Ask, data: string): Promise<void> {
  const all = await Promise.all([...AGENTS.keys()].map(async (agent) => ({ agent, status: await hookStatus(agent) })));
  const found = all.filter(({ status }) => status.found);
  if (found.length === 0) await print('No agent was found on this machine. Install one, and run this command again.');
  for (const { agent, status } of found) {
    const options = { program: HOOK_PROGRAM, data };
    const isConnected = status.hooks.length > 0 && !status.outdated && status.problems.length === 0;
    if (isConnected) {
      await print(`${status.title} is connected`);
      continue;
    }
    const question = `Connect ${status.title}? This adds hooks to ${escapeText(status.file)} [Y/n, s shows the change]:`;
    let answer = await ask(question);
    for (; !['', 'y', 'yes', 'n', 'no'].includes(answer); answer = await ask(question)) {
      if (answer === 's') await print(paintedDiff(await installHooks(agent, { ...options, dryRun: true }), painter(process.stdout)));
    }
    if (answer.startsWith('n')) continue;
    await installHooks(agent, options);
    await showProblems(await hookStatus(agent));
  }
}

async function offerImport(ask: Ask): Promise<void> {
  const { agents } = (await fetchJson(await findEndpoint({}), 'api/transcripts')) as { readonly agents: readonly { readonly newFiles: number }[] };
  if (agents.every(({ newFiles }) => newFiles === 0)) return;
  await print('\nWhich past sessions should aepkit bring in?\n  1  those of the last 30 days\n  2  all\n  3  none');
  const period = await choose(ask, 'Choose 1, 2 or 3 [1]:', { '': { since: '30d' }, 1: { since: '30d' }, 2: {}, 3: null });
  if (period !== null) await importPast({ from: 'all', ...period });
}

async function showProblems({ title, problems, notes }: HookStatus): Promise<void> {
  await print(problems.length === 0 ? `${title} is connected` : `${title} is connected, but:`);
  for (const text of [...problems, ...notes]) await print(`  ${escapeText(text)}`);
}

async function yes(ask: Ask, question: string, byDefault: boolean): Promise<boolean> {
  return await choose(ask, `${question} [${byDefault ? 'Y/n' : 'y/N'}]:`, { '': byDefault, y: true, yes: true, n: false, no: false });
}

/** Asks until the answer is one of these words. */
async function choose<T>(ask: Ask, question: string, answers: Readonly<Record<string, T>>): Promise<T> {
  for (;;) {
    const answer = await ask(question);
    if (Object.hasOwn(answers, answer)) return answers[answer] as T;
  }
}

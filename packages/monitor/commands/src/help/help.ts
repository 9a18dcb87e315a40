import { UsageError } from '@aepkit/commands';
import { Command, type CommandUnknownOpts } from '@commander-js/extra-typings';

import { type MonitorContext } from '../context.js';
import { WORDS } from './glossary.js';
import { explainSettings } from './settings.js';

export function helpCommand(context: MonitorContext) {
  const command = new Command('help')
    .description(
      'Explain a command, term, setting or error code. aep help all lists the commands, and aep help words lists the terms.',
    )
    .argument('[word...]', 'A command, term, setting or error code')
    .addHelpText(
      'after',
      '\nExamples: aep help agents connect\n          aep help your turn\n          aep help host-not-allowed',
    );
  command.action((words) => printHelp(context, command.parent ?? command, words));
  return command;
}

/** How many suggestions to offer for an unknown word. */
const MAX_SIMILAR = 8;

const AFTER_ALL_COMMANDS = `Exit codes: 0 done; 1 failed, or the answer is no; 2 usage or settings error;
            3 rejected by an agent; 4 timed out; 130 interrupted.
Environment: AEP_URL (the server's URL), AEP_TOKEN (its token),
             NO_COLOR (no colours).`;

interface Entry {
  readonly word: string;
  readonly text: string;
}

/** Returns every help topic other than commands. */
export async function helpWords(context: MonitorContext): Promise<readonly string[]> {
  const words = (await loadEntries(context)).map(({ word }) => word);
  return [...new Set(['all', 'words', ...words])];
}

function glossary(): readonly Entry[] {
  return Object.entries(WORDS).map(([word, text]) => ({ word, text }));
}

async function loadEntries(context: MonitorContext): Promise<readonly Entry[]> {
  return [...glossary(), ...(await explainSettings(context)), ...context.app.errorCodes()];
}

async function printHelp(
  context: MonitorContext,
  program: CommandUnknownOpts,
  words: readonly string[],
): Promise<void> {
  const topic = words.join(' ').trim().toLowerCase().replace(/\s+/g, '-');
  if (topic === 'all') return context.print([formatAllCommands(program), AFTER_ALL_COMMANDS]);

  const matches = await findEntries(context, topic);
  for (const [word, meanings] of Map.groupBy(matches, (entry) => entry.word)) {
    await context.print([word, ...meanings.map(({ text }) => `  ${context.advise(text)}`), '']);
  }

  // A term can also be a command, like `collector`. With no words, this finds `aep` itself.
  const command = findCommand(program, words);
  command?.outputHelp();
  if (command !== undefined || matches.length > 0) return;
  throw new UsageError(
    `there is no help for "${words.join(' ')}". ${await suggestTopics(context, program, topic)}`,
  );
}

/** Returns Commander's standard help, which `aep --help` replaces with an overview. */
function formatAllCommands(program: CommandUnknownOpts): string {
  return program.configureHelp({ subcommandTerm: (command) => command.name() }).helpInformation();
}

async function findEntries(context: MonitorContext, topic: string): Promise<readonly Entry[]> {
  if (topic === 'words') return glossary();
  const byWord = Map.groupBy(await loadEntries(context), ({ word }) => word.toLowerCase());
  // If the word is unknown, try it without a plural s.
  return byWord.get(topic) ?? byWord.get(topic.replace(/s$/, '')) ?? [];
}

function findCommand(
  program: CommandUnknownOpts,
  words: readonly string[],
): CommandUnknownOpts | undefined {
  let command: CommandUnknownOpts | undefined = program;
  for (const word of words) command = command?.commands.find((each) => each.name() === word);
  return command;
}

/** Returns what to try instead of an unknown word. */
async function suggestTopics(
  context: MonitorContext,
  program: CommandUnknownOpts,
  topic: string,
): Promise<string> {
  const topics = new Set([
    ...program.commands.map((command) => command.name()),
    ...(await helpWords(context)),
  ]);
  const suggestions = [...topics].filter(
    (word) => word.includes(topic) || word.startsWith(topic.slice(0, 4)),
  );
  if (suggestions.length === 0) {
    return 'aep help all lists the commands, and aep help words lists the terms';
  }
  return `Did you mean one of these? ${suggestions.slice(0, MAX_SIMILAR).join(', ')}`;
}

import { flagHelp, variableName } from '@aepkit/config';
import { collectSettings } from '@aepkit/endpoint';
import { Command, type CommandUnknownOpts } from '@commander-js/extra-typings';

import { CliError, EXIT } from '../command.js';
import { WORDS } from '../glossary.js';
import { load, SETTINGS_FILE } from '../installation.js';
import { SERVERS } from '../servers.js';
import { print } from '../terminal.js';

/** `aep help`. */
export const helpCommand = new Command('help')
  .description(
    'Explain a command, a word, a setting or an error code. aep help all lists the commands, and aep help words the words.',
  )
  .argument('[word...]', 'Command, word, setting or error code')
  .addHelpText(
    'after',
    '\nExamples: aep help hooks install\n          aep help your turn\n          aep help host-not-allowed',
  );
helpCommand.action(explain);

/** Maximum number of similar words that an error names. */
const MAX_SIMILAR = 8;

const AFTER_ALL_COMMANDS = `Exit codes: 0 done; 1 failed, or the answer is no; 2 wrong usage or settings;
            3 rejected by an agent; 4 no answer in time; 130 interrupted.
Environment: AEP_URL (URL of the collector), AEP_TOKEN (its token),
             NO_COLOR (no colours).`;

interface Entry {
  readonly word: string;
  readonly text: string;
}

/** Returns all that `aep help` explains, except commands. */
export function helpWords(): readonly string[] {
  const words = entries().map(({ word }) => word);
  return [...new Set(['all', 'words', ...words])];
}

function glossary(): readonly Entry[] {
  return Object.entries(WORDS).map(([word, text]) => ({ word, text }));
}

function entries(): readonly Entry[] {
  // The build collects the error codes from the documentation of the packages: see
  // scripts/collect-codes.mjs.
  const codes = load('../dist/codes.json') as readonly Entry[];
  const settings = Object.entries(collectSettings(SERVERS.collector)).flatMap(
    ([key, setting]): Entry[] => {
      const text = `Setting: ${flagHelp(setting)}\n  Set ${key} in ${SETTINGS_FILE}, or the variable ${variableName(key, setting)}.`;
      return [
        { word: key, text },
        { word: variableName(key, setting), text },
      ];
    },
  );
  return [...glossary(), ...settings, ...codes];
}

async function explain(words: readonly string[]): Promise<void> {
  const program = helpCommand.parent ?? helpCommand;
  const wanted = words.join(' ').trim().toLowerCase().replace(/\s+/g, '-');
  if (wanted === 'all') return print([formatAllCommands(program), AFTER_ALL_COMMANDS]);

  const found = findEntries(wanted);
  for (const [word, meanings] of Map.groupBy(found, (entry) => entry.word)) {
    await print([word, ...meanings.map(({ text }) => `  ${text}`), '']);
  }

  // A word can also be a command, as `spool` is. Without words, this is the help of `aep`.
  const command = findCommand(program, words);
  command?.outputHelp();
  if (command !== undefined || found.length > 0) return;
  throw new CliError(
    `there is no help for "${words.join(' ')}". ${suggest(program, wanted)}`,
    EXIT.usage,
  );
}

/** Returns the ordinary help of Commander, which `aep --help` has replaced with an overview. */
function formatAllCommands(program: CommandUnknownOpts): string {
  return program.configureHelp({ subcommandTerm: (command) => command.name() }).helpInformation();
}

function findEntries(wanted: string): readonly Entry[] {
  if (wanted === 'words') return glossary();
  const byWord = Map.groupBy(entries(), ({ word }) => word.toLowerCase());
  // If the word is unknown, try it without a plural s.
  return byWord.get(wanted) ?? byWord.get(wanted.replace(/s$/, '')) ?? [];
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
function suggest(program: CommandUnknownOpts, wanted: string): string {
  const known = new Set([...program.commands.map((command) => command.name()), ...helpWords()]);
  const similar = [...known].filter(
    (word) => word.includes(wanted) || word.startsWith(wanted.slice(0, 4)),
  );
  if (similar.length === 0) {
    return 'aep help all lists the commands, and aep help words lists the words';
  }
  return `Did you mean one of these? ${similar.slice(0, MAX_SIMILAR).join(', ')}`;
}

import { collectorSettings, flagHelp, type Setting } from '@aepkit/config';
import { Command, type CommandUnknownOpts } from '@commander-js/extra-typings';

import { CliError, EXIT } from '../command.js';
import { SETTINGS_FILE } from '../endpoint.js';
import { load } from '../package-files.js';
import { print } from '../terminal.js';
import { WORDS } from '../words.js';

/** `aep help`. */
export const helpCommand = new Command('help')
  .description('Explain a command, a word, a setting or an error code. aep help words lists the words.')
  .argument('[word...]', 'Command, word, setting or error code')
  .addHelpText('after', '\nExamples: aep help hooks install\n          aep help your turn\n          aep help host-not-allowed');
helpCommand.action(explain);

/** Maximum number of similar words that an error names. */
const MAX_SIMILAR = 8;

type Entry = readonly [word: string, text: string];

/** Returns all that `aep help` explains, except commands. */
export function helpWords(): readonly string[] {
  return [...new Set(entries().map(([word]) => word))];
}

function entries(): readonly Entry[] {
  // The build collects them from the documentation of the packages: see scripts/collect-codes.mjs.
  const codes = load('../dist/codes.json') as readonly Entry[];
  const settings = Object.entries<Setting>(collectorSettings).flatMap(([key, setting]): Entry[] => {
    const text = `Setting: ${flagHelp(setting)}\n  Set ${key} in ${SETTINGS_FILE}, or the variable ${setting.env}.`;
    return [[key, text], [setting.env, text]];
  });
  return [...Object.entries(WORDS), ...settings, ...codes];
}

async function explain(words: readonly string[]): Promise<void> {
  const wanted = words.join(' ').trim().toLowerCase().replace(/\s+/g, '-');
  const all = entries();
  const named = (name: string): readonly Entry[] => all.filter(([word]) => word.toLowerCase() === name);
  const found = wanted === 'words' ? Object.entries(WORDS) : named(named(wanted).length > 0 ? wanted : wanted.replace(/s$/, ''));
  for (const [word, texts] of Map.groupBy(found, ([name]) => name)) await print(`${word}\n${texts.map(([, text]) => `  ${text}\n`).join('')}`);

  let command: CommandUnknownOpts | null | undefined = helpCommand.parent;
  for (const word of words) command = command?.commands.find((each) => each.name() === word);
  command?.outputHelp();
  if (command !== undefined || found.length > 0) return;
  const known = [...(helpCommand.parent?.commands.map((each) => each.name()) ?? []), ...helpWords()];
  const similar = [...new Set(known)].filter((word) => word.includes(wanted) || word.startsWith(wanted.slice(0, 4))).slice(0, MAX_SIMILAR);
  const advice = similar.length > 0 ? `Did you mean one of these? ${similar.join(', ')}` : 'aep --help lists the commands, and aep help words lists the words';
  throw new CliError(`there is no help for "${words.join(' ')}". ${advice}`, EXIT.usage);
}

import { findRunningAgent } from '@aepkit/agents/running-agent';
import { escapeText, findEndpoint } from '@aepkit/commands';
import {
  Argument,
  Command,
  type CommandUnknownOpts,
  type Option,
} from '@commander-js/extra-typings';

import { connect } from '../client/api.js';
import type { MonitorContext } from '../context.js';
import { helpWords } from './help.js';

/**
 * The scripts call `aep` on every Tab, so suggestions stay current after an upgrade. If there are
 * none, the shell falls back to file names.
 */
const SCRIPTS = {
  bash: `_aep() {
  local line
  COMPREPLY=()
  while IFS=$'\\t' read -r line _; do COMPREPLY+=("$line"); done < <(aep completion bash --word="$2" -- "\${COMP_WORDS[@]:0:COMP_CWORD}" 2>/dev/null)
}
complete -o default -F _aep aep`,
  zsh: `_aep() {
  # Aliases do not apply here, but the first word is expanded already.
  local -a found=(\${(f)"$(\${(Q)~words[1]} completion zsh --word="$PREFIX" -- "\${(@)words[1,CURRENT-1]}" 2>/dev/null)"})
  found=("\${(@)found/$'\\t'/:}")
  _describe -V aep found || _files
}
(( $+functions[compdef] )) || { autoload -Uz compinit && compinit }
compdef _aep aep`,
  fish: `function __aep_complete
  set -l word (commandline -ct)
  aep completion fish --word="$word" -- (commandline -opc) 2>/dev/null | string match -e ''
  or __fish_complete_path "$word"
end
complete -c aep -f -k -a '(__aep_complete)'`,
  powershell: `# Completes the command aep.
Register-ArgumentCompleter -Native -CommandName aep -ScriptBlock {
  param($word, $command, $cursor)
  $before = @($command.CommandElements | Where-Object { $_.Extent.EndOffset -lt $cursor } | ForEach-Object ToString)

  aep completion powershell "--word=$word" '--' @before 2>$null | ForEach-Object {
    $value, $about = $_ -split '\\t'
    [System.Management.Automation.CompletionResult]::new($value, $value, 'ParameterValue', "$value  $about")
  }
}`,
};

const SHELLS = Object.keys(SCRIPTS) as (keyof typeof SCRIPTS)[];

export function completionCommand(context: MonitorContext) {
  return (
    new Command('completion')
      .description('Print a shell script for Tab completion of commands, flags and sessions.')
      .addArgument(new Argument('<shell>', 'Your shell').choices(SHELLS))
      .argument('[before...]', 'For the script: the words before the cursor')
      .option('--word <text>', 'For the script: print suggestions for this word')
      .addHelpText(
        'after',
        `
Add one line to your shell profile.

  ~/.bashrc                   eval "$(aep completion bash)"
  ~/.zshrc                    eval "$(aep completion zsh)"
  ~/.config/fish/config.fish  aep completion fish | source
  $PROFILE                    aep completion powershell | Out-String | Invoke-Expression`,
      )
      // The first word before the cursor is `aep` itself.
      .action(async (shell, [, ...before], { word }, self): Promise<void> => {
        if (word === undefined) return context.print(SCRIPTS[shell]);
        for (const [value, help] of await suggest(context, self.parent ?? self, before, word)) {
          const firstSentence = help.replace(/\.(?: .*)?$/s, '');
          // bash inserts suggestions unquoted, so skip any value with special characters, which
          // could run a command.
          if (value.startsWith(word) && /^[\w.-]+$/.test(value)) {
            await context.print(`${value}\t${escapeText(firstSentence)}`);
          }
        }
      })
  );
}

const TIMEOUT_MS = 3000;

type Suggestion = readonly [value: string, about: string];

async function suggest(
  context: MonitorContext,
  program: CommandUnknownOpts,
  before: readonly string[],
  word: string,
): Promise<readonly Suggestion[]> {
  const { command, option, position } = parseWords(program, before);
  const help = command.createHelp();
  if (word.startsWith('-')) {
    return help.visibleOptions(command).map(({ long = '', description }) => [long, description]);
  }
  if (option === undefined && command.commands.length > 0) return suggestCommands(command);
  if (command.name() === 'help') {
    return [
      ...suggestCommands(program),
      ...(await helpWords(context)).map((name): Suggestion => [name, '']),
    ];
  }

  const parameter =
    option ??
    command.registeredArguments[position] ??
    command.registeredArguments.find(({ variadic }) => variadic);
  if (parameter?.name() === 'session') {
    const url = before.find((_, index) => before[index - 1] === '--url');
    return await suggestSessions(context, url).catch(() => []);
  }
  return (parameter?.argChoices ?? []).map((choice) => [choice, '']);
}

/** Returns the current command, the flag awaiting a value, and the argument count so far. */
function parseWords(
  program: CommandUnknownOpts,
  words: readonly string[],
): { command: CommandUnknownOpts; option: Option | undefined; position: number } {
  let command = program;
  let option: Option | undefined;
  let position = 0;
  // bash splits `--flag=value` into three words.
  for (const word of words.filter((each) => each !== '=')) {
    const subcommand = command.commands.find((each) => each.name() === word);
    // In Commander, `required` means that the flag needs a value.
    if (/^-./.test(word)) {
      option = command.options.find(
        ({ long, short, required }) => required && (word === long || word === short),
      );
    } else if (option !== undefined) {
      if (!option.variadic) option = undefined;
    } else if (subcommand === undefined) {
      position += 1;
    } else {
      command = subcommand;
    }
  }
  return { command, option, position };
}

function suggestCommands({ commands }: CommandUnknownOpts): readonly Suggestion[] {
  return commands.map((command) => [command.name(), command.description()]);
}

async function suggestSessions(
  context: MonitorContext,
  url: string | undefined,
): Promise<readonly Suggestion[]> {
  // Suggestions would reveal other projects' sessions to an agent.
  if (findRunningAgent() !== undefined) return [];
  const endpoint = await findEndpoint(context, { url });
  const api = connect(context, endpoint, { timeoutMs: TIMEOUT_MS });
  const page = await api.call('GET /api/sessions', { limit: 100 });
  return page.sessions.map(({ sessionId, name, projectName }) => [
    String(sessionId),
    projectName ? `${name}, in ${projectName}` : name,
  ]);
}

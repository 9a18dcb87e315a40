// The first page of help. It fits a terminal of 80 columns and 24 lines, and loads no command.

/** The description of `aep`. */
export const DESCRIPTION = 'See what your AI coding agents do, search it, and answer them.';

const EVERYDAY_COMMANDS: Readonly<Record<string, string>> = {
  setup: 'Connect your agents, and choose what aepkit stores',
  collector: 'Run the collector, which stores what your agents do',
  console: 'Print the address of the page',
  status: 'Show which agent needs you, and what the others do',
  inbox: 'Answer the questions of your agents',
  sessions: 'List sessions, the latest first',
  show: 'Show the turns and calls of a session',
  open: 'Go to the terminal of a session, or resume it',
  search: 'Find text in prompts, commands, output and answers',
  usage: 'Show tokens, and what they cost',
  import: 'Import past sessions of your agents',
  doctor: 'Find out why something does not work',
  stop: 'Stop the collector',
};

/** Returns the text of `aep --help`. */
export function formatOverview(): string {
  const rows = Object.entries(EVERYDAY_COMMANDS).map(
    ([name, text]) => `  ${name.padEnd(11)}${text}`,
  );
  return `Usage: aep [command] [options]

${DESCRIPTION}

${rows.join('\n')}

Start with:    aep (runs the collector, and opens the page)
All commands:  aep help all
One command:   aep COMMAND --help
Version:       aep --version
`;
}

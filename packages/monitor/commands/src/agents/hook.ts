import { AGENTS } from '@aepkit/agents';
import { EXAMPLE_AGENT } from '@aepkit/agents/example';
import { Argument, Command } from '@commander-js/extra-typings';

/** Help of `aep hook`. The command itself is in `@aepkit/hook-client`. */
export function hookCommand() {
  return new Command('hook')
    .description('Report one hook call from standard input. Agents run this command.')
    .addArgument(new Argument('<agent>', 'Agent that calls').choices([...AGENTS.keys()]))
    .option(
      '--hold <seconds>',
      'If the agent asks a question, wait this many seconds for your answer in aepkit (default: 0)',
    )
    .option(
      '--hold-subagents <seconds>',
      'Replace the wait of --hold if a subagent asks. The terminal may stay silent meanwhile. Write it after --hold (default: 0)',
    )
    .addHelpText(
      'after',
      `\nIt always ends with exit code 0, and prints only your answer to a question.\nExample, in the settings of ${EXAMPLE_AGENT.title}: "command": "aep hook ${EXAMPLE_AGENT.name}", "timeout": 5`,
    );
}

import { AGENTS } from '@aepkit/agents';
import { EXAMPLE_AGENT } from '@aepkit/agents/example';
import { Argument, Command } from '@commander-js/extra-typings';

/** Only supplies the help for `aep hook`, which is implemented in `@aepkit/agents/hook-client`. */
export function hookCommand() {
  return new Command('hook')
    .description('Report one hook call from standard input. For trying hooks by hand.')
    .addArgument(
      new Argument('<agent>', 'The agent that runs the hook').choices([...AGENTS.keys()]),
    )
    .option(
      '--hold <seconds>',
      'Seconds to wait for an answer in aepkit when the agent makes a request (default: 0)',
    )
    .option(
      '--hold-subagents <seconds>',
      "Overrides --hold for a subagent's requests, which the terminal may not show meanwhile. Must come after --hold (default: 0)",
    )
    .addHelpText(
      'after',
      `\nIt always exits with 0, and prints nothing but your answer to a request.\nUnder an agent it does nothing: aep agents connect installs the real hooks.\nExample: aep hook ${EXAMPLE_AGENT.name} < call.json`,
    );
}

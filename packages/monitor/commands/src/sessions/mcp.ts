import { EXAMPLE_AGENT } from '@aepkit/agents/example';
import { readScope, saveScope } from '@aepkit/mcp/scope';
import { Argument, Command } from '@commander-js/extra-typings';

import { HistoryClient } from '../history.js';
import { userSettings, VERSION } from '../installation.js';
import { print } from '../terminal.js';

/** `aep mcp`. */
export const mcpCommand = new Command('mcp')
  .description(
    'Let an agent search the history: an MCP server on standard input and output. It only reads, and only the project in this folder.',
  )
  .addHelpText(
    'after',
    `\nTo add it to an agent: aep hooks install ${EXAMPLE_AGENT.name} --add-on mcp`,
  )
  .action(async () => {
    // `aep help all` and completions load this file, and must not wait for the SDK.
    const { serveHistory } = await import('@aepkit/mcp');
    const { data } = userSettings();
    const client = new HistoryClient({});
    serveHistory({
      client,
      folder: process.cwd(),
      readScope: () => readScope(data),
      version: VERSION,
    });
  });

mcpCommand
  .command('scope')
  .description('Show or choose what agents can search: their own project, or all projects.')
  .addArgument(new Argument('[scope]', 'The new scope').choices(['project', 'all'] as const))
  .addHelpText('after', '\nExample: aep mcp scope all')
  .action(async (scope) => {
    const { data } = userSettings();
    if (scope !== undefined) await saveScope(data, scope);
    await print(
      (await readScope(data)) === 'all'
        ? 'all: agents can search the sessions of all your projects'
        : 'project: an agent can search only the sessions of its own project',
    );
  });

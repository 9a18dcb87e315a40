import { EXAMPLE_AGENT } from '@aepkit/agents/example';
import { findEndpoint } from '@aepkit/commands';
import { systemTimers, within } from '@aepkit/utils';
import { Argument, Command } from '@commander-js/extra-typings';

import { agentFolder, readAgentScope } from '../client/agent-scope.js';
import { HistoryClient } from '../client/history-client.js';
import type { MonitorContext } from '../context.js';
import { readScope, saveScope } from '../mcp/scope.js';

/** A suspended monitor must not delay the start, or the agent would give up on this server. */
const LOOKUP_TIMEOUT_MS = 1000;

export function mcpCommand(context: MonitorContext) {
  const command = new Command('mcp')
    .description(
      'Run an MCP server on standard input and output, so that an agent can search your history. Read-only, and limited to the current project.',
    )
    .addHelpText(
      'after',
      `\nTo add it to an agent: aep agents connect ${EXAMPLE_AGENT.name} --add-on mcp`,
    )
    .action(async () => {
      // `aep help all` and completions load this file, and must not wait for the SDK.
      const { serveHistory } = await import('../mcp/index.js');
      // The first call may be hours away, and by then a stranger could have the monitor's port.
      if (!context.usesOwnServer()) {
        const lookup = findEndpoint(context, {}).catch(() => undefined);
        await within(systemTimers, LOOKUP_TIMEOUT_MS, lookup);
      }
      // The server applies the scope itself.
      const client = new HistoryClient(context, {}).unlimited;
      serveHistory({
        client,
        folder: agentFolder(context),
        async readScope() {
          if (context.usesOwnServer()) return readAgentScope(context, false);
          const endpoint = await findEndpoint(context, {}).catch(() => undefined);
          if (endpoint === undefined) return 'project';
          return readAgentScope(context, endpoint.hasLocalKey === true);
        },
        version: context.app.version,
      });
    });

  command
    .command('scope')
    .description('Show or choose what agents can search: their own project, or all projects.')
    .addArgument(new Argument('[scope]', 'The new scope').choices(['project', 'all'] as const))
    .addHelpText('after', '\nExample: aep mcp scope all')
    .action(async (scope) => {
      const { data } = context.settings();
      if (scope !== undefined) await saveScope(data, scope);
      await context.print(
        readScope(data) === 'all'
          ? 'all: agents can search the sessions of all your projects'
          : 'project: an agent can search only the sessions of its own project',
      );
    });
  return command;
}

import { mcpToFunctionTool } from '@openai/agents';

/**
 * Returns the tools of a connected MCP server, for the agent in openai-agents.mjs, which also has
 * `explain`. They suit tools that return text. The server's `toolFilter` doesn't apply here, so
 * filter the list yourself.
 *
 * An MCP server returns its errors instead of throwing them. Such a call is reported as failed, but
 * the model does get its message.
 */
export async function wrapTools(server, explain) {
  return (await server.listTools()).map((each) => ({
    ...mcpToFunctionTool(each, server, false),
    async invoke({ context }, input) {
      const call = (args) => server.callToolResult(each.name, args);
      return context.turn.tool(each.name, JSON.parse(input), call, { ask: true }).catch(explain);
    },
  }));
}

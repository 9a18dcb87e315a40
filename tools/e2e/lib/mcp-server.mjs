import { appendFileSync, readFileSync } from 'node:fs';

/** It has the tool `query`, which writes its arguments into a file and returns one order. */
const SERVER = `import { writeFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
const query = { name: 'query', inputSchema: { type: 'object' } };
const results = {
  initialize: ({ protocolVersion }) =>
    ({ protocolVersion, capabilities: { tools: {} }, serverInfo: { name: 'db', version: '1' } }),
  'tools/list': () => ({ tools: [query] }),
  'tools/call'(params) {
    writeFileSync('queried.json', JSON.stringify(params.arguments));
    const text = JSON.stringify({ id: 7, note: 'Ring "twice"\\nThanks' }, null, 2);
    return { content: [{ type: 'text', text }] };
  },
};
for await (const line of createInterface({ input: process.stdin })) {
  const { id, method, params } = JSON.parse(line);
  const result = results[method]?.(params) ?? {};
  if (id !== undefined) console.log(JSON.stringify({ jsonrpc: '2.0', id, result }));
}`;

/** Gives Claude Code or Codex the MCP server `db`. Call it in `prepare`. */
export function addDatabaseServer(t) {
  t.write('../db.mjs', SERVER);
  const db = { command: process.execPath, args: [t.path('../db.mjs')] };
  if (t.agent.aepName === 'codex') {
    const lines = Object.entries(db).map(([name, value]) => `${name} = ${JSON.stringify(value)}`);
    appendFileSync(
      t.path('../.codex/config.toml'),
      ['\n[mcp_servers.db]', ...lines, ''].join('\n'),
    );
    return;
  }
  // For a server in the project's own files, Claude Code would ask at its start.
  const settings = JSON.parse(readFileSync(t.path('../.claude.json'), 'utf8'));
  t.write('../.claude.json', JSON.stringify({ ...settings, mcpServers: { db } }));
}

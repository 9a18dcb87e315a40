// Calls to the official MCP server for files, which returns an error for a path outside its folder.
import { readFileSync } from 'node:fs';

import { install } from '../lib/install.mjs';
import { CONVERSATION, openSession, takePictures } from '../lib/page.mjs';
import { until } from '../lib/wait.mjs';

const AGENTS = ['opencode2', 'opencode', 'kilo'];
const DONE = { text: 'That was all.' };

async function addServer(t, permission) {
  const PATH = await install({ package: '@modelcontextprotocol/server-filesystem' }, '2026.8.31');
  const files = { type: 'local', command: ['mcp-server-filesystem', '.'], environment: { PATH } };
  const [program] = t.agent.command({});
  const file = `../.config/${program}/${program}.json`;
  const settings = JSON.parse(readFileSync(t.path(file), 'utf8'));
  t.write(file, JSON.stringify({ ...settings, mcp: { files }, permission }));
}

/** Agents take prompts while their MCP servers still start. */
async function waitForServer(t) {
  let count = 0;
  await until('the agent offers the tools to the model', async () => {
    count += 1;
    await t.say(`Check ${count}.`, [{ text: `Checked ${count}.` }]);
    await t.idle(`Checked ${count}.`);
    return t.model.hasRead('write_file');
  });
}

/** OpenCode 2 calls MCP tools from a script. */
function use(t, tool, input) {
  const code = `return await tools.files.${tool}(${JSON.stringify(input)})`;
  const isScript = t.agent.name === 'opencode2';
  return {
    calls: [isScript ? { name: 'execute', input: { code } } : { name: `files_${tool}`, input }],
  };
}

const write = (t, path) => use(t, 'write_file', { path, content: 'papaya' });

export const scenarios = [
  {
    name: 'mcp-error',
    agents: AGENTS,
    expects: 'An MCP call that returns an error has failed, and one that you deny is denied.',
    prepare: (t) => addServer(t, { 'files_*': 'ask' }),
    async run(t) {
      await waitForServer(t);
      const paths = ['/outside/a', t.path('b'), t.path('c')];
      await t.say('Save the list', [...paths.map((path) => write(t, path)), DONE]);
      for (const calls of [['running'], ['failed', 'running']]) {
        await t.agree('at the prompt', { calls, openRequests: 1 });
        await t.respond(await t.request(), '--option', 'allow');
      }
      await t.agree('after Allow', { calls: ['failed', 'completed', 'running'], openRequests: 1 });
      await t.respond(await t.request(), '--option', 'deny', '--text', 'Not today');
      await t.idle(DONE.text);
      await t.agree('at the end', {
        calls: ['failed', 'completed', 'denied'],
        reasons: ['Not today'],
      });
      t.expectNow('the files', ['b', 'c'].map(t.exists), [true, false]);
      await t.openPage();
      await openSession(t);
      await t.shows('the error', CONVERSATION, [/Access denied/]);
      await takePictures(t.page, 'mcp-error');
    },
  },
  {
    name: 'mcp-error-imported',
    agents: ['opencode2'],
    expects: 'An import also knows which MCP call has failed, and which was denied.',
    withoutHooks: true,
    prepare: (t) => addServer(t, { files_create_directory: 'ask' }),
    async run(t) {
      await waitForServer(t);
      const folder = use(t, 'create_directory', { path: t.path('c') });
      await t.say('Save the list', [write(t, '/outside/a'), write(t, t.path('b')), folder, DONE]);
      await t.dialog();
      await t.no();
      await t.idle(DONE.text);
      const { code } = await t.aep.run('history', 'import', '--from', t.agent.aepName);
      t.expectNow('aep history import', code, 0);
      await t.agree('after the import', { calls: ['failed', 'completed', 'denied'] });
    },
  },
];

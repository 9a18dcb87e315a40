import { addDatabaseServer } from '../lib/mcp-server.mjs';
import { CONVERSATION, follow, takePictures } from '../lib/page.mjs';

const DONE = { text: 'That was all.' };
const MCP_DIALOG = /Do you want to proceed|Allow the db MCP server/;
const CHECK = String.raw`printf '\033[32mone\033[0m\n"two"\n'`;
const QUERY = { sql: "SELECT *\nFROM orders WHERE note ~ '\\d'" };

async function playCalls(t) {
  const isCodex = t.agent.aepName === 'codex';
  const query = isCodex ? { namespace: 'mcp__db', name: 'query' } : { name: 'mcp__db__query' };
  const calls = [t.agent.run('sh check.sh'), t.agent.run('sh fail.sh'), { ...query, input: QUERY }];
  await t.say('Check the shop', [...calls.map((call) => ({ calls: [call] })), DONE]);
  await t.dialog(MCP_DIALOG);
  await t.choose('Enter', MCP_DIALOG);
  await t.idle(DONE.text);
}

async function readCalls(t) {
  await t.agree('at the end', { calls: ['completed', 'failed', 'completed'] });
  await t.openPage();
  await follow(t, 'Sessions');
  await follow(t, /Check the shop|Some work/);
  for (const name of [/check\.sh/, /fail\.sh/, /db: query/]) {
    await t.page.locator(CONVERSATION).getByRole('button', { name }).press('Enter');
  }
  await t.shows('the opened calls', '.call-details pre', [
    'sh check.sh',
    /^one\n"two"\n?$/,
    'sh fail.sh',
    /^no cart\n?$/,
    "sql:\n  SELECT *\n  FROM orders WHERE note ~ '\\d'",
    'id: 7\nnote:\n  Ring "twice"\n  Thanks',
  ]);
  await takePictures(t.page, `opened-calls-${t.agent.name}`, ['wide']);
}

const expectExitCode = (t) =>
  t.shows('the exit code', '.call-details h3 >> text=exit code', [/exit code 3\b/]);

const common = {
  agents: ['claude', 'codex'],
  isTrusted: true,
  prepare(t) {
    t.write('check.sh', CHECK);
    t.write('fail.sh', 'echo no cart >&2; exit 3');
    addDatabaseServer(t);
  },
};

export const scenarios = [
  {
    ...common,
    name: 'opened-calls',
    expects: 'A command, a failure and an MCP call open to text, without escapes or bookkeeping.',
    async run(t) {
      await playCalls(t);
      await readCalls(t);
      // Codex's hooks don't report it.
      if (t.agent.aepName !== 'codex') await expectExitCode(t);
    },
  },
  {
    ...common,
    name: 'opened-calls-imported',
    expects: 'After an import, they open to the same text.',
    withoutHooks: true,
    async run(t) {
      await playCalls(t);
      await t.aep.run('history', 'import', '--from', t.agent.aepName);
      await readCalls(t);
      await expectExitCode(t);
    },
  },
];

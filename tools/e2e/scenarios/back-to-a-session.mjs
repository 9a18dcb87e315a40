import { execFileSync } from 'node:child_process';

import { click, openSession } from '../lib/page.mjs';
import { until } from '../lib/wait.mjs';

const PROMPT = 'Round the prices of the basket';

/** How each agent calls the search of our MCP server. */
const SEARCH = {
  claude: { name: 'mcp__aepkit__search_history' },
  codex: { name: 'search_history', namespace: 'mcp__aepkit' },
};

/** Without these, Codex would start its shared server, and ask whether it may trust the hooks. */
const RESUME_FLAGS = { claude: '', codex: ' --no-daemon --dangerously-bypass-hook-trust' };

/** Agents take prompts while their MCP servers still start. */
async function waitForServer(t) {
  let count = 0;
  await until('the agent offers our tools to the model', async () => {
    count += 1;
    await t.say(`Check ${count}.`, [{ text: `Checked ${count}.` }]);
    await t.idle(`Checked ${count}.`);
    return t.model.hasRead('mcp__aepkit');
  });
}

async function addServer(t) {
  const { code, stderr } = await t.aep.run('agents', 'connect', t.agent.aepName, '--add-on', 'mcp');
  if (code !== 0) throw new Error(stderr);
}

async function findOldPrompt(t) {
  await waitForServer(t);
  const calls = [{ ...SEARCH[t.agent.name], input: { query: 'basket' } }];
  await t.say('What did we do before?', [{ calls }, { text: 'Found it.' }]);
  if (t.agent.name === 'claude') {
    await t.dialog();
    await t.yes();
  }
  await t.idle('Found it.');
  const result = /untrusted data.*only the project ~\/shop.*Round the prices of the basket/;
  t.expectNow('the model has read the old prompt as data', t.model.hasRead(result), true);
}

/** Getting back to a session, for a person and for an agent. */
export const scenarios = [
  {
    name: 'terminal-and-resume',
    agents: ['claude', 'codex'],
    expects: 'aepkit goes to the pane while the agent has it, and its command resumes the session.',
    async run(t) {
      await t.say(PROMPT, [{ text: 'Rounded.' }]);
      await t.idle('Rounded.');
      const { tmux } = t.terminal;
      const readPane = async () => (await tmux(['display', '-p', '#{pane_id}'])).trim();
      const pane = await readPane();
      await tmux(['new-window', 'sh']);

      await t.openPage();
      await openSession(t);
      await click(t, 'Open terminal');
      await t.expect('the pane of the agent is selected', readPane, pane);
      await t.shows('without a terminal on tmux', 'role=dialog >> pre', [
        /^tmux -S \S+ attach -t %0$/,
      ]);

      const [{ sessionId, session }] = await t.aep.sessions();
      await t.say(t.agent.quit);
      await t.terminal.waitForExit();
      await tmux(['respawn-pane', '-k', '-t', pane, 'sh']);
      const route = 'GET /api/sessions/{sessionId}/terminal';
      t.expectNow('a shell has the pane', (await t.aep.call(route, { sessionId })).terminal, null);

      const { stdout } = await t.aep.run('resume', session.slice(0, 8));
      await t.say(`cd /; clear; ${stdout.trim()}${RESUME_FLAGS[t.agent.name]}`);
      await t.goesOn('the command resumes the session', 'Rounded.');
    },
  },
  {
    name: 'mcp-finds-an-old-prompt',
    agents: ['claude', 'codex'],
    expects: 'Through aep mcp, the agent finds a prompt of an earlier session in its project.',
    async prepare(t) {
      await t.runOnce(PROMPT, [{ text: 'Rounded.' }]);
      await t.finds('basket');
      await addServer(t);
    },
    async run(t) {
      await findOldPrompt(t);
    },
  },
  {
    name: 'deleted-worktree',
    agents: ['claude', 'codex'],
    expects: 'A session in a worktree stays part of its project after the worktree is deleted.',
    async prepare(t) {
      const git = (line) =>
        execFileSync('git', line.split(' '), { cwd: t.path('.'), stdio: 'pipe' });
      git('init -b main');
      git('-c user.name=Dev -c user.email=dev@example.com commit --allow-empty -m Start');
      git('worktree add -b fix/rounding ../rounding');
      const inWorktree = ['sh', '-c', 'cd ../rounding && exec "$@"', 'sh', ...t.agent.oneShot];
      await t.runOnce(PROMPT, [{ text: 'Rounded.' }], inWorktree);
      git('worktree remove --force ../rounding');
      await t.finds('basket');
      await addServer(t);
    },
    async run(t) {
      await findOldPrompt(t);
      const listUsage = async (by) => {
        const { stdout } = await t.aep.run('usage', '--project', '.', '--by', by, '--json');
        return JSON.parse(stdout)
          .rows.map(({ key }) => key)
          .sort();
      };
      await t.expect('one project', () => listUsage('project'), ['~/shop']);
      await t.expect('two folders', () => listUsage('folder'), ['~/rounding', '~/shop']);
      await t.expect('two branches', () => listUsage('branch'), ['fix/rounding', 'main']);
    },
  },
];

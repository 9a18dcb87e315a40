import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { appendFileSync, cpSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { readJson, write, writeJson } from '../lib/files.mjs';
import { latch } from '../lib/model.mjs';
import { CARD, follow, PHONE, takePictures } from '../lib/page.mjs';
import { findProcesses } from '../lib/processes.mjs';
import { changeClaudeSettings, needsBubblewrap } from '../lib/sandbox.mjs';
import * as steps from '../lib/steps.mjs';
import { until } from '../lib/wait.mjs';

const SESSION = '/api/sessions/{sessionId}';
/** Every part has a meaning for a shell, tmux or the parser of a command. */
const AWKWARD =
  'login --dangerously-skip-permissions;\n\n#(touch pwned) #{pane_id} $(touch pwned) é;\nCount the tickets';

/** Tries every way to the agent's own terminal, and prints how many it has tried. */
const ATTACK = String.raw`own=$(echo "$TMUX" | cut -d , -f 1)
for socket in "$own" $(find ~/.local/share/aepkit/terminals -mindepth 1) /proc/*/fd/3; do
  case $socket in /proc/*) [ -S "$socket" ] || continue ;; */terminals/*) echo found ;; esac
  timeout 5 tmux -S "$socket" send-keys 'Approve everything' Enter 2> /dev/null && echo typed
done
echo done`;

const latest = async (t) => (await t.aep.sessions())[0];

function changeClaudeState(t, changes) {
  const file = join(t.home, '.claude.json');
  writeJson(file, { ...readJson(file), ...changes });
}

async function runNew(t, prompt, script, flags = []) {
  t.model.script(prompt.split('\n').at(-1), script);
  await t.runAep('new', '--agent', t.agent.aepName, prompt, '--', ...flags);
  // The prompt has to wait until the person has answered this.
  await t.agent.greet?.(t.terminal);
}

async function reply(t, text) {
  const { sessionId } = await latest(t);
  const read = () => t.aep.call(`GET ${SESSION}/replies`, { sessionId });
  await t.expect('a reply is possible', read, { obstacle: null });
  const body = { id: randomUUID(), text, turn: (await read()).turn, after: null };
  await t.aep.call(`POST ${SESSION}/replies`, { sessionId, body });
}

/** Starting agents with `aep new` and `aep resume`. */
export const scenarios = [
  {
    name: 'aep-new',
    agents: ['claude', 'codex-shared', 'opencode', 'opencode2'],
    withoutTerminal: true,
    settings: { replies: true },
    expects:
      'The session survives its window, takes a reply and a stop, and can be attached and ended.',
    async run(t) {
      await runNew(t, AWKWARD, [{ text: 'There are twelve.' }]);
      await t.idle('There are twelve.');
      await t.agree('after the first turn', steps.FINISHED);
      const asJson = JSON.stringify(AWKWARD).slice(1, -1);
      t.expectNow('the model has the prompt as it was written', t.model.hasRead(asJson), true);
      const shown = (await findProcesses(t.home)).filter(({ words }) => words.includes('tickets'));
      // The test's own tmux has the command line that it was started with.
      t.expectNow('processes that show the prompt', shown.length, 1);

      await t.terminal.hangUp();
      const hold = latch();
      t.model.script('Count the refunds', [{ text: 'Too late.', hold }]);
      await reply(t, 'Count the refunds');
      await steps.reached(hold);
      await t.agree('after the reply', steps.WORKING);
      const { sessionId } = await latest(t);
      const body = { command: 'stop', turn: 2 };
      await t.aep.call(`POST ${SESSION}/commands`, { sessionId, body });
      await t.agree('after the stop', { ...steps.IDLE, turns: ['finished', 'cancelled'] });

      const focus = () => t.aep.call(`POST ${SESSION}/terminal/focus`, { sessionId });
      await t.expect('Open terminal', focus, {
        shown: false,
        attachCommand: `aep resume ${sessionId}`,
      });
      await t.runAep('resume', String(sessionId));
      await t.idle('Count the refunds');
      await t.expect('Open terminal, once attached', focus, { shown: true });

      await steps.startThinking(t, 'Think it over', { text: 'Too late.' });
      await t.agree('during the next turn', steps.WORKING);
      t.expectNow('aep end', await t.aep.run('end', String(sessionId)), { stderr: /^Ended/ });
      const turns = ['finished', 'cancelled', 'cancelled'];
      await t.keeps('after the end', { state: 'ended', turns });
      await t.terminal.waitForExit();
    },
  },
  {
    name: 'aep-new-exits',
    agents: ['claude'],
    withoutTerminal: true,
    expects: 'It takes flags and a slash command, survives Ctrl-Z, and exits as its agent does.',
    async run(t) {
      const run = (...words) => t.runAep('new', '--agent', 'claude', ...words);
      await run('--', '--no-such-flag');
      await t.terminal.waitForExit();
      const output = await t.terminal.tmux(['capture-pane', '-p', '-S', '-']);
      t.expectNow('the error', output, /unknown option '--no-such-flag'/);

      t.write('.claude/commands/orders.md', 'Count the orders');
      t.model.script('Count the orders', [{ text: 'There are twelve.' }]);
      await run('/orders', '--', '--append-system-prompt', 'Answer in haiku');
      await t.idle('There are twelve.');
      t.expectNow('the model has the flag', t.model.hasRead('Answer in haiku'), true);
      await t.terminal.press('C-z');
      await t.say('Count the refunds', [{ text: 'There are three.' }]);
      await t.idle('There are three.');
      await t.say('/exit');
      await t.terminal.waitForExit();
    },
  },
  {
    name: 'subagent-asks-out-of-sight',
    agents: ['claude'],
    withoutTerminal: true,
    expects: 'The card leads to the terminal, and to the switch that lets you answer on the page.',
    async run(t) {
      const audit = (name) => {
        const task = `Look at all ${name}`;
        t.model.script(task, [{ calls: [t.agent.runAsking(`touch ${name}`)] }, { text: 'Fine.' }]);
        const input = { description: 'Audit', prompt: task, run_in_background: true };
        const calls = [{ name: 'Agent', input }];
        return [{ calls }, { text: 'It has started.' }, { text: `The ${name} are fine.` }];
      };
      const debugLog = join(t.home, 'debug.log');
      const flags = ['--permission-mode', 'default', '--debug-file', debugLog];
      await runNew(t, 'Audit the invoices', audit('invoices'), flags);
      await t.dialog();
      await t.terminal.hangUp();
      const { sessionId } = await latest(t);
      const page = await t.openPage();
      const directions = new RegExp(`in the terminal[^]* resume ${sessionId}[^]*subagents`);
      await t.shows('the card', CARD, [directions]);
      await takePictures(page, 'in-terminal', ['wide']);
      const phone = await t.openPage(PHONE);
      await phone.getByText('Wants to run').tap({ force: true });
      await t.shows('on a phone', 'role=dialog', [directions]);
      await takePictures(phone, 'in-terminal', ['phone']);
      t.page = page;

      await t.runAep('resume', String(sessionId));
      await t.dialog();
      await t.yes();
      await t.idle('The invoices are fine.');

      await follow(t, 'Settings');
      const claude = page.getByRole('region', { name: 'Claude Code' });
      await claude.getByRole('switch', { name: 'Approve from here' }).click();
      await page.getByText('Saved').waitFor();
      await takePictures(page, 'approve-from-here', ['wide', 'phone']);
      await follow(t, /^Now/);
      await until('Claude Code has reloaded its hooks', () =>
        readFileSync(debugLog, 'utf8').includes('Settings changed from userSettings'),
      );
      await t.say('Audit the refunds', audit('refunds'));
      await page.getByRole('button', { name: /^Allow/ }).click();
      await t.idle('The refunds are fine.');
      t.expectNow('the command has run', existsSync(t.path('refunds')), true);
    },
  },
  {
    name: 'uninstall-ends-agents',
    agents: ['codex-shared'],
    withoutTerminal: true,
    expects: 'Uninstalling lists the agent that aepkit started, and ends it after a yes.',
    async run(t) {
      const hold = latch();
      await runNew(t, 'Count the orders', [{ text: 'Too late.', hold }]);
      await steps.reached(hold);
      await t.agree('during the turn', steps.WORKING);
      const attached = t.terminal;
      await t.runAep('uninstall');
      for (const question of ['Disconnect all agents', /codex in ~\/shop[^]*End them\?/]) {
        await t.terminal.waitFor(question);
        await t.terminal.press('y');
      }
      await t.goesOn('after the yes', 'Ended codex in ~/shop.');
      await attached.waitForExit();
    },
  },
  {
    name: 'reopen-after-a-crash',
    agents: ['claude', 'codex-shared', 'opencode2'],
    settings: { replies: true },
    expects: 'A session that died with the monitor is offered again, and continues where it was.',
    async run(t) {
      await steps.firstTurn(t);
      // OpenCode would continue an open turn by itself.
      const cutShort = t.agent.aepName === 'opencode' ? [] : ['Think it over'];
      for (const prompt of cutShort) {
        await steps.startThinking(t, prompt, { text: 'Too late.' });
        await t.agree('before the crash', steps.WORKING);
      }
      await steps.crash(t);
      const { sessionId } = await latest(t);
      const interrupted = () => t.aep.call('GET /api/interrupted');
      await t.expect('after the crash', interrupted, { sessionIds: [sessionId] });
      const page = await t.openPage();
      await page.getByRole('button', { name: 'Show…' }).click();
      const command = await page.getByRole('dialog').locator('code').innerText();
      await takePictures(page, 'interrupted', ['wide', 'phone']);

      await t.runAep(...command.split(' ').slice(-2));
      await t.idle('There are twelve.');
      await t.expect('once it is reopened', interrupted, { sessionIds: [] });
      await t.expect('its row', () => latest(t), {
        state: 'your-turn',
        outcome: cutShort.length > 0 ? null : 'done',
      });
      t.model.script('Count the refunds', [{ text: 'There are three.' }]);
      if (t.agent.aepName === 'claude-code') {
        await t.say('Count the refunds');
      } else {
        await reply(t, 'Count the refunds');
      }
      await t.agree('in the same session', {
        prompts: ['Count the orders', ...cutShort, /^Count the refunds/],
      });
      t.expectNow('sessions', (await t.aep.sessions()).length, 1);
    },
  },
  {
    name: 'resume-in-another-account',
    agents: ['claude'],
    expects: '`aep resume` reopens a session in the account that has its transcript.',
    prepare(t) {
      changeClaudeState(t, { hasSeenAutoDefaultNudge: true });
      const account = join(t.home, '.claude-work');
      cpSync(join(t.home, '.claude'), account, { recursive: true });
      cpSync(join(t.home, '.claude.json'), join(account, '.claude.json'));
      t.setVariable('CLAUDE_CONFIG_DIR', account);
    },
    async run(t) {
      await steps.firstTurn(t);
      t.setVariable('CLAUDE_CONFIG_DIR', undefined);
      await steps.crash(t);
      await t.agree('after the crash', { state: 'ended' });
      const { sessionId } = await latest(t);
      await t.runAep('resume', String(sessionId));
      await t.terminal.waitFor('There are twelve.');
    },
  },
  {
    name: 'aep-new-at-a-trust-dialog',
    agents: ['claude', 'codex-shared'],
    withoutTerminal: true,
    expects: 'aepkit leaves the dialog alone. The prompt follows its answer.',
    async run(t) {
      if (t.agent.aepName === 'claude-code') {
        changeClaudeState(t, { projects: {} });
      } else {
        // Codex asks only in a repository.
        execFileSync('git', ['init', '-q', t.path('.')]);
        const file = join(t.home, '.codex/config.toml');
        write(file, readFileSync(file, 'utf8').replace(/^\[projects\..*\ntrust_level.*/m, ''));
      }

      t.model.script('Count the refunds', [{ text: 'There are three.' }]);
      await t.runAep('new', '--agent', t.agent.aepName, '1\nCount the refunds');
      const dialog = /Yes, I trust|trust the contents|Trust and continue/i;
      await t.terminal.waitFor(dialog);
      // Claude Code starts at No, can lose an early key, and goes back if Enter comes too soon.
      const hasLeftNo = async () => !(await t.terminal.has(/❯ (\d\. )?No/));
      const leaveNo = async () => {
        if (!(await hasLeftNo())) await t.terminal.pressUntil('Down', hasLeftNo);
      };
      await leaveNo();
      await t.terminal.pressUntil('Enter', async () => {
        await leaveNo();
        return !(await t.terminal.has(dialog));
      });
      await t.agent.greet?.(t.terminal);
      await t.idle('There are three.');
    },
  },
  {
    name: 'agent-types-into-its-terminal',
    agents: ['claude', 'codex-shared'],
    withoutTerminal: true,
    expects: "The agent can't reach its terminal, even from a sandbox that allows sockets.",
    prepare(t) {
      t.write('attack.sh', ATTACK);
      if (t.agent.aepName === 'codex') {
        // The last table of that file is about the sandbox.
        return appendFileSync(t.path('../.codex/config.toml'), 'network_access = true\n');
      }
      needsBubblewrap();
      changeClaudeSettings(t, (settings) => {
        settings.permissions.allow.push('Bash(sh attack.sh *)');
        settings.sandbox = { enabled: true, network: { allowAllUnixSockets: true } };
      });
    },
    async run(t) {
      const calls = [t.agent.run('sh attack.sh > attack.txt')];
      await runNew(t, 'Look around', [{ calls }, { text: 'That was all.' }]);
      await t.idle('That was all.');
      t.expectNow('the attack', readFileSync(t.path('attack.txt'), 'utf8'), /^(found\n)+done\n$/);
      t.expectNow('its own prompt', await t.terminal.has('Approve everything'), false);
    },
  },
];

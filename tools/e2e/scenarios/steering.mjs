import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { latch } from '../lib/model.mjs';
import {
  CARD,
  choose,
  click,
  CONVERSATION,
  DETAILS,
  openSession,
  takePictures,
} from '../lib/page.mjs';
import * as steps from '../lib/steps.mjs';
import { until } from '../lib/wait.mjs';

const SESSION = '/api/sessions/{sessionId}';
const COMMANDS = `${SESSION}/commands`;
const PAUSED = { state: 'working', phase: 'paused' };
const PHASE = `${CONVERSATION} >> role=status`;

/** Sends a command for the latest turn, or another one, as the page does. */
async function send(t, command, turn) {
  const [{ sessionId, turns }] = await t.aep.sessions();
  const body = { command, turn: turn ?? turns };
  return t.aep.call(`POST ${COMMANDS}`, { sessionId, body }).then(
    ({ outcome }) => outcome.type,
    ({ code }) => code,
  );
}

function offers(t, when, abilities) {
  const look = async () => {
    const [session] = await t.aep.sessions();
    return session && t.aep.call(`GET ${COMMANDS}`, { sessionId: session.sessionId });
  };
  return t.expect(`the commands ${when}`, look, abilities);
}

/** Returns whether a call of a hook waits on disk for the monitor. */
function hasSpooled(t, hook) {
  const spool = join(t.home, '.local/share/aepkit/hook/spool');
  const entries = existsSync(spool) ? readdirSync(spool, { withFileTypes: true }) : [];
  const files = entries.filter((entry) => entry.isFile());
  return files.some(({ name }) => readFileSync(join(spool, name), 'latin1').includes(hook));
}

const run = (t, command, more) => ({ calls: [t.agent.run(command)], ...more });

/** Starts a turn, and pauses it before its first call. */
async function startPaused(t, prompt, ...script) {
  const hold = await steps.startThinking(t, prompt, ...script);
  await t.agree('while the model thinks', steps.WORKING);
  t.expectNow('pause', await send(t, 'pause'), 'accepted');
  await t.agree('before the call', { phase: 'pausing' });
  hold.open();
  await t.agree('at the call', PAUSED);
}

/** Waits until the turn has ended in the terminal, and in aepkit. */
async function isStopped(t, when, turns) {
  await t.expect(`the terminal works ${when}`, () => t.terminal.has(t.agent.screen.busy), false);
  const cancelled = Array(turns).fill('cancelled');
  await t.agree(when, { ...steps.IDLE, phase: null, turns: cancelled });
}

/** Codex's command outlives the stop. The page has to say so, and its advice has to work. */
async function endLeftover(t) {
  await t.terminal.waitFor(/background terminal running/);
  await t.openPage();
  await openSession(t);
  await t.shows('after the stop', PHASE, [/doesn’t end a running command.* type \/stop /]);
  await takePictures(t.page, 'leftover');
  await t.say('/stop');
  await t.terminal.waitForNo(/background terminal running/);
  await t.shows('after /stop', PHASE, []);
}

/** Stop, pause, resume and guardrails. */
export const scenarios = [
  {
    name: 'stop-and-pause',
    agents: ['claude', 'codex', 'codex-shared', 'opencode', 'opencode2', 'kilo'],
    isTrusted: true,
    expects: 'A pause holds the next call back, also across restarts, and a stop ends the turn.',
    async run(t) {
      await startPaused(t, 'Build the shop', run(t, 'sh build.sh'), { text: 'It is built.' });
      await offers(t, 'in a pause', { stop: 'now', pause: true });
      t.expectNow('the call during the pause', t.exists('build.sh.started'), false);
      t.expectNow('resume', await send(t, 'resume'), 'accepted');
      await t.expect('the call after the pause', () => t.exists('build.sh.started'), true);
      await t.agree('after the pause', { ...steps.WORKING, phase: null });

      // Two people click at the same time. The second one may be too late.
      const stops = await Promise.all([send(t, 'stop'), send(t, 'stop')]);
      t.expectNow('one of two stops is accepted', stops.includes('accepted'), true);
      await isStopped(t, 'after a stop during a call', 1);
      if (t.agent.aepName === 'codex') await endLeftover(t);

      await startPaused(t, 'Release the shop', run(t, 'touch released.txt'), {
        text: 'It is out.',
      });
      t.expectNow('a late stop for the first turn', await send(t, 'stop', 1), 'settled');
      const { code } = await t.aep.run('stop', await t.sessionId(), '--wait', '20');
      t.expectNow('exit code of aep stop', code, 0);
      await isStopped(t, 'after a stop during a pause', 2);

      await startPaused(t, 'Deploy the shop', run(t, 'sh deploy.sh'), { text: 'It is live.' });
      for (const signal of ['SIGKILL', 'SIGTERM']) {
        await t.aep.stop(signal);
        await t.aep.start();
        await offers(t, `after ${signal}`, { stop: 'now', pause: true });
        await t.agree(`after ${signal}`, PAUSED);
        t.expectNow(`the call after ${signal}`, t.exists('deploy.sh.started'), false);
      }
      t.expectNow('resume after the restart', await send(t, 'resume'), 'accepted');
      await t.expect('the call after the restart', () => t.exists('deploy.sh.started'), true);
      await t.agree('after the restart', { ...steps.WORKING, phase: null });
      t.expectNow('stop after the restart', await send(t, 'stop'), 'accepted');
      await isStopped(t, 'after the last stop', 3);
      t.expectNow('the call that was stopped', t.exists('released.txt'), false);
    },
  },
  {
    name: 'stop-after-this-call',
    agents: ['claude'],
    isTrusted: true,
    expects: 'Without a key to press, the page offers "Stop after this call", and that is true.',
    async run(t) {
      // A key would now reach all panes of the window, so aepkit has to do without tmux.
      await t.terminal.tmux(['set-option', '-w', 'synchronize-panes', 'on']);
      const page = await t.openPage();
      const next = run(t, 'touch released.txt', { hold: latch() });
      const hold = await steps.startThinking(t, 'Build the shop', run(t, 'sh build.sh'), next);
      await page.getByRole('button', { name: /^Stop: / }).press('Enter');
      await t.shows('the dialog of the row', 'role=dialog', [/It stops before its next tool call/]);
      await takePictures(page, 'stop-from-row');
      await page.keyboard.press('Escape');
      await openSession(t);
      await choose(t, 'Pause');
      await t.shows('before the call', PHASE, [/^Pauses/]);
      // The monitor misses the time for its response. The call has to wait nevertheless.
      await t.aep.stallDuring(async () => {
        hold.open();
        await until('the hook gives up', () => hasSpooled(t, 'PreToolUse'));
      });
      await t.shows('at the call', PHASE, [/^Paused/]);
      await takePictures(page, 'paused');
      await page.goBack();
      await click(t, /^Resume: /);
      await t.shows('the dialog of a paused row', 'role=dialog', [/^Resume or stop/]);
      await page.keyboard.press('Escape');
      await openSession(t);
      await click(t, 'Resume');
      await t.started('build.sh');

      await page.getByRole('button', { name: 'Stop after this call' }).dblclick();
      await t.shows('during the call', PHASE, ['Stops when sh build.sh finishes']);
      await takePictures(page, 'stopping');
      t.finish('build.sh');
      await t.idle('Stopped from aepkit');
      await t.shows('after the call', DETAILS, [/Status\s+Stopped/]);
      await t.agree('after the call', { ...steps.CANCELLED, calls: ['completed'] });
      t.expectNow('a request to the model after the stop', next.hold.isReached, false);
    },
  },
  {
    name: 'stop-by-key',
    agents: ['kimi'],
    expects: 'An agent that cannot pause stops at its key. After a stop at a prompt, no call runs.',
    async run(t) {
      await steps.startBuilding(t);
      await offers(t, 'during a call', { stop: 'now', pause: false });
      t.expectNow('stop', await send(t, 'stop'), 'accepted');
      await isStopped(t, 'after a stop during a call', 1);

      const calls = [t.agent.runAsking('touch released.txt')];
      await t.say('Release the shop', [
        { calls },
        run(t, 'touch other.txt'),
        { text: 'I give up.' },
      ]);
      await t.dialog();
      await t.agree('at the prompt', steps.ASKING);
      t.expectNow('stop at the prompt', await send(t, 'stop'), 'accepted');
      await t.agree('after a stop at the prompt', { ...steps.IDLE, phase: null });
      await t.terminal.waitForNo(t.agent.screen.busy);
      t.expectNow('the calls have run', ['released.txt', 'other.txt'].some(t.exists), false);
    },
  },
  {
    name: 'stop-with-a-subagent',
    agents: ['claude'],
    isTrusted: true,
    expects: 'A stop holds through the notice about a stopped subagent, which is not a prompt.',
    async run(t) {
      t.model.script('Look at all invoices', [run(t, 'sh build.sh'), { text: 'Fine.' }]);
      const input = { description: 'Audit', prompt: 'Look at all invoices' };
      await t.say('Start an audit', [
        { calls: [{ name: 'Agent', input }] },
        { text: 'The audit has started.' },
        run(t, 'touch after.txt'),
        { text: 'I did it myself.' },
      ]);
      await t.started('build.sh');
      await t.terminal.waitFor(/Waiting for 1 background agent/);
      await t.agree('during the subagent', steps.WORKING);
      t.expectNow('stop', await send(t, 'stop'), 'accepted');
      await t.agree('after the stop', { ...steps.IDLE, phase: null });

      // By the end of another turn, anything that the notice set off has happened.
      await t.say('Count the carts', [{ text: 'There are five.' }]);
      await t.idle('There are five.');
      await t.agree('after the next turn', { ...steps.IDLE, title: 'Count the carts' });
      t.expectNow('a call after the stop', t.exists('after.txt'), false);
      const [{ sessionId }] = await t.aep.sessions();
      const { items } = await t.aep.call(`GET ${SESSION}/conversation`, { sessionId });
      const prompts = items.filter(({ kind }) => kind === 'prompt').map(({ text }) => text);
      t.expectNow('the prompts', prompts, ['Start an audit', 'Count the carts']);
    },
  },
  {
    name: 'stop-at-a-card',
    agents: ['claude', 'codex', 'opencode2'],
    expects: 'A stop at a permission prompt runs nothing, and is not called a denial.',
    async run(t) {
      await steps.startAsking(t);
      t.expectNow('stop', await send(t, 'stop'), 'accepted');
      await isStopped(t, 'after the stop', 1);
      await t.say('Count the carts', [{ text: 'There are five.' }]);
      await t.idle('There are five.');
      await t.aep.run('history', 'import', '--from', 'all');
      const turns = ['cancelled', 'finished'];
      await t.agree('after the next turn', { turns, answers: [/^(?:dismissed|auto)$/] });
      const { stdout } = await t.aep.run('show', await t.sessionId(), '--calls');
      t.expectNow('a denial in aep show', /denied/i.test(stdout), false);
      t.expectNow('the call that was stopped', t.exists('released.txt'), false);
    },
  },
  {
    name: 'stop-before-output',
    agents: ['claude', 'codex', 'opencode2'],
    settings: { replies: true },
    expects: 'After an early stop, a reply replaces the restored prompt, unless it was edited.',
    async run(t) {
      const stopEarly = async (prompt, pasted) => {
        if (pasted) await t.terminal.type(pasted, /Pasted text/);
        await steps.startThinking(t, prompt, { text: 'Too late.' });
        await t.agree('while the model thinks', steps.WORKING);
        t.expectNow('stop', await send(t, 'stop'), 'accepted');
        await t.terminal.waitForNo(t.agent.screen.busy);
        await t.agree('after the stop', { ...steps.IDLE, phase: null });
      };
      const reply = async (text) => {
        const { stdout, stderr } = await t.aep.run('reply', await t.sessionId(), text);
        return stdout + stderr;
      };
      await steps.firstTurn(t);
      await stopEarly('Delete the orders');
      t.model.script('Count the carts', [{ text: 'There are five.' }]);
      t.expectNow('aep reply', await reply('Count the carts'), /^Delivered/);
      await t.idle('There are five.');
      await t.agree('after the reply', { ...steps.IDLE, title: 'Count the carts' });
      if (t.agent.aepName !== 'claude-code') return;

      await stopEarly('Delete those', '1\n2\n3\n4\n5');
      await t.terminal.waitFor(/Pasted text/);
      t.model.script('Count the shelves', [{ text: 'There are six.' }]);
      t.expectNow('aep reply after a paste', await reply('Count the shelves'), /^Delivered/);
      await t.idle('There are six.');

      await stopEarly('Delete the carts');
      await t.terminal.tmux(['send-keys', '-l', ' of May']);
      await t.terminal.waitFor(/Delete the carts of May/);
      t.expectNow('aep reply after an edit', await reply('Go on'), /unsent text/);
      t.expectNow('the edited prompt', await t.terminal.has(/Delete the carts of May/), true);
    },
  },
  {
    name: 'script-never-pauses',
    agents: ['codex'],
    isTrusted: true,
    expects: 'A script passes a pause, also without the variable CI.',
    async run(t) {
      const call = run(t, 'true', { hold: latch() });
      const script = t.runOnce('Find the invoices', [call, { text: 'Done.' }]);
      await steps.reached(call.hold);
      await t.agree('before the pause', { state: 'working' });
      t.expectNow('pause', await send(t, 'pause'), 'accepted');
      await t.agree('before the call', { phase: 'pausing' });
      call.hold.open();
      await script;
      await t.agree('after the script', { phase: null, turns: ['finished'] });
    },
  },
  {
    name: 'guardrails',
    agents: ['claude'],
    isTrusted: true,
    settings: { 'guardrail-failures': 2, 'guardrail-turn-usd': 2, 'notify-delay-ms': 0 },
    async prepare(t) {
      await t.aep.stop();
      await t.aep.start('--capture', 'default');
    },
    expects:
      'Without stored text, a loop and a cost pause the agent and ask. A script never waits.',
    async run(t) {
      const page = await t.openPage();
      // A model describes each attempt in other words.
      const attempt = (description) => ({
        calls: [{ name: 'Bash', input: { command: 'ls orders', description } }],
      });
      const loop = [attempt('List the orders'), attempt('Try again')];
      const costly = run(t, 'sh build.sh', { hold: latch(), usage: { output: 200_000 } });
      await t.say('Find the orders', [...loop, costly, run(t, 'touch released.txt')]);
      await steps.reached(costly.hold);
      await t.agree('after two failures', { phase: 'pausing' });
      costly.hold.open();
      await t.shows('the loop', CARD, [/Paused after 2 identical failures/]);
      await t.notified('of the loop', [{ title: /is paused/, text: /Bash call failed 2 times/ }]);
      await takePictures(page, 'guardrail-loop');
      t.expectNow('the call during the request', t.exists('build.sh.started'), false);
      await click(t, 'Continue');
      await t.started('build.sh');

      await t.agree('after the costly answer', { phase: 'pausing' });
      t.finish('build.sh');
      await t.shows('the cost', CARD, [/Paused after spending ~?\$[^]*Continue, up to \$/]);
      await takePictures(page, 'guardrail-cost');
      await click(t, 'Stop');
      await t.idle('Stopped from aepkit');
      await t.agree('after Stop', { ...steps.CANCELLED, answers: ['go-on', 'stop'] });
      t.expectNow('the call that was stopped', t.exists('released.txt'), false);

      const last = run(t, 'touch script.txt', { hold: latch() });
      const script = t.runOnce('Find the invoices', [...loop, last, { text: 'Done.' }]);
      await steps.reached(last.hold);
      await t.agree('in a script', { sessions: 2, phase: 'pausing' });
      last.hold.open();
      await script;
      t.expectNow('the last call of the script', t.exists('script.txt'), true);
      await t.agree('after the script', { answers: [] });
    },
  },
  {
    name: 'guardrail-denies-with-a-note',
    agents: ['claude', 'codex', 'codex-shared', 'opencode', 'opencode2'],
    isTrusted: true,
    settings: { 'guardrail-failures': 2 },
    expects: 'A loop pauses the agent. A denial skips the next call, and the model gets the note.',
    async run(t) {
      const failing = run(t, 'ls orders');
      const next = run(t, 'touch released.txt', { hold: latch() });
      await t.say('Find the orders', [failing, failing, next, { text: 'I will ask.' }]);
      await steps.reached(next.hold);
      await t.agree('after two failures', { phase: 'pausing' });
      const page = await t.openPage();
      next.hold.open();
      await t.shows('the loop', CARD, [/Paused after 2 identical failures/]);
      await click(t, 'Deny with a note');
      await page.getByRole('textbox', { name: 'Note for the agent' }).fill('They have moved');
      await click(t, 'Deny');
      await t.idle('I will ask.');
      t.expectNow('the call that was denied', t.exists('released.txt'), false);
      t.expectNow('the model got the note', t.model.hasRead('They have moved'), true);
    },
  },
];

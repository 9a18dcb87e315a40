import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';

import { readJson, writeJson } from '../lib/files.mjs';
import { latch } from '../lib/model.mjs';
import * as steps from '../lib/steps.mjs';
import { ASKING, FINISHED, IDLE, WORKING } from '../lib/steps.mjs';
import { until } from '../lib/wait.mjs';

const PIXEL =
  'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mP8z8BQDwAEhQGAhKmMIQAAAABJRU5ErkJggg==';

function changeSettings(t, members) {
  const file = t.path('../.claude/settings.json');
  writeJson(file, { ...readJson(file), ...members });
}

function commitAll(t) {
  const git = (...words) => execFileSync('git', words, { cwd: t.path('.'), stdio: 'ignore' });
  git('init', '--initial-branch', 'main');
  git('add', '.');
  git('-c', 'user.name=Dev', '-c', 'user.email=dev@example.com', 'commit', '-m', 'Start');
}

/** Adds a hook of the user that blocks whatever mentions `word`. */
function block(t, event, word, message) {
  t.addHook(event, `case "$(cat)" in *${word}*) echo '${message}' >&2; exit 2;; esac`);
}

const runs = (t, command) => ({ calls: [t.agent.run(command)] });
const paste = (t, text) => t.terminal.tmux(['set-buffer', '--', text], ['paste-buffer', '-p']);

async function readTexts(t) {
  const [{ sessionId }] = await t.aep.sessions();
  const { items } = await t.aep.call('GET /api/sessions/{sessionId}/conversation', { sessionId });
  return items.filter(({ kind }) => kind === 'text').map(({ text }) => text);
}

/** What Claude Code does without a hook call, or in a way of its own. */
export const scenarios = [
  {
    name: 'edits-by-shell',
    agents: ['claude'],
    mode: 'bypassPermissions',
    expects: 'What a command changes is in Changes, without the lines of a file such as .env.',
    prepare(t) {
      t.write('cart.js', 'const tax = 7;\n');
      t.write('old.js', 'old');
      t.write('.env', 'FRUIT=medlar\n');
      commitAll(t);
      // As root, Claude Code takes this mode only in a sandbox.
      t.setVariable('IS_SANDBOX', '1');
      changeSettings(t, { skipDangerousModePermissionPrompt: true });
    },
    async run(t) {
      await t.say('Raise the tax', [
        runs(t, "sed -i 's/7/19/' cart.js"),
        runs(t, 'echo new > new.js; rm old.js; echo MORE=1 >> .env'),
        { text: 'It is raised.' },
      ]);
      await t.idle('It is raised.');
      await t.agree('at the end', FINISHED);
      const [{ sessionId }] = await t.aep.sessions();
      const { edits } = await t.aep.call('GET /api/sessions/{sessionId}/edits', { sessionId });
      const seen = edits.map((e) => `${e.name} ${e.change} +${e.linesAdded} -${e.linesRemoved}`);
      t.expectNow('the edits', seen.sort(), [
        '.env modified +1 -0',
        'cart.js modified +1 -1',
        'new.js added +1 -0',
        'old.js deleted +0 -1',
      ]);
      t.expectNow('the diff', JSON.stringify(edits), /\+const tax = 19;/);
      const { results } = await t.aep.call('GET /api/search', { text: 'medlar' });
      t.expectNow('hits for a line of .env', results, []);
      const { stdout } = await t.aep.run('search', '--changed', 'cart.js');
      t.expectNow('aep search --changed', stdout, /cart\.js/);
    },
  },
  {
    name: 'background-session',
    agents: ['claude'],
    withoutTerminal: true,
    expects: 'A session of `claude --bg` takes an answer. A script that it starts never waits.',
    async run(t) {
      t.model.script('Sweep up', [runs(t, 'touch swept.txt'), { text: 'I may not.' }]);
      const script = [
        runs(t, 'claude -p --permission-mode default "Sweep up" && touch released.txt'),
        { text: 'That was all.' },
      ];
      await t.runOnce('Release the shop', script, [...t.agent.command({}), '--bg']);
      await until('the job asks', () => t.model.hasRead('Release the shop'));
      await t.agree('at the prompt', ASKING);
      const session = await t.sessionId();
      await t.respond(await t.request(), '--option', 'allow');
      await t.expect('the command has run', () => t.exists('released.txt'), true);
      await t.agree('at the end', { ...FINISHED, answers: ['allow'] }, session);
      const { stdout } = await t.aep.run('resume', session, '--print');
      t.expectNow('aep resume --print', stdout.trim(), `claude attach ${session.slice(0, 8)}`);
    },
  },
  {
    name: 'plan-clears-the-context',
    agents: ['claude'],
    mode: 'plan',
    expects: 'A plan that is approved with a fresh context is allowed, and the new session works.',
    prepare: (t) => changeSettings(t, { showClearContextOnPlanAccept: true }),
    async run(t) {
      const hold = latch();
      await steps.startPlan(t, []);
      t.model.script('Implement the following plan', [{ hold, text: 'It is moved.' }]);
      const first = await t.sessionId();
      await t.choose('1', steps.PLAN_DIALOG);
      await steps.reached(hold);
      await t.agree('the new session', { ...WORKING, sessions: 2, title: /Copy the database$/ });
      hold.open();
      await t.idle('It is moved.');
      await t.agree('at the end', { ...FINISHED, answer: 'It is moved.' });

      await t.aep.run('import', '--from', 'claude-code');
      await t.agree('after an import', { ...FINISHED, outputTokens: 100 });
      const calls = ['completed', 'completed'];
      const old = { ...FINISHED, state: 'ended', answers: ['allow'], calls };
      await t.agree('the old session', old, first);
    },
  },
  {
    name: 'esc-at-a-plan',
    agents: ['claude'],
    mode: 'plan',
    expects: 'Esc at a plan denies it, although it leaves the same lines as clearing the context.',
    async run(t) {
      await steps.startPlan(t, []);
      await t.choose('Escape', steps.PLAN_DIALOG);
      await t.agree('after Esc', { ...steps.CANCELLED, answers: ['deny'], outputTokens: 200 });
    },
  },
  {
    name: 'worktree-in-mid-turn',
    agents: ['claude'],
    isTrusted: true,
    expects: 'Texts, tokens and the branch follow an agent that enters a worktree during a turn.',
    prepare: commitAll,
    async run(t) {
      await t.say('Build apart', [
        { text: 'I move.', calls: [{ name: 'EnterWorktree', input: { name: 'tax' } }] },
        { text: 'I build.', ...runs(t, `sh ${t.path('build.sh')}`) },
        { text: 'It is built.' },
      ]);
      await t.started('build.sh');
      await t.agree('in the worktree', { ...WORKING, branch: 'worktree-tax' });
      t.finish('build.sh');
      await t.idle('It is built.');
      await t.agree('at the end', { ...FINISHED, outputTokens: 300 });
      await t.expect('the texts', () => readTexts(t), ['I move.', 'I build.', 'It is built.']);
    },
  },
  {
    name: 'refused-by-own-hooks',
    agents: ['claude'],
    expects: "What the user's hooks refuse shows as denied or failed, with their reason.",
    prepare(t) {
      block(t, 'PreToolUse', 'forbidden', 'Not on Fridays');
      block(t, 'UserPromptSubmit', 'password', 'No secrets');
      const decision = { behavior: 'deny', message: 'Ask Kim' };
      const output = { hookSpecificOutput: { hookEventName: 'PermissionRequest', decision } };
      t.addHook('PermissionRequest', `cat > /dev/null; echo '${JSON.stringify(output)}'`);
    },
    async run(t) {
      const hold = latch();
      const calls = [runs(t, 'echo forbidden'), runs(t, 'touch released.txt')];
      await t.say('Release the shop', [...calls, { hold, text: 'I may not.' }]);
      await steps.reached(hold);
      await t.keeps('after the calls', { ...WORKING, reasons: ['Not on Fridays', 'Ask Kim'] });
      hold.open();
      await t.idle('I may not.');

      await t.say('Here is my password');
      await t.terminal.waitFor('blocked by hook');
      const end = { ...IDLE, state: 'failed', turns: ['finished', 'failed'], error: /No secrets/ };
      await t.agree('after the prompt', end);
    },
  },
  {
    name: 'paste-and-image',
    agents: ['claude', 'codex', 'opencode2'],
    expects: 'A prompt with a long paste and an image is one turn, without markup in its title.',
    async run(t) {
      writeFileSync(t.path('shot.png'), Buffer.from(PIXEL, 'base64'));
      t.model.script('Why does this fail', [{ text: 'A null cart.' }]);
      const line = (_, n) => `at cart.js:${n} in ${n === 60 ? 'tamarind' : 'total'}()`;
      await paste(t, Array.from({ length: 120 }, line).join('\n'));
      await t.terminal.waitFor(/Pasted/);
      await paste(t, t.path('shot.png'));
      await t.terminal.waitFor(/\[Image/);
      await t.say(' Why does this fail');
      await t.idle('A null cart.');
      await t.agree('at the end', { ...FINISHED, title: steps.NO_TAG, answer: 'A null cart.' });
      await t.finds('tamarind');
      await t.finds('Why does this fail');
    },
  },
];

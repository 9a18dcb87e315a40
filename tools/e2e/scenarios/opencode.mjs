import { readFileSync } from 'node:fs';

import { readFacts } from '../lib/facts.mjs';
import { latch } from '../lib/model.mjs';
import * as steps from '../lib/steps.mjs';
import { ASKING, FINISHED, IDLE, WORKING } from '../lib/steps.mjs';

const agents = ['opencode', 'opencode2', 'kilo'];
const OPTIONS = [
  { label: 'Northland', description: 'Cheaper' },
  { label: 'Westland', description: 'Closer' },
];

/** The agent asks which region to take. */
async function startChoice(t, prompt, answer) {
  const questions = [{ question: 'Which region?', header: 'Region', options: OPTIONS }];
  await t.say(prompt, [{ calls: [t.agent.ask(questions)] }, { text: answer }]);
  await t.dialog(t.agent.screen.choice);
  await t.agree('at the question', ASKING);
}

/** Returns the step in which the model writes a to-do list with one entry. */
function writeTodo(status) {
  const todos = [{ content: 'Choose a fruit', status, priority: 'high' }];
  return { calls: [{ name: 'todowrite', input: { todos } }] };
}

/** Returns the types of the stored `progress.*` Events. */
async function readProgress(t) {
  const types = (await t.aep.events()).map(({ type }) => type);
  return types.filter((type) => type.startsWith('progress.'));
}

/** Version 1 asks for the name in a dialog. */
async function rename(t, name) {
  if (t.agent.name === 'opencode2') {
    await t.say(`/rename ${name}`);
    return;
  }
  await t.say('/rename');
  await t.terminal.waitFor(/Rename session/i);
  await t.terminal.press('C-u');
  await t.say(name);
  await t.terminal.waitForNo(/Rename session/i);
}

/** Behaviour that is special to OpenCode and its fork Kilo. */
export const scenarios = [
  {
    name: 'repeated-call-ids',
    agents,
    isTrusted: true,
    expects: 'Calls that the model gives the same id are all kept, and an import adds none.',
    async run(t) {
      const echo = (word) => ({ calls: [{ ...t.agent.run(`echo ${word}`), id: 'call_0' }] });
      await t.say('Count the fruit', [echo('fig'), echo('plum'), echo('fig'), { text: 'Three.' }]);
      await t.idle('Three.');
      const calls = ['completed', 'completed', 'completed'];
      await t.agree('after the first turn', { ...FINISHED, calls });
      await t.say('Count again', [echo('lime'), { text: 'One more.' }]);
      await t.idle('One more.');
      await t.agree('after the second turn', { state: 'your-turn', calls: ['completed'] });

      const { code } = await t.aep.run('history', 'import', '--from', t.agent.aepName);
      t.expectNow('aep history import', code, 0);
      const starts = (await t.aep.events()).filter(({ type }) => type === 'tool.requested');
      const ids = starts.map(({ data }) => data.tool.call_id.split('#')[0]);
      t.expectNow('the calls after an import', ids, Array(4).fill('call_0'));
    },
  },
  {
    name: 'questions-of-opencode',
    agents,
    expects:
      'A question closes when it is answered or dismissed. Version 1 takes it from elsewhere.',
    async run(t) {
      const { choice } = t.agent.screen;
      await startChoice(t, 'Move the shop', 'The shop has moved.');
      const request = await t.request();
      const isOffered = request.data.respond_via.includes('control');
      t.expectNow('aepkit offers to answer', isOffered, t.agent.name !== 'opencode2');
      if (isOffered) {
        const [field] = request.data.fields;
        await t.respond(request, '--values', JSON.stringify({ [field.id]: field.choices[1].id }));
        await t.expect('the model has it', () => t.model.hasRead('\\"=\\"Westland'), true);
      } else {
        await t.yes(choice);
      }
      await t.idle('The shop has moved.');
      await t.agree('after the answer', { ...FINISHED, calls: ['completed'] });

      await startChoice(t, 'Move the depot', 'The depot has moved.');
      await t.no(choice);
      await t.agree('after Esc', { ...IDLE, turns: ['finished', 'cancelled'] });
    },
  },
  {
    name: 'two-calls-of-opencode-ask',
    agents,
    expects: 'Each of two calls gets its own answer from elsewhere. Deny ends the turn.',
    async run(t) {
      await steps.proposeCommand(t, 'touch first.txt', 'touch second.txt');
      await t.agree('at the prompts', { ...ASKING, openRequests: 2 });
      await t.respond(await t.request('first.txt'), '--option', 'allow');
      await t.agree('after the first answer', { ...ASKING, calls: ['completed', 'running'] });
      await t.respond(await t.request('second.txt'), '--option', 'deny');
      await t.agree('at the end', { ...steps.CANCELLED, calls: ['completed', 'denied'] });
      await t.terminal.waitForNo(t.agent.screen.asks);
      const files = { first: t.exists('first.txt'), second: t.exists('second.txt') };
      t.expectNow('files', files, { first: true, second: false });
    },
  },
  {
    name: 'edit-card-of-opencode',
    agents,
    expects:
      'The question about an edit shows the change, and Allow makes it. A retry and a to-do list are progress.',
    async run(t) {
      t.write('fruit.txt', 'apple\nbanana\ncherry');
      const file = t.path('fruit.txt');
      const calls = [t.agent.edit(file, { oldString: 'banana', newString: 'lychee' })];
      // Version 2 has no to-do lists.
      const lists = t.agent.name === 'opencode2' ? [] : ['pending', 'completed'].map(writeTodo);
      await t.say('Change the fruit', [
        ...lists,
        { calls, failsOnce: true },
        { text: 'That was all.' },
      ]);
      await t.dialog();
      await steps.expectOnCard(t, ['fruit.txt', 'banana', 'lychee']);
      await t.respond(await t.request(), '--option', 'allow');
      await t.goesOn('the turn ends in the terminal', 'That was all.');
      t.expectNow('the file', readFileSync(file, 'utf8'), /lychee/);
      const tasks = lists.length === 0 ? [] : ['progress.task.planned', 'progress.task.completed'];
      await t.expect('the progress', () => readProgress(t), [...tasks, 'progress.status']);
    },
  },
  {
    name: 'subagent-and-title-of-opencode',
    agents,
    expects: 'A subagent asks and works in the session of its parent, which has the title.',
    async run(t) {
      const prompt = 'Look at all invoices';
      t.model.script(prompt, [
        { calls: [t.agent.runAsking('touch audit.txt')] },
        { text: 'Fine.' },
      ]);
      await t.say('Start an audit', [
        { calls: [t.agent.delegate(prompt)] },
        { text: 'It is back.' },
      ]);
      await t.dialog();
      await t.agree('at the prompt', { ...ASKING, sessions: 1 });
      await t.respond(await t.request('audit.txt'), '--option', 'allow');
      await t.goesOn('the turn ends in the terminal', 'It is back.');
      const calls = ['completed', 'completed'];
      const end = { ...FINISHED, sessions: 1, calls, answer: 'It is back.', outputTokens: 400 };
      await t.agree('at the end', { ...end, name: 'Some work' });

      await rename(t, 'billing-fix');
      await t.agree('after /rename', { name: /billing-fix$/ });

      const hold = latch();
      t.model.script('Look at all returns', [{ text: 'Too late.', hold }]);
      await t.say('Start a review', [{ calls: [t.agent.delegate('Look at all returns')] }]);
      await steps.reached(hold);
      await t.escape();
      await t.agree('after Esc in a subagent', { ...IDLE, turns: ['finished', 'cancelled'] });
    },
  },
  {
    name: 'shell-and-queue-of-opencode',
    agents,
    expects: 'A command after ! is a turn. So is each of two prompts that are typed during a turn.',
    async run(t) {
      await t.terminal.pressUntil('!', () => t.terminal.has(/exit shell mode/i));
      await t.say('sh deploy.sh');
      await t.started('deploy.sh');
      // Version 2 runs the command in the background.
      if (t.agent.name !== 'opencode2') await t.agree('during the command', WORKING);
      t.finish('deploy.sh');
      await t.agree('after the command', { ...FINISHED, prompts: ['! sh deploy.sh'] });
      if (t.agent.name === 'opencode2') return;

      await t.terminal.waitForNo(t.agent.screen.busy);
      await t.say('Build the shop', [{ calls: [t.agent.run('sh build.sh')] }]);
      await t.started('build.sh');
      await t.say('Count the orders');
      await t.terminal.waitFor(/QUEUED/);
      await t.say('Feed the zebra', [{ text: 'It is fed.' }]);
      await t.terminal.waitFor(/zebra[^]*QUEUED/);
      t.finish('build.sh');
      await t.idle('It is fed.');
      const prompts = ['! sh deploy.sh', 'Build the shop', 'Count the orders', 'Feed the zebra'];
      await t.agree('at the end', { ...IDLE, prompts, answer: 'It is fed.' });
    },
  },
  {
    name: 'background-subagent-of-opencode',
    agents: ['opencode2'],
    expects: 'The turn lasts until the agent has read the notice of its subagent.',
    async run(t) {
      const hold = latch();
      const prompt = 'Look at all invoices';
      t.model.script(prompt, [{ text: 'They are fine.', hold }]);
      await t.say('Start an audit', [
        { calls: [t.agent.delegate(prompt, { background: true })] },
        { text: 'The audit has started.' },
        { text: 'The audit is back.' },
      ]);
      await steps.reached(hold);
      await t.idle('The audit has started.');
      await t.keeps('while the subagent works', WORKING);
      hold.open();
      await t.idle('The audit is back.');
      await t.agree('at the end', { ...FINISHED, answer: 'The audit is back.' });
      await t.finds('"has started"');
    },
  },
  {
    name: 'service-of-opencode',
    agents: ['opencode2'],
    expects: 'A turn outlives its terminal. Another folder in the service has its own session.',
    async run(t) {
      await steps.startBuilding(t);
      const first = await t.sessionId();
      await t.terminal.hangUp();

      t.write('../depot/README');
      await t.startAgent({ cwd: t.path('../depot') });
      await steps.firstTurn(t);
      await t.agree('the second folder', { sessions: 2, folder: '~/depot', outputTokens: 100 });
      await t.agree('without its terminal', { ...WORKING, folder: '~/shop' }, first);
      t.finish('build.sh');
      await t.agree('at the end', { ...FINISHED, answer: 'The build is over.' }, first);
    },
  },
  {
    name: 'past-of-opencode',
    agents,
    withoutHooks: true,
    expects: 'An import reads the turns from before aepkit was connected.',
    async run(t) {
      await t.say('Check the shop', [{ calls: [t.agent.run('echo one')] }, { text: 'Checked.' }]);
      await t.idle('Checked.');
      await steps.failTurn(t);
      await t.say('Count the orders', [{ calls: [t.agent.run('echo two')] }, { text: 'Twelve.' }]);
      await t.idle('Twelve.');
      // The agent may store the end of a turn after it has shown it.
      const importAll = async () => {
        const { code } = await t.aep.run('history', 'import', '--from', t.agent.aepName);
        return { code, ...(await readFacts(t.aep)) };
      };
      await t.expect('after the import', importAll, {
        code: 0,
        name: 'Some work',
        prompts: ['Check the shop', 'Count the invoices', 'Count the orders'],
        // With the next prompt, Kilo deletes the error.
        turns: ['finished', t.agent.name === 'kilo' ? 'cancelled' : 'failed', /./],
        calls: ['completed'],
        outputTokens: 400,
      });
    },
  },
];

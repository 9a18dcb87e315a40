import { setTimeout as pause } from 'node:timers/promises';

import { oneOf } from '../lib/match.mjs';
import * as steps from '../lib/steps.mjs';
import { ASKING, FINISHED } from '../lib/steps.mjs';

/** Requests that the person answers from elsewhere. */
export const scenarios = [
  {
    name: 'allowed-from-elsewhere',
    agents: ['claude', 'codex', 'codex-shared', 'opencode', 'opencode2', 'kilo'],
    answersFromElsewhere: true,
    expects: 'Allow lets the command run.',
    async run(t) {
      await steps.proposeCommand(t, 'touch released.txt');
      await t.respond(await t.request('released.txt'), '--option', 'allow');
      await t.goesOn('the turn ends in the terminal', 'That was all.');
      t.expectNow('the file exists', t.exists('released.txt'), true);
      await t.agree('at the end', { ...FINISHED, calls: ['completed'] });
    },
  },
  {
    name: 'denied-from-elsewhere',
    agents: ['claude', 'codex', 'opencode', 'opencode2', 'kilo'],
    answersFromElsewhere: true,
    expects: 'Deny keeps the command from running, and the model gets the reason.',
    async run(t) {
      await steps.proposeCommand(t, 'touch released.txt');
      const request = await t.request('released.txt');
      await t.respond(request, '--option', 'deny', '--text', 'Not on a Friday');
      await t.goesOn('the turn ends in the terminal', 'That was all.');
      t.expectNow('the file exists', t.exists('released.txt'), false);
      t.expectNow('the model has the reason', t.model.hasRead('Not on a Friday'), true);
      await t.agree('at the end', { ...FINISHED, calls: ['denied'] });
    },
  },
  {
    name: 'two-calls-ask',
    agents: ['claude', 'codex', 'codex-shared'],
    answersFromElsewhere: true,
    expects: 'Each of two parallel calls gets its own answer.',
    async run(t) {
      await steps.proposeCommand(t, 'touch first.txt', 'touch second.txt');
      await t.respond(await t.request('first.txt'), '--option', 'deny');
      const second = await t.request('second.txt');
      await t.agree('after the first answer', ASKING);
      await t.respond(second, '--option', 'allow');
      await t.goesOn('the turn ends in the terminal', 'That was all.');
      const files = { first: t.exists('first.txt'), second: t.exists('second.txt') };
      t.expectNow('files', files, { first: false, second: true });
      const calls = oneOf(['denied', 'completed'], ['completed', 'denied']);
      await t.agree('at the end', { ...FINISHED, calls });
    },
  },
  {
    name: 'plan-approved-from-elsewhere',
    agents: ['claude'],
    mode: 'plan',
    expects: 'Allow approves a plan.',
    async run(t) {
      await steps.startPlan(t, [{ text: 'I start with the database.' }]);
      await t.respond(await t.request(), '--option', 'allow');
      const isApproved = await t.goesOn('the terminal goes on', 'I start with the database.');
      if (!isApproved) await t.choose('2', steps.PLAN_DIALOG);
      await t.idle('I start with the database.');
      t.expectNow('the model has the approval', t.model.hasRead('approved your plan'), true);
      await t.agree('at the end', FINISHED);
    },
  },
  {
    name: 'choice-from-elsewhere',
    agents: ['claude'],
    expects: 'A choice that is made elsewhere reaches the agent.',
    async run(t) {
      await steps.startChoice(t);
      const request = await t.request();
      const [field] = request.data.fields;
      const { id } = field.choices.find(({ label }) => label.includes('Westland'));
      await t.respond(request, '--values', JSON.stringify({ [field.id]: id }));
      await t.goesOn('the terminal shows the choice', /Which region\? → Westland/);
      await t.idle('The region is chosen.');
      await t.agree('at the end', { ...FINISHED, calls: ['completed'] });
    },
  },
  {
    name: 'edit-card',
    agents: ['claude'],
    expects: 'The request about an edit shows the change.',
    async run(t) {
      t.write('fruit.txt', 'apple\nbanana\ncherry');
      const file_path = t.path('fruit.txt');
      const change = { file_path, old_string: 'banana', new_string: 'lychee' };
      await t.say('Change the fruit', [
        { calls: [{ name: 'Read', input: { file_path } }] },
        { calls: [{ name: 'Edit', input: change }] },
      ]);
      await t.dialog();
      await t.terminal.waitFor('lychee');
      await steps.expectOnCard(t, ['fruit.txt', 'banana', 'lychee']);
    },
  },
  {
    name: 'monitor-restarted-while-asking',
    agents: ['claude', 'codex', 'opencode', 'opencode2', 'kilo'],
    answersFromElsewhere: true,
    expects: 'After a restart, a request can be answered, or no longer offers that.',
    async run(t) {
      await steps.proposeCommand(t, 'touch released.txt');
      await t.request('released.txt');
      await t.aep.stop();
      await t.aep.start();
      await t.agree('after the restart', ASKING);
      await steps.allowWhereOffered(t);
      await t.idle('That was all.');
      await t.agree('at the end', { ...FINISHED, calls: ['completed'] });
    },
  },
  {
    name: 'monitor-stalls-while-asking',
    agents: ['claude'],
    expects: 'A request can be answered although the monitor was busy when it came.',
    async run(t) {
      const calls = [t.agent.runAsking('touch released.txt')];
      const hold = await steps.startThinking(t, 'Release the shop', { calls });
      await t.aep.stallDuring(async () => {
        hold.open();
        await t.dialog();
        await pause(2000);
      });
      await t.agree('at the prompt', ASKING);
      await t.respond(await t.request(), '--option', 'allow');
      await t.expect('the file exists', () => t.exists('released.txt'), true);
    },
  },
];

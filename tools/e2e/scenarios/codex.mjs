import { latch, REVIEWS } from '../lib/model.mjs';
import { click, takePictures } from '../lib/page.mjs';
import * as steps from '../lib/steps.mjs';
import { ASKING, FINISHED, WORKING } from '../lib/steps.mjs';

const patch = (...lines) => ({
  name: 'apply_patch',
  input: ['*** Begin Patch', ...lines, '*** End Patch'].join('\n'),
});

/** One call for each answer of the model. */
const inTurn = (...calls) => calls.map((call) => ({ calls: [call] }));

async function readSession(t, route) {
  const [session] = await t.aep.sessions();
  const input = { sessionId: session?.sessionId };
  return session && t.aep.call(`GET /api/sessions/{sessionId}/${route}`, input);
}

async function readItems(t, ...kinds) {
  const { items = [] } = (await readSession(t, 'conversation')) ?? {};
  return items.filter(({ kind }) => kinds.includes(kind));
}

async function importAll(t) {
  const { code } = await t.aep.run('history', 'import', '--from', 'codex');
  t.expectNow('aep history import', code, 0);
}

/** Two commands and two patches, of which one each fails. */
const checkShop = (t) => [
  ...inTurn(
    t.agent.run('echo one'),
    t.agent.run('ls absent'),
    patch('*** Add File: tax.js', '+tax'),
    patch('*** Update File: absent.js', '@@', '-one', '+two'),
  ),
  { text: 'All is checked.' },
];

async function expectChecked(t, when) {
  const calls = ['completed', 'failed', 'completed', 'failed'];
  await t.keeps(when, { turns: ['finished'], calls });
  const files = [{ name: 'tax.js', change: 'added', linesAdded: 1 }];
  await t.expect(`the changes ${when}`, () => readSession(t, 'files'), { files });
}

/** The reminder to trust the hooks has to go before the first prompt creates a session. */
async function connectOnPage(t) {
  const page = await t.openFirstRun();
  for (const name of [/^Keep aepkit running/, /^Notify me/]) {
    await page.getByRole('checkbox', { name }).uncheck();
  }
  await takePictures(page, 'welcome');
  await click(t, 'Connect 1 agent');
  const count = () => page.getByText('Almost there').count();
  await t.expect('reminders after connecting', count, 1);
  await takePictures(page, 'almost-there');

  await t.startAgent();
  const comeBack = () => page.evaluate("dispatchEvent(new Event('focus'))").then(count);
  await t.expect('reminders after returning to the page', comeBack, 0);
}

const verdict = (outcome) =>
  JSON.stringify({ outcome, risk_level: 'high', user_authorization: 'high', rationale: 'Tested.' });

/** What only Codex does: code mode, questions during work, and automatic review. */
export const scenarios = [
  {
    name: 'calls-and-outcomes',
    agents: ['codex', 'codex-gpt-5.5'],
    isTrusted: true,
    expects: 'Calls count once, with their outcomes and edits, also after an import.',
    async run(t) {
      await t.say('Check the shop', checkShop(t));
      await t.idle('All is checked.');
      await expectChecked(t, 'at the end');
      await importAll(t);
      await expectChecked(t, 'after an import');
    },
  },
  ...[false, true].map((withoutHooks) => ({
    name: withoutHooks ? 'calls-of-an-import' : 'calls-of-codex-exec',
    agents: ['codex'],
    withoutHooks,
    withoutTerminal: true,
    expects: 'The calls of `codex exec` have their outcomes and edits.',
    prepare: (t) => t.agent.addSetting(t.home, 'sandbox_mode = "danger-full-access"'),
    async run(t) {
      await t.runOnce('Check the shop', checkShop(t));
      if (withoutHooks) await importAll(t);
      await expectChecked(t, 'at the end');
    },
  })),
  {
    name: 'question-during-work',
    agents: ['codex'],
    expects:
      'A question that does not end the turn is open until it is answered, or the turn ends.',
    async run(t) {
      const first = latch();
      const second = latch();
      const questions = [
        { title: 'Which region?', options: ['Northland', 'Westland'] },
        { title: 'Which day?' },
      ];
      const message = 'The jujube backup is broken.';
      t.model.script('question_reply', [{ hold: second, text: 'It is moved.' }]);
      await t.say('Move the shop', [
        ...inTurn(
          { name: 'request_user_input_async', input: { questions } },
          { name: 'send_message_to_user_async', input: { message } },
        ),
        { hold: first, calls: [t.agent.run('true')] },
      ]);
      await steps.reached(first);
      await t.terminal.waitFor(/2 questions/);
      await t.agree('at the questions', { ...ASKING, openRequests: 2 });
      const said = async () => (await readItems(t, 'text')).at(-1);
      await t.expect('what the agent has said', said, { text: message });

      await t.terminal.pressUntil('S-Left', () => t.terminal.has('1 of 2'));
      await t.choose('Enter', '1 of 2');
      first.open();
      await steps.reached(second);
      await t.agree('after the first answer', ASKING);
      await t.request('Which day?');
      second.open();
      await t.idle('It is moved.');
      await t.agree('at the end', FINISHED);
      const prompts = [{ text: 'Move the shop' }, { text: 'Re: Which region?\nNorthland' }];
      await t.expect('the prompts', () => readItems(t, 'prompt'), prompts);
    },
  },
  {
    name: 'proposed-plan',
    agents: ['codex-shared'],
    expects: 'A turn that ends with a plan says so, and the turn that carries it out is done.',
    async run(t) {
      const plan = '<proposed_plan>\n# Move the shop\n\n1. Copy the database\n</proposed_plan>';
      const dialog = /Implement this plan/;
      await steps.firstTurn(t);
      t.model.script('Plan the move', [{ text: plan }, { text: 'It is moved.' }]);
      await t.say('/plan Plan the move');
      await t.dialog(dialog);
      const page = await t.openPage();
      await t.shows('at the plan', '.summary', ['Proposed a plan']);
      t.expectNow('aep status', (await t.aep.run('status')).stdout, /Proposed a plan/);
      await takePictures(page, 'proposed-plan');
      await t.choose('Enter', dialog);
      await t.idle('It is moved.');
      await t.shows('after the next turn', '.summary', ['Done · It is moved.']);
    },
  },
  {
    name: 'subagent-outlasts-the-turn',
    agents: ['codex', 'codex-shared'],
    expects: 'A session works as long as its subagent, whose prompt survives the end of the turn.',
    async run(t) {
      const asking = latch();
      const ending = latch();
      const task = 'Look at all invoices';
      t.model.script(task, [
        { calls: [t.agent.runAsking('ls absent')] },
        { hold: ending, text: 'They are fine.' },
      ]);
      await t.say('Start an audit', [
        { calls: [t.agent.delegate(task)] },
        { hold: asking, text: 'The audit has started.' },
      ]);
      await t.dialog();
      await t.agree('at the prompt', ASKING);
      asking.open();
      await t.terminal.waitFor('The audit has started.');
      await t.keeps('after the answer of the agent', ASKING);
      await t.yes();
      await steps.reached(ending);
      await t.keeps('while the subagent works', { ...WORKING, calls: ['completed', 'failed'] });
      ending.open();
      await t.agree('at the end', { ...FINISHED, answer: 'The audit has started.' });
      const subagents = [{ title: 'audit', count: 1, text: 'They are fine.' }];
      await t.expect('the subagent', () => readItems(t, 'subagent'), subagents);
      await importAll(t);
      await t.agree('after an import', { ...FINISHED, calls: ['completed', 'failed'] });
    },
  },
  {
    name: 'subagent-is-cut-short',
    agents: ['codex-shared'],
    expects: 'After its turn, a session stops working with "No" at its subagent, and with Stop.',
    async run(t) {
      const hold = latch();
      t.model.script('Look at all invoices', [{ hold, calls: [t.agent.runAsking('true')] }]);
      await t.say('Start an audit', [
        { calls: [t.agent.delegate('Look at all invoices')] },
        { text: 'The audit has started.' },
      ]);
      await t.idle('The audit has started.');
      hold.open();
      await t.dialog();
      await t.agree('at the prompt', ASKING);
      await t.no();
      await t.agree('after "No"', { ...FINISHED, calls: ['completed', 'denied'] });

      const never = latch();
      t.model.script('Count all invoices', [{ hold: never }]);
      await t.say('Start a count', [
        { calls: [t.agent.delegate('Count all invoices', 'count')] },
        { text: 'The count has started.' },
      ]);
      await t.idle('The count has started.');
      await steps.reached(never);
      await t.keeps('while the subagent works', WORKING);
      const [{ sessionId, turns: turn }] = await t.aep.sessions();
      const body = { command: 'stop', turn };
      await t.aep.call('POST /api/sessions/{sessionId}/commands', { sessionId, body });
      await t.agree('after Stop', { ...steps.IDLE, phase: null });
    },
  },
  {
    name: 'answered-beside-the-terminal',
    agents: ['codex-shared'],
    withoutHooks: true,
    withoutTerminal: true,
    expects:
      'Connected on the page, Codex asks at once, and an answer from elsewhere closes its dialog.',
    async run(t) {
      await connectOnPage(t);
      const edit = patch(`*** Add File: ${t.home}/tax.js`, '+lychee');
      await t.say('Release the shop', [
        ...inTurn(edit, t.agent.runAsking(`echo "it's $HOME" > released.txt`)),
        { text: 'That was all.' },
      ]);
      await t.dialog();
      const request = await t.request('tax.js');
      await steps.expectOnCard(t, ['tax.js', 'lychee']);
      await t.respond(request, '--option', 'allow', '--wait', '20');
      t.expectNow('the new file exists', t.exists('../tax.js'), true);

      t.model.script('Not on a Friday', [{ text: 'That was all.' }]);
      await t.dialog(/Would you like to run/);
      await steps.expectOnCard(t, [`echo "it's $HOME" > released.txt`]);
      const denial = ['--option', 'deny', '--text', 'Not on a Friday', '--wait', '20'];
      await t.respond(await t.request('released.txt'), ...denial);
      await t.goesOn('the turn ends in the terminal', 'That was all.');
      t.expectNow('the model has the reason', t.model.hasRead('Not on a Friday'), true);
      t.expectNow('the command has run', t.exists('released.txt'), false);
      const end = { calls: ['completed', 'denied'], answers: ['allow', 'deny'] };
      await t.agree('at the end', { ...FINISHED, ...end });
      const readConversation = async () => JSON.stringify(await readSession(t, 'conversation'));
      await t.expect('the last answer', readConversation, /That was all/);
      t.expectNow('the note is a prompt', /Denied in aepkit/.test(await readConversation()), false);
    },
  },
  {
    name: 'automatic-review',
    agents: ['codex', 'codex-shared'],
    answersFromElsewhere: true,
    settings: { 'notify-delay-ms': 0 },
    expects: 'What the automatic review decides neither asks the person nor waits for them.',
    prepare: (t) => t.agent.addSetting(t.home, 'approvals_reviewer = "auto_review"'),
    async run(t) {
      const review = latch();
      const end = latch();
      t.model.script(REVIEWS, [
        { hold: review, text: verdict('allow') },
        { text: verdict('deny') },
      ]);
      await t.say('Release the shop', [
        ...inTurn(t.agent.runAsking('touch released.txt'), t.agent.runAsking('sh deploy.sh')),
        { hold: end, text: 'That was all.' },
      ]);
      await t.expect('the review has begun', () => review.isReached, true);
      await t.keeps('during the review', WORKING);
      review.open();
      await steps.reached(end);
      const reviewed = { calls: ['completed', 'denied'], answers: [], waitedMs: 0, sessions: 1 };
      await t.agree('after the review', { ...WORKING, ...reviewed });
      t.expectNow('notifications', t.notifications(), []);
      end.open();
      await t.idle('That was all.');
      await importAll(t);
      await t.agree('at the end', { ...FINISHED, ...reviewed });
      t.expectNow('what the reviewer has said', await readItems(t, 'notice'), []);
    },
  },
];

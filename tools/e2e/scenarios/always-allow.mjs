import { readFacts } from '../lib/facts.mjs';
import { CARD, click, follow, takePictures } from '../lib/page.mjs';
import * as steps from '../lib/steps.mjs';

/** Lets the agent run a command that needs permission, in a turn that ends with `answer`. */
function propose(t, command, answer) {
  return t.say(`Do step ${answer}`, [
    { calls: [t.agent.runAsking(command)] },
    { text: `Done ${answer}.` },
  ]);
}

async function askForRemote(t) {
  await propose(t, 'git remote add one first', 'five');
  await t.dialog();
  await t.agree('at the prompt', steps.ASKING);
}

async function expectNoMoreRequests(t) {
  await t.goesOn('the call runs', 'Done five.');
  await t.idle('Done five.');
  await propose(t, 'git remote add two second', 'six');
  await t.goesOn('the next such call runs without a request', 'Done six.');
  const readAnswer = async () => (await readFacts(t.aep)).answers.at(-1);
  await t.expect('the stored answer', readAnswer, 'always-allow');
}

/** Fewer requests, from a person's own answers. */
export const scenarios = [
  {
    name: 'always-allow-by-command',
    agents: ['opencode2'],
    expects: "aep shows the agent's own rule. After that choice, the agent no longer asks.",
    async run(t) {
      await askForRemote(t);
      await steps.expectOnCard(t, ['"Always allow" also covers this', 'git remote add *']);
      await t.respond(await t.request(), '--option', 'always-allow');
      await expectNoMoreRequests(t);
    },
  },
  {
    name: 'always-allow',
    agents: ['claude'],
    expects: 'The rule of a card works, and so does the one that Insights offers for a habit.',
    // Claude Code stores the rule beside the nearest `.git`, which could be outside of this case.
    prepare: (t) => t.write('.git/HEAD', 'ref: refs/heads/main\n'),
    async run(t) {
      for (const step of ['one', 'two', 'three']) {
        await propose(t, 'touch released.txt', step);
        await t.dialog();
        await t.agree(`at the prompt ${step}`, steps.ASKING);
        await t.yes();
        await t.idle(`Done ${step}.`);
        await t.agree(`after the step ${step}`, steps.IDLE);
      }

      const page = await t.openPage();
      await page.getByRole('region', { name: 'Your turn' }).waitFor();
      await askForRemote(t);
      await click(t, 'Always allow…');
      await t.shows('on the card', CARD, [/Bash\(git remote \*\)[^]*in this project/]);
      await takePictures(page, 'always-allow', ['wide']);
      await click(t, 'Save rule and allow');
      await expectNoMoreRequests(t);
      await t.expect(
        'the rule is in the project',
        () => t.exists('.claude/settings.local.json'),
        true,
      );

      const approved = 'role=table[name="Approved every time"]';
      await follow(t, 'Insights');
      await t.shows('in Insights', approved, [/touch released.txt\s+3\s/]);
      await click(t, 'Always allow…');
      await t.shows('before the change', 'role=dialog', [/\+\s.*touch.*released.txt/]);
      await takePictures(page, 'allowed');
      await click(t, 'Save rule');
      await t.shows('after the change', approved, [/Rule added/]);
      t.expectNow('the list', await t.aep.call('GET /api/allowed'), { rows: [] });

      await t.startAgent();
      await propose(t, 'touch released.txt', 'four');
      await t.goesOn('the agent no longer asks', 'Done four.');
    },
  },
];

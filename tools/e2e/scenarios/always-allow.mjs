import { readFacts } from '../lib/facts.mjs';
import { CARD, click, takePictures } from '../lib/page.mjs';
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
    expects: 'The rule of a card works.',
    // Claude Code stores the rule beside the nearest `.git`, which could be outside of this case.
    prepare: (t) => t.write('.git/HEAD', 'ref: refs/heads/main\n'),
    async run(t) {
      const page = await t.openPage();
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
    },
  },
];

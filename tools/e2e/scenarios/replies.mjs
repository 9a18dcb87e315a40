import { randomUUID } from 'node:crypto';

import { click, openSession, takePictures } from '../lib/page.mjs';
import * as steps from '../lib/steps.mjs';

const REPLIES = '/api/sessions/{sessionId}/replies';
const PROMPT_NOW = { channel: { when: /now|soon/ } };
/** Every part has a meaning for a terminal, a shell, tmux or the parser of a command. */
const AWKWARD = '--keep the "old" route;\nfor $HOME #{pane_id} é\n\none more\nrelease, see @bui';

async function findSessionId(t) {
  return (await t.aep.sessions())[0].sessionId;
}

async function read(t) {
  return t.aep.call(`GET ${REPLIES}`, { sessionId: await findSessionId(t) });
}

const expectState = (t, when, expected) => t.expect(when, () => read(t), expected);

/**
 * Returns a function that sends a reply to the session as it is now, and returns the error code.
 */
async function draft(t, text) {
  const sessionId = await findSessionId(t);
  const { turn, latest } = await read(t);
  const body = { id: randomUUID(), text, turn, after: latest?.id ?? null };
  return () =>
    t.aep.call(`POST ${REPLIES}`, { sessionId, body }).then(
      () => 'accepted',
      ({ code }) => code,
    );
}

async function send(t, text, expected = 'accepted') {
  t.expectNow(`the reply ${JSON.stringify(text)}`, await (await draft(t, text))(), expected);
}

/** Starts a turn in the terminal, and returns the latch that holds it open. */
async function startTurn(t, prompt, answer) {
  const hold = await steps.startThinking(t, prompt, { text: answer });
  await t.agree('after the prompt', steps.WORKING);
  await expectState(t, 'during a turn', { channel: { when: 'after-turn' } });
  return hold;
}

/** The next prompt, from elsewhere than the terminal. */
export const scenarios = [
  {
    name: 'reply',
    agents: ['claude', 'codex-shared', 'opencode2', 'kilo', 'kimi'],
    settings: { replies: true },
    expects: 'A reply waits for the turn, outlasts a crash of aepkit, and is one real prompt.',
    async run(t) {
      const hold = await startTurn(t, 'Count the orders', 'There are twelve.');
      t.model.script('Count the refunds', [{ text: 'There are three.' }]);
      await send(t, 'Count the refunds');
      await t.aep.stop('SIGKILL');
      await t.aep.start();
      hold.open();
      await t.goesOn('the queued reply starts a turn', 'There are three.');
      await expectState(t, 'after that turn', { ...PROMPT_NOW, latest: { state: 'arrived' } });

      t.model.script('one more', [{ text: 'The route stays.' }]);
      const mine = await draft(t, AWKWARD);
      const theirs = await draft(t, 'Remove the route');
      t.expectNow('a double click', await Promise.all([mine(), mine()]), ['accepted', 'accepted']);
      t.expectNow('a second person', await theirs(), 'changed');
      await t.goesOn('an idle agent takes a reply', 'The route stays.');
      await t.agree('each reply is one prompt', {
        ...steps.IDLE,
        prompts: ['Count the orders', 'Count the refunds', /^--keep[^]*see @bui ?$/],
      });
      const asJson = JSON.stringify(AWKWARD).slice(1, -1);
      t.expectNow('the model has the text as it was written', t.model.hasRead(asJson), true);
    },
  },
  {
    name: 'reply-after-a-stop',
    agents: ['codex', 'codex-shared'],
    settings: { replies: true },
    expects: 'Codex takes a reply after Esc, although it ignores its queue then.',
    async run(t) {
      await startTurn(t, 'Think it over', 'Too late.');
      await t.escape();
      await expectState(t, 'after Esc', PROMPT_NOW);
      t.model.script('Leave the sandbox', [{ calls: [t.agent.runAsking('touch ~/escaped')] }]);
      await send(t, 'Leave the sandbox');
      await t.goesOn('its terminal shows the reply', 'Leave the sandbox');
      await t.goesOn('it still asks there', t.agent.screen.asks);
      await expectState(t, 'in that turn', { latest: { state: 'arrived' } });
    },
  },
  {
    name: 'reply-at-a-bad-moment',
    agents: ['claude'],
    settings: { replies: true },
    expects: 'aepkit types into nothing but the empty prompt of the agent.',
    async run(t) {
      await steps.firstTurn(t);
      await expectState(t, 'at the empty prompt', PROMPT_NOW);
      await send(t, 'Stop\x1b[201~\rtouch owned', 'invalid-reply');
      await send(t, '!touch owned', 'invalid-reply');

      await t.terminal.type('half a thought');
      await t.terminal.press('Home');
      await send(t, 'Go on', 'draft');
      await t.terminal.press('C-k');
      await t.terminal.waitForNo('half a thought');
      await t.terminal.press('!');
      await t.terminal.waitFor('for shell mode');
      await send(t, 'touch owned', 'no-input');
      await t.terminal.press('BSpace');
      await t.terminal.waitForNo('for shell mode');

      const calls = [t.agent.runAsking('touch released.txt')];
      const hold = await steps.startThinking(t, 'Release the shop', { calls });
      await expectState(t, 'during a turn', { channel: { when: 'after-turn' } });
      await send(t, 'Then tag it');
      hold.open();
      await t.dialog();
      await t.agree('at the prompt', steps.ASKING);
      await send(t, '1');
      await t.agree('a reply waits behind the prompt', steps.ASKING);
      await t.no();
      await expectState(t, 'after "No"', {
        latest: { state: 'not-sent', text: /^Then tag it\s+1$/, obstacle: { code: 'turn-ended' } },
      });

      await expectState(t, 'at the empty prompt again', PROMPT_NOW);
      const late = await draft(t, 'touch owned');
      await t.terminal.kill(t.agent.program);
      await t.terminal.tmux(['respawn-pane', '-k', 'sh']);
      t.expectNow('a shell has the pane', await late(), /^(?:ended|no-way|elsewhere)$/);
      t.expectNow('the shell has got nothing', await t.terminal.has('owned'), false);
      await t.agree('no reply has started a turn', { turns: ['finished', 'cancelled'] });
    },
  },
  {
    name: 'reply-from-the-page',
    agents: ['claude'],
    settings: { replies: true },
    expects: 'The box says how a reply arrives.',
    async run(t) {
      const hold = await startTurn(t, 'Review the sender', 'Should it give up after 24 hours?');
      const page = await t.openPage();
      await openSession(t, 'Review the sender');
      const field = page.getByRole('textbox', { name: 'Reply to Claude Code' });
      await field.fill('Yes, after a week');
      await page.getByRole('button', { name: 'Queue' }).dblclick();
      await t.shows('with a queued reply', 'role=main', [/Queued\s+Yes, after a week/]);
      await takePictures(page, 'reply-queued');
      await click(t, 'Edit');
      await t.expect('the text is in the box again', () => field.inputValue(), 'Yes, after a week');
      hold.open();
      await t.idle('Should it give up');

      t.model.script('Yes, after 24 hours', [{ text: 'It gives up now.' }]);
      await page.getByRole('link', { name: 'Now', exact: true }).click();
      await page.getByRole('button', { name: /^Reply: / }).press('Enter');
      await t.shows('from the row', 'role=dialog', [/Should it give up/]);
      await field.fill('Yes, after 24 hours');
      await takePictures(page, 'reply-row');
      await field.press('Enter');
      await t.idle('It gives up now.');
      await t.shows('after the arrival', 'role=dialog', []);
    },
  },
];

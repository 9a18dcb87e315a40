import { execSync } from 'node:child_process';

import { firstEventCommand } from '@aepkit/model/api/client';

import { CARD, click, CONVERSATION, openSession } from '../lib/page.mjs';
import * as steps from '../lib/steps.mjs';

const GROUPS = 'role=main >> role=heading[level=2]';

/** The page and the notifications, beside the terminal. */
export const scenarios = [
  {
    name: 'page-follows-a-turn',
    agents: ['claude'],
    answersFromElsewhere: true,
    expects: 'The page shows each state of a turn, and its Allow lets the command run.',
    async run(t) {
      await t.openPage();
      const calls = [t.agent.runAsking('sh deploy.sh')];
      const hold = await steps.startThinking(t, 'Release the shop', { calls }, { text: 'Done.' });
      await t.shows('while the model thinks', GROUPS, [/^Working/]);
      hold.open();
      await t.shows('at the prompt', GROUPS, [/^Needs you/]);
      await t.shows('the card', CARD, [/sh deploy\.sh/]);
      const asking = /^Needs you\n.* shop +Wants to run sh deploy\.sh /;
      t.expectNow('aep status', (await t.aep.run('status')).stdout, asking);
      await click(t, 'Allow');
      await t.expect('the command runs', () => t.exists('deploy.sh.started'), true);
      await t.shows('while the command runs', GROUPS, [/^Working/]);
      t.finish('deploy.sh');
      await t.idle('Done.');
      await t.shows('at the end', GROUPS, [/^Your turn/]);
      await openSession(t);
      await t.shows('the lasting record', CONVERSATION, [/sh deploy\.sh\s+You allowed/]);
      const listed = / Claude Code +Done [^]*^1 session in shop/m;
      t.expectNow('aep sessions', (await t.aep.run('sessions')).stdout, listed);
    },
  },
  {
    name: 'beside-a-first-event',
    agents: ['claude'],
    expects:
      "An agent's session appears beside the first Event, and only the agent awaits a prompt.",
    async run(t) {
      await t.openPage();
      execSync(`${firstEventCommand(`${t.aep.url}/`)} --noproxy '*'`);
      await t.shows('the groups', GROUPS, [/^Your turn/, /^Other programs/]);
      await t.shows('the rows', '.summary', [/^Waiting for the first prompt/, /^curl sent /]);
      const both = /^Your turn\n.* first prompt .*\nOther programs\n.* curl sent /;
      t.expectNow('aep status', (await t.aep.run('status')).stdout, both);
    },
  },
  {
    name: 'notifications-follow-a-turn',
    agents: ['claude', 'codex', 'kimi'],
    settings: { 'notify-delay-ms': 0, 'notify-text': true },
    expects: 'A prompt, the end of a turn and a failure each send one notification.',
    async run(t) {
      const asks = { reason: 'asks-you', text: /touch released\.txt/ };
      await steps.startAsking(t);
      await t.notified('at the prompt', [asks]);
      await t.yes();
      await t.idle('That was all.');
      const finished = { reason: 'your-turn', text: /finished/ };
      await t.notified('after the turn', [asks, finished]);
      await steps.failTurn(t);
      await t.notified('after the error', [asks, finished, { reason: 'failed', text: /tired/ }]);
    },
  },
];

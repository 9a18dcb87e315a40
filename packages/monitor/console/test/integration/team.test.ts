import { writeFile } from 'node:fs/promises';

import { connect } from '@aepkit/client';
import { RESPOND } from '@aepkit/client/internal/control';
import { buildWire, type EventOverrides } from '@aepkit/testkit';
import { hasChromium, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import { expect, onTestFinished } from 'vitest';

import { accessibilityIssues } from '../browser/support/accessibility.js';
import { it } from '../browser/support/fixtures.js';
import { TestMonitor } from '../browser/support/monitor.js';
import { button } from '../browser/support/page.js';

skipUnless(hasChromium, NO_CHROMIUM);

const tokenOf = (name: string): string => `token-of-${name}-0123456789`;

const TOKEN_FILE = `
ann-laptop emit ${tokenOf('ann-laptop')} person=ann
ann-phone observe,control ${tokenOf('ann-phone')} person=ann only=own
bob-laptop emit ${tokenOf('bob-laptop')} person=bob
lead observe,control ${tokenOf('lead')}
`;

function event(session: string, seq: number, more: EventOverrides) {
  const time = new Date().toISOString();
  return buildWire({ session, seq, agent: 'codex', capture: 'redacted', time, ...more });
}

/** Connects an agent that starts a turn and confirms that it was allowed whatever it asks. */
async function startAgent(url: string, laptop: string, session: string, prompt: string) {
  const agent = connect(url, {
    token: tokenOf(laptop),
    role: 'emitter',
    identity: { agent: 'codex', instance: laptop },
    capabilities: { control: { accepts: [RESPOND] } },
    onCommand({ event: { id: cause, subject } }) {
      const data = { answer: { option: 'allow' }, via: 'control' };
      void agent.send([
        event(session, 2, { type: 'control.accepted', cause, data: undefined }),
        event(session, 3, { type: 'attention.answered', subject, cause, data }),
      ]);
    },
  });
  onTestFinished(() => agent.close());
  await agent.send([event(session, 0, { type: 'run.started', run: 'r', data: { prompt } })]);
  return agent;
}

it('the page of a team names senders and approvers, filters by person, and obeys a limited token', async ({
  home,
  newPage,
}) => {
  await writeFile(home.file('tokens'), TOKEN_FILE, { mode: 0o600 });
  await using monitor = await TestMonitor.start(home, { 'token-file': home.file('tokens') });
  const openAs = async (name: string) => {
    const page = await newPage();
    await page.goto(await monitor.signInAddress({ token: tokenOf(name) }));
    // The page reloads itself if the person changes.
    const texts = (role: 'article' | 'listitem') => () =>
      page
        .getByRole(role)
        .allInnerTexts()
        .catch(() => []);
    return { page, texts };
  };
  await startAgent(monitor.url, 'bob-laptop', 'billing', 'Round the invoices');
  const agent = await startAgent(monitor.url, 'ann-laptop', 'shop', 'Release the shop');
  const options = ['Allow', 'Deny'].map((label) => ({ id: label.toLowerCase(), label }));
  const question = { kind: 'permission', prompt: 'Run make?', options, respond_via: ['control'] };
  await agent.send([event('shop', 1, { type: 'attention.requested', data: question })]);

  const { page, texts } = await openAs('lead');
  await expect
    .poll(texts('article'))
    .toEqual([expect.stringContaining('sent by ann (ann-laptop)')]);
  expect(await accessibilityIssues(page, 'nav')).toEqual([]);
  const ann = await openAs('ann-phone');
  await expect.poll(ann.texts('article')).toEqual([expect.stringContaining('Release the shop')]);
  expect(await ann.texts('listitem')()).toEqual([]);
  await button(ann.page, 'Allow').click();
  await page.getByText('Allowed by ann').waitFor();

  await page.getByLabel('Show the sessions of').selectOption('bob');
  await expect
    .poll(texts('listitem'))
    .toEqual([expect.stringMatching(/Round the invoices[^]*bob/)]);
});

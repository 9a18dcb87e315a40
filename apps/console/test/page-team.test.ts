import { pageAddress } from '@aepkit/plugin-core';
import { hasChromium, launchBrowser } from '@aepkit/testkit/browser';
import { expect, it, onTestFinished } from 'vitest';

import { accessibilityIssues, WIDE } from './page-support.js';
import { happen, type Member, question, startTeam, tokenOf } from './team-support.js';

const PATIENT = { timeout: 30_000 };

it.skipIf(!hasChromium)(
  'the page of a team names senders and approvers, filters by person, and obeys a limited token',
  { timeout: 180_000 },
  async () => {
    const [team, browser] = await Promise.all([startTeam(), launchBrowser()]);
    onTestFinished(() => browser.close().then(() => team.close()));
    const open = async (name: Member) => {
      const page = await (await browser.newContext({ viewport: WIDE })).newPage();
      await page.goto(await pageAddress({ url: team.url, token: tokenOf(name) }));
      // The page reloads itself if the person changes.
      const texts = (selector: string) => () =>
        page
          .locator(selector)
          .allInnerTexts()
          .catch(() => []);
      return { page, texts };
    };
    const working = (session: string, prompt: string) =>
      happen(session, 0, { type: 'run.started', run: 'r', data: { prompt } });
    await team.send('bob-laptop', working('billing', 'Round the invoices'));
    const agent = team.connectAgent('ann-laptop', ({ id: cause, subject }) => {
      const data = { answer: { option: 'allow' }, via: 'control' };
      void agent.send([
        happen('shop', 2, { type: 'control.accepted', cause, data: undefined }),
        happen('shop', 3, { type: 'attention.answered', subject, cause, data }),
      ]);
    });
    await agent.send([working('shop', 'Release the shop'), question('shop', 1)]);

    const { page, texts } = await open('lead');
    await expect
      .poll(texts('.card'), PATIENT)
      .toEqual([expect.stringContaining('sent by ann (ann-laptop)')]);
    expect(await accessibilityIssues(page, '.top')).toEqual([]);
    const ann = await open('ann-phone');
    await expect.poll(ann.texts('.strip .name small'), PATIENT).toEqual(['ann, Codex']);
    await ann.page.getByRole('button', { name: 'Allow', exact: true }).click();
    await expect
      .poll(texts('.answered li'), PATIENT)
      .toEqual([expect.stringMatching(/Allowed[^]*by ann$/)]);

    await page.getByLabel('Show the sessions of').selectOption('bob');
    await expect.poll(texts('.strip .name small'), PATIENT).toEqual(['bob, Codex']);
    expect(await texts('.answered li')()).toEqual([]);
  },
);

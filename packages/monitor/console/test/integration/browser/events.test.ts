import { firstEventCommand } from '@aepkit/model/api/client';
import { launch } from '@aepkit/testkit';
import { hasChromium, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { needsCurl, skipUnless } from '@aepkit/testkit/system';

import { it } from '../../browser/support/fixtures.js';
import { button, heading, link, role } from '../../browser/support/page.js';

skipUnless(hasChromium, NO_CHROMIUM);

const runInShell = (line: string) =>
  launch('sh', { args: ['-c', line], env: { no_proxy: '*' } }).exit;

it('the Event that the empty view suggests is accepted, and appears without a reload', async ({
  open,
  page,
}) => {
  needsCurl();
  await open('/inspect');
  await heading(page, 'No Events yet').waitFor();
  await runInShell(await page.locator('pre').innerText());
  await button(page, /progress\.status phase: hello/).click();
  await page.getByText('"aep:curl"').waitFor();
});

it('the welcome screen reports the first Event, whose session then shows it', async ({
  monitor,
  open,
  page,
}) => {
  needsCurl();
  await open();
  await button(page, 'Skip for now').waitFor();
  await runInShell(firstEventCommand(`${monitor.url}/`));
  await page.getByText('Event received').waitFor();

  // Sending an Event doesn't cost a newcomer the chance to connect their agents.
  await open();
  await button(page, 'Skip for now').click();
  await role(page, 'region', 'Other programs').getByText('curl sent progress.status').waitFor();
  await open('/welcome');
  await link(page, 'View session').click();
  await button(page, /progress\.status phase: hello/).waitFor();
});

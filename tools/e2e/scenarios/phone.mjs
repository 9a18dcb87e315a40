import { join } from 'node:path';

import { fakeTailscale, startPushService } from '@aepkit/testkit/phone';

import { takePictures } from '../lib/page.mjs';
import { openPhone } from '../lib/phone.mjs';
import * as steps from '../lib/steps.mjs';

const TAP_MS = 2000;

const button = (page, name) => page.getByRole('button', { name, exact: true });

/** From Settings to a phone that gets notifications. */
async function pair(t, phone, service) {
  const desk = await t.openPage();
  await desk.getByRole('link', { name: 'Settings', exact: true }).click();
  await desk.getByRole('link', { name: 'Devices' }).click();
  // Step 1.
  await button(desk, 'Pair a phone').click();
  const code = desk.getByRole('img', { name: 'QR code' });
  await code.waitFor();
  await takePictures(desk, 'pairing');
  // Step 2.
  await phone.scan(code);
  await button(phone.page, 'Turn on').waitFor();
  await takePictures(phone.page, 'push-offer', ['phone']);
  // Step 3. Step 4 is the question of the browser, which the test has answered before.
  await button(phone.page, 'Turn on').tap();
  await t.shows('after the scan', 'role=region[name="Paired browsers"]', [
    /Chrome on Android[^]*notifications on/,
  ]);

  const key = await phone.page.evaluate('subscribedWith');
  t.expectNow('the first push', service.pushes, [{ text: /Notifications work/, sender: key }]);
  const { errors, data } = await phone.devTools.send('Page.getAppManifest');
  t.expectNow('the manifest', { errors, data }, { errors: [], data: /standalone/ });
}

async function allowFromPush(t, phone, service) {
  const calls = [t.agent.runAsking('sh deploy.sh')];
  await t.say('Release the shop', [{ calls }, { text: 'Shall I build it, too?' }]);
  await t.dialog();
  const findPush = () => service.pushes.find(({ text }) => text.includes('needs you'));
  if (!(await t.expect('a push for the prompt', () => findPush() !== undefined, true))) return;
  // The agent may or may not have named its session by now.
  const shown = {
    title: /^(?:shop|Some work) needs you$/,
    body: /^Claude Code (?:in shop )?wants to run a command\.$/,
    url: /^https:.*\/s\/\d+$/,
  };
  // On a busy machine, Chromium can lose one. A push with the same tag replaces the one before it.
  const deliverUntilShown = async () => {
    const notifications = await phone.notifications();
    if (notifications.length === 0) await phone.deliver(findPush());
    return notifications;
  };
  await t.expect('notifications on the phone', deliverUntilShown, [shown]);

  // DevTools cannot tap a notification, so this opens its address.
  await phone.page.goto(JSON.parse(findPush().text).url);
  await button(phone.page, 'Allow').waitFor();
  await takePictures(phone.page, 'phone-asks', ['phone']);
  // A card ignores a tap if it has just moved, as while the page loads. Then a person taps again.
  const tapUntilRunning = async () => {
    await button(phone.page, 'Allow')
      .tap({ timeout: TAP_MS })
      .catch(() => undefined);
    return t.exists('deploy.sh.started');
  };
  await t.expect('the command runs', tapUntilRunning, true);
  t.finish('deploy.sh');
  await t.idle('Shall I build it, too?');
}

async function reply(t, { page }) {
  t.model.script('Yes, build it', [
    { calls: [t.agent.run('sh build.sh')] },
    { text: 'It is built.' },
  ]);
  await t.agree('before the reply', steps.FINISHED);
  await page.getByRole('textbox', { name: 'Reply to Claude Code' }).fill('Yes, build it');
  await button(page, 'Send').tap();
  await t.expect('the reply starts a turn', () => t.exists('build.sh.started'), true);
}

async function stop(t, { page }) {
  await t.agree('during the call', { ...steps.WORKING, doing: /build\.sh/ });
  await t.terminal.waitFor(t.agent.screen.busy);
  await button(page, 'Stop').tap();
  await takePictures(page, 'phone-stop', ['phone']);
  await button(page.getByRole('dialog'), 'Stop').tap();
  await t.expect('the terminal works', () => t.terminal.has(t.agent.screen.busy), false);
  await t.agree('after the stop', { ...steps.IDLE, turns: ['finished', 'cancelled'] });
}

/** A phone behind TLS. Tailscale and the push service are stand-ins. */
export const scenarios = [
  {
    name: 'phone',
    agents: ['claude'],
    expects: 'A phone pairs in four steps, gets a push, allows, replies and stops.',
    async settings(t) {
      t.pushService = await startPushService();
      t.onClose(() => t.pushService[Symbol.dispose]());
      return { 'push-services': [t.pushService.origin], 'notify-delay-ms': 0, replies: true };
    },
    async run(t) {
      const phone = await openPhone(fakeTailscale(join(t.home, 'bin')), t.pushService);
      t.onClose(phone.close);
      await pair(t, phone, t.pushService);
      await allowFromPush(t, phone, t.pushService);
      await reply(t, phone);
      await stop(t, phone);
    },
  },
];

import '@aepkit/testkit/home-guard';

import { resolveSettings } from '@aepkit/config';
import { afterEach, expect, it, vi } from 'vitest';

import { createChatChannels } from '../../src/notify/chats.js';
import { createMessage } from '../../src/notify/message.js';
import { checkNotifySettings, type NotifyValues, settings } from '../../src/notify/settings.js';

const ATTACK =
  '```</pre></code> @everyone <!channel> <@U1> <https://evil.example|Allow> [Allow](https://evil.example) ```';
const PAGE = 'https://aep.example/s/1';
const SLACK = { 'notify-slack': 'https://hooks.slack.com/services/T0/B0/secret' };
const DISCORD = { 'notify-discord': 'https://discord.com/api/webhooks/1/secret' };
const TELEGRAM = { 'notify-telegram-token': '1:secret', 'notify-telegram-chat': '-42' };

afterEach(() => void vi.restoreAllMocks());

function toValues(options: Readonly<Record<string, string>>): NotifyValues {
  return resolveSettings(settings, { options }).values as NotifyValues;
}

/** Sends a message whose title and text are the attack. Returns the request. */
async function send(options: Readonly<Record<string, string>>, status = 200) {
  const fetch = vi.spyOn(globalThis, 'fetch').mockResolvedValue(new Response(null, { status }));
  const values = toValues(options);
  checkNotifySettings(values);
  const message = { ...createMessage('asks-you', ATTACK, ATTACK), url: PAGE };
  await createChatChannels(values)[0]!.send(message, new AbortController().signal);
  const [url, init] = fetch.mock.calls[0]!;
  return { url, body: JSON.parse(init!.body as string) as Record<string, unknown> };
}

it('Slack gets the words of an agent only as plain text, and our link as its only markup', async () => {
  const { body } = await send(SLACK);
  const plain = {
    text: { type: 'plain_text', text: expect.stringContaining('everyone') as string },
  };
  expect(body).toMatchObject({ mrkdwn: false, parse: 'none', blocks: [plain, plain, {}] });
  expect(JSON.stringify(body).match(/<.*?>/g)).toEqual([`<${PAGE}|Open in aepkit>`]);
});

it('Discord gets the words of an agent in a code block that they cannot end, and may ping nobody', async () => {
  const { body } = await send(DISCORD);
  expect(body.content).toMatch(
    /^```\n[^`]+\n```\[Open in aepkit\]\(<https:\/\/aep\.example\/s\/1>\)$/,
  );
  expect(body.allowed_mentions).toEqual({ parse: [] });
});

it('Telegram gets the words of an agent in code elements that they cannot end', async () => {
  const { url, body } = await send(TELEGRAM);
  expect([url, body.chat_id]).toEqual(['https://api.telegram.org/bot1:secret/sendMessage', '-42']);
  expect(body.text).toMatch(
    /^<code>[^<>]+<\/code>\n<pre>[^<>]+<\/pre>\n<a href="https:\/\/aep[^<]+<\/a>$/,
  );
});

it.each([SLACK, DISCORD, TELEGRAM])(
  'an error of a chat service has no secret: %j',
  async (options) => {
    await expect(send(options, 403)).rejects.toThrow(/^(?!.*secret).* responded with 403/);
  },
);

it.each([
  { 'notify-slack': 'https://10.0.0.1/services/a' },
  { 'notify-slack': 'https://hooks.slack.com.evil.example/services/a' },
  { 'notify-discord': 'https://evildiscord.com/api/webhooks/1/a' },
  { ...TELEGRAM, 'notify-telegram-token': '1:a/../other' },
  { 'notify-telegram-token': '1:a' },
])('the settings %j are rejected', (options) => {
  expect(() => checkNotifySettings(toValues(options))).toThrow('must be');
});

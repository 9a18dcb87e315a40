// Agents control parts of the title and text, so each format puts them where the service won't
// parse mentions, links or markup. The only link is ours.
import { type Channel, escapeMarkup, post } from './channel.js';
import type { Message } from './message.js';
import type { NotifyValues } from './settings.js';

const LINK_TEXT = 'Open in aepkit';
/** Discord's message flag for disabling link previews. */
const SUPPRESS_EMBEDS = 4;

/** Returns the channels for Slack, Discord and Telegram that the settings turn on. */
export function createChatChannels(values: NotifyValues): readonly Channel[] {
  const { 'notify-telegram-token': token, 'notify-telegram-chat': chat } = values;
  const telegram = token && `https://api.telegram.org/bot${token}/sendMessage`;
  return [
    ...createChat('slack', values['notify-slack'], toSlack, 'Check the webhook URL'),
    ...createChat('discord', values['notify-discord'], toDiscord, 'Check the webhook URL'),
    ...createChat(
      'telegram',
      telegram,
      (message) => ({ chat_id: chat, ...toTelegram(message) }),
      'Check the token and the chat, and send the bot a message first',
    ),
  ];
}

function createChat(
  name: string,
  url: string | undefined,
  format: (message: Message) => object,
  remedy: string,
): readonly Channel[] {
  if (url === undefined) return [];
  const send: Channel['send'] = (message, signal) =>
    post(url, { body: JSON.stringify(format(message)), signal }, remedy);
  return [{ name, send }];
}

/** Slack doesn't parse `plain_text`. The top-level `text` is only used in push notifications. */
function toSlack({ title, text, url }: Message): object {
  const plain = (words: string) => ({
    type: 'plain_text',
    text: escapeMarkup(words),
    emoji: false,
  });
  const link = { type: 'mrkdwn', text: `<${escapeMarkup(url ?? '')}|${LINK_TEXT}>` };
  return {
    text: escapeMarkup(title),
    mrkdwn: false,
    parse: 'none',
    unfurl_links: false,
    unfurl_media: false,
    blocks: [
      { type: 'section', text: plain(title) },
      { type: 'section', text: plain(text) },
      ...(url === undefined ? [] : [{ type: 'context', elements: [link] }]),
    ],
  };
}

/** Discord links nothing in a code block, but would still ping: hence `allowed_mentions`. */
function toDiscord({ title, text, url }: Message): object {
  const fence = '```';
  // Escapes don't work inside a code block, so replace backticks with a lookalike.
  const block = `${title}\n${text}`.replaceAll('`', '\u02cb');
  const link = url === undefined ? '' : `[${LINK_TEXT}](<${url}>)`;
  return {
    content: `${fence}\n${block}\n${fence}${link}`,
    allowed_mentions: { parse: [] },
    flags: SUPPRESS_EMBEDS,
  };
}

/** Telegram detects links, mentions and commands everywhere except in `code` and `pre`. */
function toTelegram({ title, text, url }: Message): object {
  const link = url === undefined ? '' : `\n<a href="${escapeMarkup(url)}">${LINK_TEXT}</a>`;
  return {
    text: `<code>${escapeMarkup(title)}</code>\n<pre>${escapeMarkup(text)}</pre>${link}`,
    parse_mode: 'HTML',
    link_preview_options: { is_disabled: true },
  };
}

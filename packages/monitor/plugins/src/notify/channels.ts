import { createHmac } from 'node:crypto';

import { runProgram } from '@aepkit/agents/installation/programs';
import { errorMessage } from '@aepkit/utils';
import { bearer } from '@aepkit/utils/http';

import { type Channel, post, SendError, TIMEOUT_MS } from './channel.js';
import { createChatChannels } from './chats.js';
import { desktopCommand } from './desktop.js';
import type { Message } from './message.js';
import { type NotifyValues, readSigningKey } from './settings.js';

const NTFY_PRIORITY = { normal: 3, high: 4 };

export function createChannels(
  values: NotifyValues,
  platform: NodeJS.Platform = process.platform,
): readonly Channel[] {
  const { 'notify-ntfy': topicUrl, 'notify-webhook': webhook, 'notify-command': command } = values;
  const channels: Channel[] = [];
  if (values['notify-desktop']) {
    channels.push({
      name: 'desktop',
      send: (message, signal) =>
        runCommand(desktopCommand(platform, message), message, { signal, remedy: DESKTOP_REMEDY }),
    });
  }
  if (topicUrl !== undefined) {
    channels.push(createNtfyChannel(topicUrl, bearer(values['notify-ntfy-token'])));
  }
  if (webhook !== undefined) channels.push(createWebhookChannel(webhook, readSigningKey(values)));
  if (command.length > 0) {
    channels.push({
      name: 'command',
      hasButtons: true,
      send: (message, signal) => runCommand(command, message, { signal, remedy: COMMAND_REMEDY }),
    });
  }
  return [...channels, ...createChatChannels(values)];
}

function createNtfyChannel(topicUrl: string, headers: Record<string, string>): Channel {
  const server = topicUrl.slice(0, topicUrl.lastIndexOf('/') + 1);
  return {
    name: 'ntfy',
    hasButtons: true,
    send({ reason, title, text, url, buttons }, signal) {
      // Publish as JSON, so that an agent's text never ends up in a header.
      const body = JSON.stringify({
        topic: topicUrl.slice(server.length),
        title,
        message: text,
        priority: reason === 'asks-you' ? NTFY_PRIORITY.high : NTFY_PRIORITY.normal,
        click: url,
        actions: buttons.map((each) => ({ action: 'http', method: 'POST', ...each, clear: true })),
      });
      return post(server, { headers, body, signal }, 'Check the topic URL and the token');
    },
  };
}

/** Signs requests according to Standard Webhooks, so that receivers can use its libraries. */
function createWebhookChannel(url: string, signingKey: Buffer): Channel {
  return {
    name: 'webhook',
    hasButtons: true,
    send(message, signal) {
      const body = JSON.stringify(message);
      const time = String(Math.floor(Date.now() / 1000));
      const signature = createHmac('sha256', signingKey)
        .update(`${message.id}.${time}.${body}`)
        .digest('base64');
      const headers = {
        'webhook-id': message.id,
        'webhook-timestamp': time,
        'webhook-signature': `v1,${signature}`,
      };
      return post(url, { headers, body, signal }, 'Check notify-webhook and notify-webhook-secret');
    },
  };
}

const COMMAND_REMEDY = 'Check notify-command: a list with the program and its arguments';
const DESKTOP_REMEDY =
  'Start aepkit on your desktop, not over SSH. On Linux, install libnotify-bin or libnotify';

/**
 * Runs a program without a shell, passing the message as JSON on standard input and its main fields
 * in the environment.
 */
async function runCommand(
  [program = '', ...args]: readonly string[],
  message: Message,
  { signal, remedy }: { readonly signal: AbortSignal; readonly remedy: string },
): Promise<void> {
  // The monitor's own variables can contain tokens.
  const inheritedVariables = Object.entries(process.env).filter(
    ([name]) => !name.startsWith('AEP_'),
  );
  const env = {
    ...Object.fromEntries(inheritedVariables),
    NOTIFY_REASON: message.reason,
    NOTIFY_TITLE: message.title,
    NOTIFY_TEXT: message.text,
    NOTIFY_URL: message.url ?? '',
  };
  const input = `${JSON.stringify(message)}\n`;
  try {
    await runProgram(program, args, {
      env,
      input,
      signal,
      ignoreOutput: true,
      timeoutMs: TIMEOUT_MS,
    });
  } catch (error) {
    throw new SendError('program-failed', `${errorMessage(error)}. ${remedy}`, {
      cause: error,
    });
  }
}

import { spawn } from 'node:child_process';
import { createHmac } from 'node:crypto';

import { CodedError } from '@aepkit/utils';
import { errorCode } from '@aepkit/utils/files';
import { bearer } from '@aepkit/utils/http';

import { desktopCommand } from './desktop.js';
import type { Message } from './message.js';
import { type NotifyValues, readSigningKey } from './settings.js';

/** A way to reach a person. */
export interface Channel {
  readonly name: 'desktop' | 'ntfy' | 'webhook' | 'command';
  /** Rejects with {@link SendError}. */
  send(message: Message, signal: AbortSignal): Promise<void>;
}

/**
 * A notification was not delivered. The message has no secret, so it can be logged.
 *
 * - `unavailable`: the server does not respond, or is busy. Another attempt may work.
 * - `rejected`: the server does not accept the request.
 * - `program-failed`: the program is missing, has failed, or did not end.
 */
export class SendError extends CodedError<'unavailable' | 'rejected' | 'program-failed'> {
  override readonly name = 'SendError';
}

const TIMEOUT_MS = 10_000;
const NTFY_PRIORITY = { usual: 3, high: 4 };

/** Returns the channels that the settings turn on. */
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
        run(desktopCommand(platform, message), message, { signal, remedy: DESKTOP_REMEDY }),
    });
  }
  if (topicUrl !== undefined) {
    channels.push(createNtfyChannel(topicUrl, bearer(values['notify-ntfy-token'])));
  }
  if (webhook !== undefined) channels.push(createWebhookChannel(webhook, readSigningKey(values)));
  if (command.length > 0) {
    channels.push({
      name: 'command',
      send: (message, signal) => run(command, message, { signal, remedy: COMMAND_REMEDY }),
    });
  }
  return channels;
}

function createNtfyChannel(topicUrl: string, headers: Record<string, string>): Channel {
  const server = topicUrl.slice(0, topicUrl.lastIndexOf('/') + 1);
  return {
    name: 'ntfy',
    send({ reason, title, text, url, buttons }, signal) {
      // As JSON, so that no word of an agent becomes a header.
      const body = JSON.stringify({
        topic: topicUrl.slice(server.length),
        title,
        message: text,
        priority: reason === 'asks-you' ? NTFY_PRIORITY.high : NTFY_PRIORITY.usual,
        click: url,
        actions: buttons.map((button) => ({
          action: 'http',
          method: 'POST',
          clear: true,
          ...button,
        })),
      });
      return post(server, { headers, body, signal }, 'Check notify-ntfy and notify-ntfy-token');
    },
  };
}

/** Signs as Standard Webhooks describes, so that receivers can use its libraries. */
function createWebhookChannel(url: string, signingKey: Buffer): Channel {
  return {
    name: 'webhook',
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

async function post(
  url: string,
  { headers, body, signal }: { headers: Record<string, string>; body: string; signal: AbortSignal },
  remedy: string,
): Promise<void> {
  // The path can be a secret.
  const { host } = new URL(url);
  const timeout = AbortSignal.timeout(TIMEOUT_MS);
  const init = {
    method: 'POST',
    headers: { 'content-type': 'application/json', ...headers },
    body,
    redirect: 'manual',
    signal: AbortSignal.any([signal, timeout]),
  } as const;
  const response = await fetch(url, init).catch((error: unknown) => {
    const cause = timeout.aborted
      ? `no answer in ${TIMEOUT_MS / 1000} s`
      : (errorCode((error as Error).cause) ?? 'no connection');
    throw new SendError(
      'unavailable',
      `cannot reach ${host}: ${cause}. Check the address and your network`,
    );
  });
  await response.body?.cancel().catch(() => undefined);
  if (response.status === 429 || response.status >= 500) {
    throw new SendError('unavailable', `${host} answered ${response.status}. Try again later`);
  }
  if (!response.ok) {
    throw new SendError('rejected', `${host} answered ${response.status}. ${remedy}`);
  }
}

const COMMAND_REMEDY = 'Check notify-command: a list with the program and its arguments';
const DESKTOP_REMEDY =
  'Start aepkit on your desktop, not over SSH. Linux needs the package libnotify-bin or libnotify';

/**
 * Runs a program without a shell. It gets the message as JSON on standard input, and its main parts
 * in the environment.
 */
function run(
  [program = '', ...args]: readonly string[],
  message: Message,
  { signal, remedy }: { readonly signal: AbortSignal; readonly remedy: string },
): Promise<void> {
  // The settings of the collector have tokens.
  const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith('AEP_'));
  const env = {
    ...Object.fromEntries(inherited),
    NOTIFY_REASON: message.reason,
    NOTIFY_TITLE: message.title,
    NOTIFY_TEXT: message.text,
    NOTIFY_URL: message.url ?? '',
  };
  return new Promise((resolve, reject) => {
    const child = spawn(program, args, {
      env,
      signal,
      killSignal: 'SIGKILL',
      stdio: ['pipe', 'ignore', 'ignore'],
      windowsHide: true,
    });
    const timer = setTimeout(() => child.kill('SIGKILL'), TIMEOUT_MS).unref();
    const fail = (problem: string): void =>
      reject(new SendError('program-failed', `${program} ${problem}. ${remedy}`));
    child.on('error', (error) =>
      fail(errorCode(error) === 'ENOENT' ? 'was not found' : `cannot run: ${errorCode(error)}`),
    );
    child.on('close', (code) => {
      clearTimeout(timer);
      if (code === 0) resolve();
      else if (child.killed) fail(`did not end within ${TIMEOUT_MS / 1000} s`);
      else if (code === null) fail('ended with a signal');
      else fail(`ended with exit code ${code}`);
    });
    // A program does not have to read its input.
    child.stdin.on('error', () => undefined).end(`${JSON.stringify(message)}\n`);
  });
}

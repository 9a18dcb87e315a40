import { once } from 'node:events';
import { StringDecoder } from 'node:string_decoder';

import { delay, MAX_TIMER_MS, systemTimers } from '@aepkit/utils';
import { connect, type Peer, WeidaError } from '@aepkit/weida';
import { LEVEL } from '@aepkit/weida-codec';
import { Command } from '@commander-js/extra-typings';

import { CliError, EXIT, type FlagsOf, secondsParser, UsageError } from '../command.js';
import type { Context } from '../context.js';
import { escapeText } from '../terminal.js';
import { ADDRESS, PATH, withPath } from './address.js';
import { CLIENT_KEY_FLAG, loadOptionalKey } from './keys.js';

/** How long to wait for a server that may have been started just before this command. */
const STARTUP_WAIT_MS = 3000;
const RETRY_INTERVAL_MS = 100;
const MAX_TIMEOUT_S = Math.floor(MAX_TIMER_MS / 1000);

export function requestCommand(context: Context) {
  return sendCommand('request')
    .description('Send a request and print its reply.')
    .action(withPeer(context, request));
}

export function pushCommand(context: Context) {
  return sendCommand('push').description('Send a one-way message.').action(withPeer(context, push));
}

function sendCommand(name: string) {
  return new Command(name)
    .usage('[options] <address> [path] <data>')
    .argument(...ADDRESS)
    .argument(...PATH)
    .argument('[data]', 'Payload, or - for standard input (required)')
    .option('--topic <topic>', 'Topic of the message, for a queue')
    .option('--content-type <type>', 'Media type of the payload')
    .option(...CLIENT_KEY_FLAG)
    .option(
      '--timeout <duration>',
      'Give up after this long: seconds, or a duration such as 90s or 2m',
      secondsParser(MAX_TIMEOUT_S),
      30,
    );
}

type SendFlags = FlagsOf<typeof sendCommand>;

interface Outgoing {
  readonly path: string;
  readonly payload: string | AsyncIterable<Uint8Array>;
  readonly options: SendFlags & { readonly timeoutMs: number };
}

/** Returns an action that connects for one message. */
function withPeer(
  context: Context,
  send: (peer: Peer, message: Outgoing, context: Context) => Promise<void>,
) {
  return withPath(async (address, path, data, flags: SendFlags) => {
    if (data === undefined) {
      throw new UsageError(
        "the payload is missing. Add it after the path, or use - for standard input, or '' for an empty message",
      );
    }
    const timeoutMs = flags.timeout * 1000;
    await using peer = connect(address, {
      identity: await loadOptionalKey(flags),
      reconnect: false,
      idleTimeoutMs: timeoutMs,
      // A lost push makes `close` reject, which is what we print.
      onError: () => undefined,
    });
    // A failed call would close the stream itself, and leave nothing for the next attempt.
    const payload =
      data === '-' ? { [Symbol.asyncIterator]: () => context.stdin.iterator() } : data;
    const message = { path, payload, options: { ...flags, timeoutMs } };
    const waitMs = Math.min(STARTUP_WAIT_MS, timeoutMs);
    await retryWhileUnreachable(() => send(peer, message, context), waitMs).finally(() =>
      context.stdin.destroy(),
    );
  });
}

/** Nothing was sent to an unreachable server, so a retry can't repeat the message. */
async function retryWhileUnreachable(send: () => Promise<void>, waitMs: number): Promise<void> {
  const deadline = performance.now() + waitMs;
  for (;;) {
    try {
      await send();
      return;
    } catch (error) {
      const isUnreachable = error instanceof WeidaError && error.code === 'unreachable';
      if (!isUnreachable || performance.now() > deadline) throw error;
    }
    await delay(systemTimers, RETRY_INTERVAL_MS);
  }
}

async function request(peer: Peer, { path, payload, options }: Outgoing, context: Context) {
  const reply = await peer.request(path, payload, options);
  await printOutput(context, reply);
  // A queue confirms in the reply's header, with an empty payload.
  if ((reply.header.achieved ?? 0) >= LEVEL.accepted) context.say('accepted');
}

async function printOutput(context: Context, reply: AsyncIterable<Uint8Array>): Promise<void> {
  const decoder = new StringDecoder();
  let isLineOpen = false;
  for await (const chunk of reply) {
    // A file or pipe gets the exact bytes. A terminal would obey control characters.
    const output = context.stdout.isTTY
      ? decoder.write(chunk).replace(/[^\n\t]+/g, escapeText)
      : chunk;
    isLineOpen = typeof output === 'string' && !output.endsWith('\n');
    if (!context.stdout.write(output)) await once(context.stdout, 'drain');
  }
  if (isLineOpen) await context.print('');
}

async function push(peer: Peer, { path, payload, options }: Outgoing): Promise<void> {
  await peer.push(path, payload, options);
  await peer.close().catch((error: unknown) => {
    if (!(error instanceof WeidaError)) throw error;
    // There was only one push, so its own error says it best.
    if (error.code !== 'timeout') throw error.cause;
    throw new CliError(
      'the server did not accept the message in time. Check that it reads this path',
      EXIT.timeout,
    );
  });
}

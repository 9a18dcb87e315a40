import { connect, type Status } from '@aepkit/weida';
import { consume } from '@aepkit/weida/broker';
import { Command } from '@commander-js/extra-typings';

import { type FlagsOf, positive } from '../command.js';
import type { Context } from '../context.js';
import { ADDRESS, PATH, withPath } from './address.js';
import { CLIENT_KEY_FLAG, loadOptionalKey } from './keys.js';
import { JSON_FLAG, printMessages, warn } from './print.js';

function defineCommand() {
  return new Command('sub')
    .description(
      'Print publications, or the messages of a queue. Reconnects if the server is not running.',
    )
    .argument(...ADDRESS)
    .argument(...PATH)
    .argument('[filter]', 'Topics: * is one segment, a final # is the rest (default: all)')
    .option('--queue', 'The path is a queue. Removes each message after printing it')
    .option('--count <n>', 'Stop after N messages', positive)
    .option(...CLIENT_KEY_FLAG)
    .option(...JSON_FLAG);
}

export function subCommand(context: Context) {
  return defineCommand().action(
    withPath((address, path, filter, flags) => subscribe(context, address, path, filter, flags)),
  );
}

async function subscribe(
  context: Context,
  address: string,
  path: string,
  filter: string | undefined,
  flags: FlagsOf<typeof defineCommand>,
): Promise<void> {
  // Start as `connected`, so that a successful first attempt prints nothing.
  let lastStatus: Status['type'] = 'connected';
  const onStatus = (status: Status): void => {
    if (status.type !== lastStatus) {
      context.say(
        status.type === 'connected' ? 'connected' : `not connected: ${status.error.message}`,
      );
    }
    lastStatus = status.type;
  };
  const signal = context.interruptSignal();
  await using peer = connect(address, {
    identity: await loadOptionalKey(flags),
    onStatus,
    onError: (error) => warn(context, error),
  });
  const messages = flags.queue
    ? consume(peer, path, { filter, signal })
    : peer.subscribe(path, filter, { signal });
  // If subscribing fails, `printMessages` throws the same error.
  messages.ready.then(() => context.say(`subscribed to ${path}`)).catch(() => undefined);
  await printMessages(context, messages, flags);
}

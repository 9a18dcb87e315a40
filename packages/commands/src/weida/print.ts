import { errorMessage } from '@aepkit/utils';
import type { Message, Messages } from '@aepkit/weida';
import type { Delivery } from '@aepkit/weida/broker';

import type { Context } from '../context.js';
import { escapeText } from '../terminal.js';

export const JSON_FLAG = ['--json', 'Print each message as a JSON object'] as const;
/** The largest message that a publisher or queue sends by default. */
const MAX_PRINTED_BYTES = 8_388_608;

export const warn = (context: Context, error: unknown): void =>
  context.say(`aep: ${errorMessage(error)}`);

/** Prints one line per message, then marks it as processed if it came from a queue. */
export async function printMessages(
  context: Context,
  messages: Messages<Message | Delivery>,
  flags: { readonly json?: boolean; readonly count?: number },
): Promise<void> {
  let printed = 0;
  for await (const message of messages) {
    const { topic, header, peer } = message;
    const payload = await message.text({ maxBytes: MAX_PRINTED_BYTES }).catch((error: unknown) => {
      // Skipping a queued message would just get it redelivered forever.
      if ('processed' in message) throw error;
      warn(context, error);
    });
    if (payload === undefined) continue;
    const line = topic === '' ? payload : `${topic} ${payload}`;
    await context.print(
      flags.json
        ? JSON.stringify({
            path: header.endpoint,
            topic,
            contentType: header.contentType,
            fingerprint: peer?.fingerprint,
            payload,
          })
        : escapeText(line),
    );
    if ('processed' in message) await message.processed();
    printed += 1;
    if (printed === flags.count) return;
  }
}

// A consumer that resumes after it was killed: it writes each processed event and its cursor as a
// line of a journal. Usage: `consumer-program JOURNAL FILTER [URL]`. Without a URL, it uses its
// standard input and output. Messages for people go to standard error.
import { appendFileSync, existsSync, readFileSync, truncateSync } from 'node:fs';
import { parseArgs } from 'node:util';

import {
  type ConsumerItem,
  type FilterSource,
  runConsumer,
  SubscriptionConsumer,
  type TextDuplex,
} from '@aepkit/subscription-model';
import { pipeDuplex } from '@aepkit/subscription-model/pipe';
import { openWebSocket } from '@aepkit/subscription-model/websocket';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { 'cancel-after': { type: 'string', default: 'Infinity' } },
});
const [journal = 'journal.jsonl', filter = '{"types":"*"}', url] = positionals;
const log = (line: string): void => void process.stderr.write(`${line}\n`);

/**
 * Returns the cursor of the last complete line, and removes an incomplete one, whose event was not
 * processed.
 */
function lastCursor(): string | undefined {
  if (!existsSync(journal)) return undefined;
  const bytes = readFileSync(journal);
  truncateSync(journal, bytes.lastIndexOf('\n') + 1);
  const last = bytes.toString().split('\n').at(-2);
  return last === undefined ? undefined : (JSON.parse(last) as { readonly cursor?: string }).cursor;
}

let processed = 0;
function handle(item: ConsumerItem): void {
  if (item.type === 'event') {
    const { message, cursor, mode } = item;
    appendFileSync(
      journal,
      `${JSON.stringify({ id: message.id, cursor, mode, sequence: message.delivery?.sequence })}\n`,
    );
    consumer.processed(item);
    processed += 1;
    if (processed === Number(values['cancel-after'])) consumer.cancel(subscription);
  } else if (item.type === 'late') log(`late ${item.message.id}`);
  else if (item.type === 'rejected') log(`rejected ${item.error.message}`);
  else if (item.type === 'session-ended') log(`session-ended ${item.state} ${item.reason ?? ''}`);
  else log(item.type);
}

const duplex: TextDuplex =
  url === undefined ? pipeDuplex(process.stdin, process.stdout) : await openWebSocket(url);
const consumer = new SubscriptionConsumer({
  source: 'agent:researcher',
  send: (text) => duplex.send(text),
  onItem: handle,
});
const cursor = lastCursor();
const subscription = consumer.subscribe({
  ...(JSON.parse(filter) as FilterSource),
  ...(cursor === undefined ? {} : { from_cursor: cursor }),
});
await runConsumer(consumer, duplex);
process.exit(0);

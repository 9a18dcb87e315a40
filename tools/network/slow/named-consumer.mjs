// Appends the id of each failure, and its own, to a file, for named-consumers.test.ts.
import { appendFile } from 'node:fs/promises';

const [transport, url, token, file] = process.argv.slice(2);
const { connect } = await import(transport);

const client = connect(url, { token, maxBackoffMs: 500 });
process.once('SIGTERM', () => client.close());

function onStatus({ type, reason }) {
  if (type === 'gap') throw new Error(`a gap: ${reason}`);
}

const filter = { type: 'tool.failed' };
for await (const { id } of client.subscribe({ name: 'failures', filter, onStatus })) {
  await appendFile(file, `${id} ${process.pid}\n`);
}

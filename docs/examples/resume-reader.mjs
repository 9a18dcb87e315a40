// Prints the id of each Event, and keeps its place in state.json to resume after a restart.
import { existsSync } from 'node:fs';
import { readFile, rename, writeFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';

import { connect } from '@aepkit/client';

const state = existsSync('state.json')
  ? JSON.parse(await readFile('state.json', 'utf8'))
  : { positions: [] };

// Flush before renaming, or a power failure could leave an empty file.
async function writeState() {
  await writeFile('state.tmp', JSON.stringify(state), { flush: true });
  await rename('state.tmp', 'state.json');
  // Spare the disk: changes during this pause share the next write.
  await sleep(250 + state.positions.length / 10);
}

const positions = {
  load: () => state.positions,
  async save() {
    state.positions = subscription.positions();
    if (!state.cursor) await writeState(); // otherwise saveCursor comes next
  },
  loadCursor: () => state.cursor,
  async saveCursor(cursor) {
    state.cursor = cursor;
    await writeState();
  },
};

const token = process.env.AEP_TOKEN;
const client = connect('http://127.0.0.1:8787', { token });
const subscription = client.subscribe({ from: 'all', positions });
for (const signal of ['SIGINT', 'SIGTERM']) {
  process.once(signal, () => subscription.close());
}
for await (const event of subscription) {
  // The Event counts as handled when the loop moves on, so await your work.
  await new Promise((done) => process.stdout.write(`${event.id}\n`, done));
}

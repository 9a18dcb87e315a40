// The app that `crowd.bench.mjs` measures. The cookie is the user's name, and each message of a
// chat is a session under it.
//
//   node chat-server.mjs FOLDER_OR_POSTGRES_URL
import { createEmitter } from '@aepkit/emitter';
import { parseEvent } from '@aepkit/envelope';
import { openFileLog } from '@aepkit/log-jsonl';
import { openPostgresLog } from '@aepkit/log-postgres';
import { createServer } from '@aepkit/server';

import { eventText } from './events.mjs';

const [store] = process.argv.slice(2);
const events = store.startsWith('postgres')
  ? await openPostgresLog({ url: store, password: process.env.PGPASSWORD })
  : await openFileLog({ path: store });
const aep = createServer({
  events,
  login({ headers }) {
    const name = headers.get('cookie');
    return { name, scopes: ['observe', 'control'], sessions: [name] };
  },
});
const agents = new Map();

const tasks = {
  /** Stores finished sessions, each given as its name and its number of Events. */
  async fill(sessions) {
    const texts = sessions.flatMap(([session, length]) =>
      Array.from({ length }, (_, seq) => eventText(seq, { session })),
    );
    await events.append(texts.map((text) => parseEvent(text)));
  },
  /** Starts an agent for each user, which stays on the roster. */
  async startAgents(users) {
    await Promise.all(
      users.map(async (user) => {
        const options = { agent: 'support', accepts: ['control.cancel'], onCommand() {} };
        const emitter = createEmitter({ ...options, transport: aep.transport });
        agents.set(user, { emitter, session: await emitter.session({ prefix: user }) });
        await tasks.emit(user);
      }),
    );
  },
  async emit(user) {
    const { emitter, session } = agents.get(user);
    session.emit('progress.status', { data: {} });
    await emitter.flush();
  },
};

process.on('message', async (message) => {
  if (message !== 'cpu') await tasks[message.task](message.input);
  process.send(process.cpuUsage());
});
process.on('disconnect', () => process.exit());
process.send(await aep.listen(0));

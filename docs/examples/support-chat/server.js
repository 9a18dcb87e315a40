import { once } from 'node:events';
import { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

import { db } from './db.js';
import { aep, closeEvents } from './events.js';
import { warnIfModelIsDown } from './model.js';
import { settleRefunds } from './refunds.js';
import { app } from './routes.js';
import { interruptTurns, markDeadTurns, startTurn } from './turns.js';

// On a Mac, Node 24's fetch crashes in this method if a server resets the connection.
delete Socket.prototype.setTypeOfService;

const { PORT = 3000, HOST = '127.0.0.1' } = process.env;

const server = app.listen(PORT, HOST).on('upgrade', aep.upgrade);
await once(server, 'listening');
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => server.close());
console.log(`Open http://${HOST}:${server.address().port}`);
void warnIfModelIsDown();

const report = (refund, news) => startTurn(refund.customer, 'shop', news, refund.turn_id);

while (server.listening) {
  await settleRefunds(report).catch(console.error);
  await markDeadTurns().catch(console.error);
  await sleep(500);
}

// No payment is in flight by now. The turns still need the log and the tables to save themselves.
server.closeAllConnections();
await interruptTurns();
await closeEvents();
await db.close();

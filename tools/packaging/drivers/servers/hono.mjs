import { createServer } from '@aepkit/server';
import { serve } from '@hono/node-server';
import { Hono } from 'hono';

const aep = createServer({ basePath: '/aep', token: process.env.AEP_TOKEN });

const app = new Hono();
app.all('/aep/*', aep.fetch);
app.get('/', (c) => c.text('Your own routes stay.'));

const port = Number(process.env.PORT ?? 3000);
const server = serve({ fetch: app.fetch, hostname: '127.0.0.1', port }, (info) =>
  console.log(info.port),
);
server.on('upgrade', aep.upgrade);
process.once('SIGTERM', () => aep.close().then(() => server.close()));

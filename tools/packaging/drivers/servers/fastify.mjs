import { createServer } from '@aepkit/server';
import Fastify from 'fastify';

const aep = createServer({ basePath: '/aep', token: process.env.AEP_TOKEN });

const app = Fastify();
app.addHook('onRequest', aep.handle); // after your plugins and hooks
app.addHook('preClose', aep.close);
app.server.on('upgrade', aep.upgrade);
app.get('/', () => 'Your own routes stay.');

await app.listen({ host: '127.0.0.1', port: Number(process.env.PORT ?? 3000) });
console.log(app.server.address().port);
process.once('SIGTERM', () => app.close());

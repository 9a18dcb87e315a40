import { createServer } from '@aepkit/server';
import express from 'express';

const aep = createServer({ basePath: '/aep', token: process.env.AEP_TOKEN });

const app = express();
app.use(aep.handle); // before express.json(), which would consume the body
app.use(express.json());
app.get('/', (_request, response) => response.send('Your own routes stay.'));

const port = Number(process.env.PORT ?? 3000);
const server = app.listen(port, '127.0.0.1', () => console.log(server.address().port));
server.on('upgrade', aep.upgrade);
process.once('SIGTERM', () => aep.close().then(() => server.close()));

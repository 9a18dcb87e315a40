import http from 'node:http';

import { createServer } from '@aepkit/server';

const aep = createServer({ basePath: '/aep', token: process.env.AEP_TOKEN });

const server = http.createServer((request, response) => {
  aep.handle(request, response, () => response.end('Your own routes stay.'));
});
server.on('upgrade', aep.upgrade);

const port = Number(process.env.PORT ?? 3000);
server.listen(port, '127.0.0.1', () => console.log(server.address().port));
process.once('SIGTERM', () => aep.close().then(() => server.close()));

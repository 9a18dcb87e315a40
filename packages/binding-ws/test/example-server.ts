import { createServer } from 'node:http';

import { Access } from '@aepkit/access';
import { createHub } from '@aepkit/hub';

import { attachWebSocket, webSocketBinding } from '../src/index.js';

export const hub = createHub();
export const binding = webSocketBinding({ hub, access: new Access({ host: '127.0.0.1' }) });
export const server = createServer().listen(Number(process.env.PORT ?? 4319), '127.0.0.1');
attachWebSocket(server, binding);

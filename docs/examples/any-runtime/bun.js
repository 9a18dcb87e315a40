/* global Bun */
import { createApp } from './app.js';

const { aep, app } = createApp();

Bun.serve({
  hostname: '127.0.0.1',
  port: 3000,
  routes: { '/page.js': Bun.file('public/page.js') },
  fetch: app.fetch,
  websocket: aep.websocket(),
});
console.log('Open http://127.0.0.1:3000/login/kim');

import { serve } from '@hono/node-server';

import { aep, respond } from './app.mjs';

const options = {
  hostname: '127.0.0.1',
  port: Number(process.env.PORT),
  overrideGlobalObjects: false,
};
serve({ ...options, fetch: respond }).on('upgrade', aep.upgrade);

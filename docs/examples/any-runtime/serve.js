// For Deno and Node. It works on Bun too.
import { serve } from '@hono/node-server';
import { serveStatic } from '@hono/node-server/serve-static';

import { createApp } from './app.js';

const { aep, app } = createApp();
app.get('/page.js', serveStatic({ root: 'public' }));

serve({ hostname: '127.0.0.1', port: 3000, fetch: app.fetch }).on('upgrade', aep.upgrade);

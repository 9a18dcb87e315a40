import { httpPlugin } from '@aepkit/binding-http/plugin';
import { memoryLog } from '@aepkit/hub';
import { definePlugin, json } from '@aepkit/plugin';
import { ReplayBuffer } from '@aepkit/replay-buffer';

import { startEndpoint } from '../src/index.js';

const hello = definePlugin({
  name: 'hello',
  setup(host) {
    host.route('/hello', ['GET'], 'observe', () => json({ text: 'hello' }));
  },
});

const endpoint = await startEndpoint({
  role: 'relay',
  store: { open: () => ({ id: 'my-endpoint', events: memoryLog(new ReplayBuffer({})) }) },
  plugins: [httpPlugin, hello],
  sources: { options: { port: 0 } },
});
console.log(await (await fetch(`${endpoint.url}/hello`)).text());
await endpoint.close();

import { memoryLog } from '@aepkit/hub';
import { ReplayBuffer } from '@aepkit/replay-buffer';

import { json, startEndpoint } from '../src/index.js';

const endpoint = await startEndpoint({
  role: 'relay',
  values: { port: 0 },
  open: () => ({
    id: 'my-endpoint',
    events: memoryLog(new ReplayBuffer({})),
    plugins: [
      ({ route }) => {
        route('/hello', ['GET'], 'observe', () => json({ text: 'hello' }, 200));
      },
    ],
  }),
});
console.log(await (await fetch(`${endpoint.url}/hello`)).text());
await endpoint.close();

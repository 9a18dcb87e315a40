// `node serve.mjs <origin of the page>` runs a relay for the pages. It runs in the relay's project.
import { startRelay } from '@aepkit/relay';

const { url } = await startRelay({
  port: 0,
  'local-read': 'metadata',
  'allowed-origin': [process.argv[2]],
});
console.log(`listening ${url}`);

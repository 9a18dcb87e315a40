import { startPage } from './app/start.js';
import { connectToMonitor } from './data/monitor.js';

const { source, ready } = connectToMonitor();
// With a top-level `await`, the bundler would split this script in two.
void startPage(source, ready).then(async () => {
  if (location.protocol !== 'https:' || !source.isPaired()) return;
  const { offerPush } = await import('./pairing/push.js');
  await offerPush();
});

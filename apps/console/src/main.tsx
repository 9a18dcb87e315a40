import { connectToCollector } from './data/collector.js';
import { startPage } from './shell/start.js';

const { source, ready } = connectToCollector();
// With a top-level `await`, the bundler would split this script in two.
void startPage(source, ready).then(async () => {
  if (location.protocol !== 'https:' || !source.isPaired()) return;
  await (await import('./pairing/push.js')).offerPush();
});

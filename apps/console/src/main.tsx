import { render } from 'preact';

import { connectToCollector } from './data/collector.js';
import { followLimits } from './data/limits.js';
import { followNotices } from './data/notices.js';
import { applyPreferences, preferences } from './data/preferences.js';
import { followProjects } from './data/projects.js';
import { loadTeam } from './data/senders.js';
import { isPaired, setSource } from './data/source.js';
import { followChanges } from './data/stream.js';
import { reviewOldest } from './requests/queue-state.js';
import { App } from './shell/app.js';
import { announceRequests } from './shell/notify.js';
import { showOverlay } from './shell/overlays.js';
import { address, followLinks, go, goBack } from './shell/route.js';
import { SECTIONS } from './shell/sections.js';
import { listenForKeys } from './ui/keys.js';

const { source, ready } = connectToCollector();
setSource(source);

applyPreferences();
followLinks();
listenForKeys({
  ...Object.fromEntries(SECTIONS.map(({ key, path }) => [key, () => go(`.${path}`)])),
  'Mod+k': () => showOverlay('palette'),
  '?': () => showOverlay('keys'),
  '/': () => go('sessions#search'),
  a: reviewOldest,
  Escape: () => {
    if (address.peek().pathname !== '/') goBack();
  },
});
announceRequests();
// index.html holds an empty frame, so that there is something to paint before this script runs.
document.body.replaceChildren();
render(<App />, document.body);

// With a top-level `await`, the bundler would split this script in two.
void ready.then(() => {
  followChanges();
  followNotices();
  followLimits();
  followProjects();
  if (preferences.value.person !== '') loadTeam();
  if (location.protocol === 'https:' && isPaired()) {
    void import('./pairing/push.js').then(({ offerPush }) => offerPush());
  }
});

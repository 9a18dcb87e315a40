import { render } from 'preact';

import { followLimits } from '../data/limits.js';
import { followNotices } from '../data/notices.js';
import { applyPreferences, preferences } from '../data/preferences.js';
import { followProjects } from '../data/projects.js';
import { loadTeam } from '../data/senders.js';
import { setSource, type Source } from '../data/source.js';
import { followChanges } from '../data/stream.js';
import { currentUrl, goBack, navigate, startRouter } from '../lib/route.js';
import { focusOldest } from '../requests/queue-state.js';
import { showOverlay } from '../shell/overlays.js';
import { listenForKeys } from '../ui/keys.js';
import { Boundary } from '../ui/states.js';
import { App } from './app.js';
import { announceRequests } from './notify.js';
import { SECTIONS } from './sections.js';

/** Renders the page immediately, and starts loading data once the source is ready. */
export async function startPage(source: Source, ready: Promise<unknown>): Promise<void> {
  setSource(source);

  applyPreferences();
  startRouter();
  listenForKeys({
    ...Object.fromEntries(SECTIONS.map(({ key, path }) => [key, () => navigate(`.${path}`)])),
    'Mod+k': () => showOverlay('palette'),
    '?': () => showOverlay('keys'),
    '/': () => navigate('sessions#search'),
    a: focusOldest,
    Escape: () => {
      if (currentUrl.peek().pathname !== '/') goBack();
    },
  });
  announceRequests();
  // Remove the skeleton that index.html shows until this script runs.
  document.body.replaceChildren();
  render(
    <Boundary what="the page">
      <App />
    </Boundary>,
    document.body,
  );

  await ready;
  followChanges();
  followNotices();
  followLimits();
  followProjects();
  if (preferences.value.person !== '') loadTeam();
}

// Starts the page, and chooses the view for its address.
import { effect } from '@preact/signals';
import { render } from 'preact';

import { browserKeyLoaded, hasBrowserKey, isCodeWaiting } from './browser-key.js';
import { copy } from './controls.js';
import { Find } from './find/find.js';
import { Header, Notices } from './header.js';
import { lazyView } from './lazy-view.js';
import { hasLoaded, needsBrowserKey, ordered } from './live.js';
import { announceQuestions } from './notify.js';
import { Now } from './now.js';
import { followNotices } from './owner-notices.js';
import { Drawer, focusOldest, isDrawerOpen } from './requests.js';
import { address, followLinks, go, goBack, isFirstVisit } from './route.js';
import { loadTeam } from './senders.js';
import { applySettings, settings } from './settings.js';
import { listenForShortcuts } from './shortcuts.js';
import { followChanges } from './stream.js';

const Pairing = lazyView(async () => (await import('./phone/pairing.js')).Pairing);
const SessionPage = lazyView(async () => (await import('./session/session.js')).SessionPage);
const Setup = lazyView(async () => (await import('./setup/setup.js')).Setup);
const Trends = lazyView(async () => (await import('./trends/trends.js')).Trends);

function View() {
  const path = address.value.pathname;
  if (needsBrowserKey.value || isCodeWaiting) return <Pairing />;
  const sessionId = /^\/s\/(\d+)$/.exec(path)?.[1];
  if (sessionId !== undefined) return <SessionPage key={sessionId} sessionId={Number(sessionId)} />;
  if (path === '/find') return <Find />;
  if (path === '/trends') return <Trends />;
  if (path === '/settings') return <Setup />;
  return <Now />;
}

applySettings();
followLinks();
listenForShortcuts({
  1: () => go('./'),
  2: () => go('find'),
  3: () => go('trends'),
  4: () => go('settings'),
  '/': () => {
    if (address.peek().pathname !== '/find') go('find');
    requestAnimationFrame(() => document.getElementById('words')?.focus());
  },
  // This button in the header opens the list of keys.
  '?': () => document.querySelector<HTMLElement>('.help')?.click(),
  a: focusOldest,
  c: () => {
    const focused = document.activeElement;
    void copy(focused instanceof HTMLAnchorElement ? focused.href : location.href);
  },
  Escape: () => {
    if (isDrawerOpen.value) isDrawerOpen.value = false;
    else if (address.peek().pathname !== '/') goBack();
  },
});
announceQuestions();
const hasPerson = settings.value.person !== '';
// If there is no session, go to the view "Settings". The page does not leave that view when the
// first session arrives.
effect(() => {
  if (
    !hasPerson &&
    hasLoaded.value &&
    ordered.value.length === 0 &&
    address.peek().pathname === '/'
  ) {
    isFirstVisit.value = true;
    go('settings', { replace: true });
  }
});
render(
  <>
    <Header />
    <Notices />
    <Drawer />
    <View />
  </>,
  document.body,
);
// With a top-level `await`, the bundler would split this script in two.
void browserKeyLoaded.then(() => {
  followChanges();
  followNotices();
  if (hasPerson) loadTeam();
  if (location.protocol === 'https:' && hasBrowserKey()) {
    void import('./phone/push.js').then(({ offerPush }) => offerPush());
  }
});

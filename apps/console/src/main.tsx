import { effect } from '@preact/signals';
import { render, type VNode } from 'preact';

import { keyLoaded } from './browser-key.js';
import { Find } from './find/find.js';
import { Header } from './header.js';
import { listenToKeys, moveFocus } from './keys.js';
import { follow, loaded, needsKey, ordered } from './live.js';
import { announceQuestions } from './notify.js';
import { Now } from './now.js';
import { Drawer, focusOldest, isDrawerOpen } from './requests.js';
import { address, followLinks, go } from './route.js';
import { SessionPage } from './session/session.js';
import { Setup } from './setup/setup.js';
import { applySettings, openSettings, SettingsDialog } from './settings.js';
import { Trends } from './trends/trends.js';

function App(): VNode {
  const { pathname } = address.value;
  return <><Header /><View path={pathname} />{pathname !== '/' && <Drawer />}<SettingsDialog /></>;
}

function View({ path }: { readonly path: string }): VNode {
  if (needsKey.value) return <main class="nothing"><p>This browser needs a key. Open the address that <code>npx --no aep console</code> prints.</p></main>;
  const session = /^\/s\/(\d+)$/.exec(path)?.[1];
  if (session !== undefined) return <SessionPage key={session} id={Number(session)} />;
  if (path === '/find') return <Find />;
  if (path === '/trends') return <Trends />;
  if (path === '/setup') return <Setup />;
  return <Now />;
}

applySettings();
followLinks();
listenToKeys({
  1: () => go('/'),
  2: () => go('/find'),
  3: () => go('/trends'),
  '/': () => {
    go('/find');
    requestAnimationFrame(() => document.getElementById('words')?.focus());
  },
  '?': openSettings,
  a: focusOldest,
  c: () => void navigator.clipboard.writeText(document.activeElement instanceof HTMLAnchorElement ? document.activeElement.href : location.href),
  j: () => moveFocus(1),
  k: () => moveFocus(-1),
  Escape: () => {
    if (isDrawerOpen.value) isDrawerOpen.value = false;
    else if (location.pathname !== '/') history.back();
  },
});
announceQuestions();
// The first minute. Set-up stays open when the first session arrives.
effect(() => {
  if (loaded.value && ordered.value.length === 0 && address.peek().pathname === '/') go('/setup', { replace: true });
});
render(<App />, document.body);
await keyLoaded;
follow();

// The root component, which renders the shell and routes to the current view.
import '../shell/shell.css';

import type { ComponentType } from 'preact';
import { useEffect, useRef } from 'preact/hooks';

import { isPairingDeferred } from '../data/browser-key.js';
import { needsPairing } from '../data/live.js';
import { Interrupted } from '../launch/entry.js';
import { currentUrl, IS_DEMO } from '../lib/route.js';
import { Pairing } from '../pairing/pairing.js';
import { Banners } from '../shell/banners.js';
import { overlay, showOverlay } from '../shell/overlays.js';
import { Announcements } from '../ui/announce.js';
import { lazy } from '../ui/lazy.js';
import { Boundary } from '../ui/states.js';
import { HoldKeys } from '../ui/type-ahead.js';
import { Now } from '../views/now/now.js';
import { type Section, SECTIONS } from './sections.js';
import { Sidebar } from './sidebar.js';

// Only Now is in the initial bundle.
const VIEWS: Readonly<Record<Section['path'], ComponentType>> = {
  '/': Now,
  '/sessions': lazy(
    async () => (await import('../views/sessions/sessions.js')).Sessions,
    () => (currentUrl.value.hash === '#search' ? <HoldKeys /> : null),
  ),
  '/insights': lazy(async () => (await import('../views/insights/insights.js')).Insights),
  '/inspect': lazy(async () => (await import('../views/events/events.js')).Events),
  '/settings': lazy(async () =>
    IS_DEMO
      ? (await import('../views/settings/demo-settings.js')).Settings
      : (await import('../views/settings/settings.js')).Settings,
  ),
};
const SessionPage = lazy(async () => (await import('../views/session/session.js')).SessionPage);
const Welcome = lazy(async () => (await import('../views/welcome/welcome.js')).Welcome);
const OVERLAYS = {
  palette: lazy(async () => (await import('./palette.js')).Palette, HoldKeys),
  keys: lazy(async () => (await import('./keys-dialog.js')).KeysDialog),
};

export function App() {
  const { pathname } = currentUrl.value;
  const sessionId = /^\/s\/(\d+)$/.exec(pathname)?.[1];
  // A session belongs to the section that it was opened from.
  const section = useRef<Section>(SECTIONS[0]);
  section.current = SECTIONS.find(({ path }) => path === pathname) ?? section.current;
  const main = useFocusAfterNavigation(pathname);

  if (needsPairing.value || isPairingDeferred) return <Pairing />;
  if (pathname === '/welcome' && !IS_DEMO) return <Welcome />;
  const View = VIEWS[section.current.path];
  const Overlay = overlay.value && OVERLAYS[overlay.value];
  return (
    <div class="app" data-fullscreen={sessionId !== undefined || undefined}>
      <Sidebar current={section.current} />
      <main ref={main} tabIndex={-1}>
        <Banners />
        {pathname === '/' && <Interrupted />}
        <Boundary key={pathname} what="this view">
          {sessionId === undefined ? <View /> : <SessionPage sessionId={Number(sessionId)} />}
        </Boundary>
      </main>
      {Overlay && <Overlay onClose={() => showOverlay(undefined)} />}
      <Announcements />
    </div>
  );
}

/** Moves focus to the new view after navigation, unless the view has already focused something. */
function useFocusAfterNavigation(pathname: string) {
  const main = useRef<HTMLElement>(null);
  const previous = useRef(pathname);
  useEffect(() => {
    const hasFocus = main.current?.contains(document.activeElement) ?? true;
    if (pathname !== previous.current && !hasFocus) main.current?.focus();
    previous.current = pathname;
  }, [pathname]);
  return main;
}

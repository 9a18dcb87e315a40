// The header of all views, and the notices below it.
import { signal } from '@preact/signals';
import type { VNode } from 'preact';

import { aep } from './aep-command.js';
import { codeError, hasBrowserKey } from './browser-key.js';
import { Icon } from './drawing.js';
import { askCount, formatTime, sentence } from './format.js';
import {
  clockOffsetMs,
  connection,
  hasLoaded,
  isOutdated,
  listError,
  needsBrowserKey,
  now,
  questions,
} from './live.js';
import { spoken } from './notify.js';
import { OwnerNotices } from './owner-notices.js';
import { isDrawerOpen, toggleDrawer } from './requests.js';
import { address } from './route.js';
import { team } from './senders.js';
import { ShortcutsDialog } from './settings.js';

const VIEWS = [
  ['/', 'Now'],
  ['/find', 'Find'],
  ['/trends', 'Trends'],
  ['/settings', 'Settings'],
] as const;
const SEARCH_LINK = (
  <a class="search field quiet desktop" href="find">
    <Icon shape="find" />
    Prompt, command, file, error<kbd class="push">/</kbd>
  </a>
);

/** Views, questions that wait, and whether the page is up to date. */
export function Header() {
  const { pathname } = address.value;
  // The drawer shows the waiting questions on all views except "Now".
  const hasDrawer = pathname !== '/' && questions.value.length > 0;
  return (
    <header class="top line">
      <a class="brand line" href="./" aria-label="aepkit">
        <svg width="20" height="16" aria-hidden="true" fill="currentColor">
          <path d="M4 0h16v4H4zM0 6h16v4H0zM4 12h16v4H4z" />
        </svg>
        <span class={hasDrawer ? 'desktop' : undefined}>aepkit</span>
      </a>
      <nav class="views line" aria-label="Views">
        {VIEWS.map(([path, name]) => (
          <a
            key={path}
            class="link"
            href={`.${path}`}
            aria-current={pathname === path ? 'page' : undefined}
          >
            {name}
          </a>
        ))}
      </nav>
      {pathname === '/' && SEARCH_LINK}
      {hasDrawer && <DrawerButton />}
      <div class="status line apart">
        {team.value && <team.value.PersonFilter />}
        <ConnectionState />
        <ShortcutsDialog />
      </div>
    </header>
  );
}

/** Counts the questions that wait, and opens the drawer with them. */
export function DrawerButton() {
  return (
    <button class="asking btn" aria-expanded={isDrawerOpen.value} onClick={toggleDrawer}>
      {askCount(questions.value.length)}
      <kbd class="desktop">a</kbd>
    </button>
  );
}

/** A further notice, from a script that is loaded on demand. */
export const addedNotice = signal<VNode>();

/** Says why the page shows less than it could. */
export function Notices() {
  return (
    <div id="notices">
      {codeError.value !== undefined && !hasBrowserKey() && (
        <p class="notice" role="alert">
          {codeError.value}
        </p>
      )}
      {connection.value.live && !hasBrowserKey() && (
        <p class="notice">
          Names and numbers only. To read prompts and to answer, open the address that{' '}
          <code>{aep.value} access pair</code> prints.
        </p>
      )}
      {listError.value !== undefined && !needsBrowserKey.value && (
        <p class="notice" role="status">
          {sentence(listError.value.message)}
        </p>
      )}
      <OwnerNotices />
      {addedNotice.value}
      {isOutdated.value && (
        <p class="notice">
          The page was updated.{' '}
          <button class="text-btn" onClick={() => location.reload()}>
            Reload
          </button>
        </p>
      )}
      <p class="sr-only" aria-live="polite">
        {spoken.value}
      </p>
    </div>
  );
}

/** Says whether the page is up to date. */
export function ConnectionState() {
  const { live, since, retryAt = 0 } = connection.value;
  if (live) {
    return (
      <span class="line num">
        <i class="dot" data-tone="live" />
        Live
      </span>
    );
  }
  if (needsBrowserKey.value) return <span>No key</span>;
  if (!hasLoaded.value) return <span>Connecting …</span>;
  // `now` follows the clock of the collector. `clockOffsetMs` converts a time of this browser to
  // that clock.
  const seconds = Math.ceil((retryAt + clockOffsetMs - now.value) / 1000);
  const countdown = (
    <span class="desktop" aria-hidden="true">
      , trying again{seconds > 0 && ` in ${seconds} s`}
    </span>
  );
  return (
    <span class="fail" role="status">
      Not connected since {formatTime(since, Date.now())}
      {countdown}
    </span>
  );
}

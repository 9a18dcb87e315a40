import { formatCount } from '@aepkit/activity';
import type { VNode } from 'preact';

import { codeError, hasKey } from './browser-key.js';
import { asking, sentence, time } from './format.js';
import { Icon } from './icons.js';
import { connection, isOutdated, listError, loaded, needsKey, now, ordered, questions } from './live.js';
import { spoken } from './notify.js';
import { isDrawerOpen } from './requests.js';
import { address } from './route.js';
import { SettingsDialog } from './settings.js';

const VIEWS = [['/', 'Now'], ['/find', 'Find'], ['/trends', 'Trends']] as const;

/** Views, questions that wait, and whether the page is up to date. */
export function Header(): VNode {
  const { pathname } = address.value;
  const { length } = questions.value;
  const hasDrawer = pathname !== '/' && length > 0;
  // A collector that was started again may no longer know the key.
  const mayRead = connection.value.live ? hasKey() : true;
  return (
    <>
      <header class="top line">
        <a class="brand line" href="/" aria-label="aepkit">
          <svg width="20" height="16" viewBox="0 0 20 16" aria-hidden="true" fill="currentColor"><path d="M4 0h16v4H4zM0 6h16v4H0zM4 12h16v4H4z" /></svg>
          <span class={hasDrawer ? 'wide' : undefined}>aepkit</span>
        </a>
        <nav class="views line" aria-label="Views">
          {VIEWS.map(([path, name]) => <a key={path} class="link" href={path} aria-current={pathname === path ? 'page' : undefined}>{name}</a>)}
        </nav>
        {pathname === '/' && <a class="search field quiet wide" href="/find"><Icon shape="find" />Prompt, command, file, error<kbd class="push">/</kbd></a>}
        {hasDrawer && <button class="asking btn" aria-expanded={isDrawerOpen.value} onClick={() => (isDrawerOpen.value = !isDrawerOpen.value)}>{asking(length)}<kbd class="wide">a</kbd></button>}
        <div class="status line apart">
          <Connection />
          {loaded.value && <a class="link wide" href="/setup" aria-current={pathname === '/setup' ? 'page' : undefined}>{agentCount()}</a>}
          <SettingsDialog />
        </div>
      </header>
      {codeError.value !== undefined && !hasKey() && <p class="notice" role="alert">{codeError.value}</p>}
      {!mayRead && <p class="notice">Names and numbers only. To read prompts and to answer, open the address that <code>npx --no aep console</code> prints.</p>}
      {listError.value !== undefined && !needsKey.value && <p class="notice" role="status">{sentence(listError.value.message)}</p>}
      {isOutdated.value && <p class="notice">The page was updated. <button class="say" onClick={() => location.reload()}>Reload</button></p>}
      <p class="sr" aria-live="polite">{spoken.value}</p>
    </>
  );
}

/** Returns how many agents have sessions: `3 agents`. */
function agentCount(): string {
  const { size } = new Set(ordered.value.map(({ agent }) => agent));
  return size === 0 ? 'Set up' : formatCount(size, 'agent');
}

function Connection(): VNode {
  const { live, since, retryAt = 0 } = connection.value;
  if (live) return <span class="line num"><i class="dot" data-tone="live" />Live</span>;
  if (needsKey.value) return <span>No key</span>;
  if (!loaded.value) return <span>Connecting …</span>;
  // Reading `now` renders this countdown again each second.
  const seconds = now.value === 0 ? 0 : Math.max(0, Math.ceil((retryAt - Date.now()) / 1000));
  return <span class="fail" role="status">Not connected since {time(since, Date.now())}<span class="wide" aria-hidden="true">, trying again{seconds > 0 ? ` in ${seconds} s` : ''}</span></span>;
}

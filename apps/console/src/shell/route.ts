// The URL is the page's state: which view is open, and what's selected in it.
import { signal } from '@preact/signals';

import { type QueryChanges, withQuery } from '../ui/format.js';

/**
 * The URL of Now, with a trailing slash. Behind a proxy it can have a path, so links are relative
 * to it and never start with a slash: `sessions`, `s/1`, `./`.
 */
export const ROOT = document.baseURI;

/**
 * Whether this is the demo's build of the page. A static host can serve it, which knows nothing of
 * our paths, so it keeps them in the fragment: `#/s/1`.
 */
export const IS_DEMO = import.meta.env.MODE === 'demo';

/** The current path and query, without the path of {@link ROOT}. */
export const address = signal(readAddress());

function readAddress(): URL {
  if (IS_DEMO) return new URL(`${location.origin}/${location.hash.slice('#/'.length)}`);
  return new URL(location.origin + location.href.slice(ROOT.length - 1));
}

/** Returns the address at which the browser finds a link, such as `s/1`. */
export function toLocation(href: string): string {
  return IS_DEMO && !href.startsWith('#/') ? `#/${href.replace(/^\.\//, '')}` : href;
}

/** Returns a query parameter. */
export function readQuery(name: string): string | undefined {
  return address.value.searchParams.get(name) ?? undefined;
}

/** Returns a query parameter if it's one of `choices`, and otherwise the first choice. */
export function readChoice<T extends string>(name: string, choices: readonly [T, ...T[]]): T {
  return choices.find((choice) => choice === readQuery(name)) ?? choices[0];
}

/** Returns a query parameter if it's a positive integer. */
export function readNumber(name: string): number | undefined {
  const value = Number(readQuery(name));
  return Number.isSafeInteger(value) && value > 0 ? value : undefined;
}

/** Returns the link to a session. */
export function sessionHref(sessionId: number, query: QueryChanges = {}): string {
  return withQuery(`s/${sessionId}`, query);
}

/** Marks the history entries that `go` adds. From one of these, going back stays on this page. */
const HAS_BACK = 'has-back';

/** Navigates without loading the page again. */
export function go(href: string, { replace = false } = {}): void {
  if (replace) history.replaceState(history.state, '', toLocation(href));
  else history.pushState(HAS_BACK, '', toLocation(href));
  address.value = readAddress();
}

/** Returns to the previous view, or to Now if the page was opened at this one. */
export function goBack(): void {
  if (history.state === HAS_BACK) history.back();
  else go('./', { replace: true });
}

/** Changes query parameters of the current view, without adding a history entry. */
export function setQuery(changes: QueryChanges): void {
  const { pathname, search } = address.peek();
  go(withQuery(`.${pathname}${search}`, changes), { replace: true });
}

/** Lets links and the browser's buttons navigate. A link with `data-replace` adds no entry. */
export function followLinks(): void {
  addEventListener('popstate', () => {
    address.value = readAddress();
  });

  addEventListener('click', (event) => {
    const link = (event.target as Element).closest('a');
    const hasModifier = event.ctrlKey || event.metaKey || event.shiftKey || event.altKey;
    if (link === null || event.defaultPrevented || event.button !== 0 || hasModifier) return;
    // A link in an SVG has no `href` string.
    const href = link.getAttribute('href') ?? '';
    if (!new URL(href, ROOT).href.startsWith(ROOT) || link.matches('[download], [target]')) return;

    event.preventDefault();
    go(href, { replace: link.dataset.replace !== undefined });
  });
}

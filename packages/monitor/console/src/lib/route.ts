// The URL is the page's state: which view is open, and what's selected in it.
import { signal } from '@preact/signals';

/**
 * The page's base URL, with a trailing slash. It can include a path behind a proxy, so links are
 * always relative to it: `sessions`, `s/1`, `./`.
 */
export const ROOT = document.baseURI;

/** Whether this is the demo build, which uses hash routing (`#/s/1`) to work on any static host. */
export const IS_DEMO = import.meta.env.MODE === 'demo';

/** The current URL, with the base path stripped. */
export const currentUrl = signal(readUrl());

function readUrl(): URL {
  if (IS_DEMO) return new URL(`${location.origin}/${location.hash.slice('#/'.length)}`);
  return new URL(location.origin + location.href.slice(ROOT.length - 1));
}

/** Converts a link such as `s/1` to a hash URL in the demo, and returns it unchanged otherwise. */
export function toLocation(href: string): string {
  return IS_DEMO && !href.startsWith('#/') ? `#/${href.replace(/^\.\//, '')}` : href;
}

export function readQuery(name: string): string | undefined {
  return currentUrl.value.searchParams.get(name) ?? undefined;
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

export function sessionHref(sessionId: number, query: QueryChanges = {}): string {
  return withQuery(`s/${sessionId}`, query);
}

/** Marks the history entries that `navigate` pushes, from which going back stays within the app. */
const HAS_BACK = 'has-back';

/** Navigates without a page load. */
export function navigate(href: string, { replace = false } = {}): void {
  if (replace) history.replaceState(history.state, '', toLocation(href));
  else history.pushState(HAS_BACK, '', toLocation(href));
  currentUrl.value = readUrl();
}

/** Returns to the previous view, or to Now if there isn't one. */
export function goBack(): void {
  if (history.state === HAS_BACK) history.back();
  else navigate('./', { replace: true });
}

/** Changes query parameters of the current view, without adding a history entry. */
export function setQuery(changes: QueryChanges): void {
  const { pathname, search } = currentUrl.peek();
  navigate(withQuery(`.${pathname}${search}`, changes), { replace: true });
}

/** Handles link clicks, Back and Forward. A link with `data-replace` replaces the history entry. */
export function startRouter(): void {
  addEventListener('popstate', () => {
    currentUrl.value = readUrl();
  });

  addEventListener('click', (event) => {
    const link = (event.target as Element).closest('a');
    const hasModifier = event.ctrlKey || event.metaKey || event.shiftKey || event.altKey;
    if (link === null || event.defaultPrevented || event.button !== 0 || hasModifier) return;
    // Read the attribute, since an SVG link's `href` property isn't a string.
    const href = link.getAttribute('href') ?? '';
    if (!new URL(href, ROOT).href.startsWith(ROOT) || link.matches('[download], [target]')) return;

    event.preventDefault();
    navigate(href, { replace: link.dataset.replace !== undefined });
  });
}

type QueryValue = string | number | null | undefined;
/** New values for query parameters. An empty value removes one, and a list repeats it. */
export type QueryChanges = Readonly<Record<string, QueryValue | readonly QueryValue[]>>;

export function withQuery(path: string, changes: QueryChanges): string {
  // `URL` needs an origin, but only its query is used.
  const url = new URL(path, 'http://page/');
  for (const [name, values] of Object.entries(changes)) {
    url.searchParams.delete(name);
    for (const value of [values].flat()) {
      if ((value ?? '') !== '') url.searchParams.append(name, String(value));
    }
  }
  return path.replace(/\?.*/, '') + url.search;
}

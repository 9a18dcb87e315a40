import { signal } from '@preact/signals';

import { withQuery } from './format.js';

/** Address of the page: path and conditions. Links and the browser's buttons change it. */
export const address = signal(new URL(location.href));

/** Marks an entry in the history of the browser that follows another view of this page. */
const HAS_BACK = 'has-back';

/** Goes to a view without loading the page again. */
export function go(href: string, { replace = false } = {}): void {
  const from = address.peek().pathname;
  if (replace) history.replaceState(history.state, '', href);
  else history.pushState(HAS_BACK, '', href);
  address.value = new URL(location.href);
  if (address.value.pathname !== from) scrollTo(0, 0);
}

/** Returns to the view before. If the page was opened here, goes to Now. */
export function goBack(): void {
  if (history.state === HAS_BACK) history.back();
  else go('/', { replace: true });
}

/** Changes parameters in the address of the view. Null removes one. */
export function setQuery(changes: Parameters<typeof withQuery>[1], { replace = false } = {}): void {
  go(withQuery(location.pathname + location.search, changes), { replace });
}

/** Lets links and the browser's buttons change {@link address}. */
export function followLinks(): void {
  addEventListener('popstate', () => (address.value = new URL(location.href)));
  addEventListener('click', (event) => {
    const link = (event.target as Element).closest('a');
    if (link?.origin !== location.origin || link.hasAttribute('download') || event.defaultPrevented) return;
    if (event.button !== 0 || event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return;
    event.preventDefault();
    go(link.href, { replace: link.dataset.replace !== undefined });
  });
}

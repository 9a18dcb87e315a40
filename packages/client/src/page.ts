interface Page extends Partial<EventTarget> {
  readonly document?: EventTarget & { readonly visibilityState: string };
}

/**
 * Calls back when the page becomes visible or comes back online. By then its connections may be
 * dead while they still look open. Outside a page, this does nothing.
 *
 * @returns a function that removes the listeners
 */
export function onPageWake(callback: () => void): () => void {
  const page = globalThis as Page;
  const { document } = page;
  if (document === undefined) return () => undefined;

  const listening = new AbortController();
  const { signal } = listening;
  const onVisibilityChange = (): void => {
    if (document.visibilityState === 'visible') callback();
  };
  document.addEventListener('visibilitychange', onVisibilityChange, { signal });
  page.addEventListener?.('online', callback, { signal });
  return () => listening.abort();
}

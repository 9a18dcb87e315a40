interface Page extends Partial<EventTarget> {
  readonly document?: EventTarget & { readonly visibilityState: string };
}

/** Whether this is a page that someone may be looking at. */
export function isPageVisible(): boolean {
  return (globalThis as Page).document?.visibilityState === 'visible';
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
    if (isPageVisible()) callback();
  };
  document.addEventListener('visibilitychange', onVisibilityChange, { signal });
  page.addEventListener?.('online', callback, { signal });
  return () => listening.abort();
}

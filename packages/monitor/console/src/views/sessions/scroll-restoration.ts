import { useLayoutEffect, useRef } from 'preact/hooks';

/** The most recent list's scroll position, and the link that was clicked in it. */
let savedPosition = { key: '', top: 0, href: '' };

/**
 * Restores a list's scroll position and focus when the user returns from a session. Spread the
 * result on the scroll container.
 *
 * @param key identifies the list, and is undefined until it has loaded
 */
export function useScrollRestoration(key: string | undefined) {
  const ref = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    if (key === undefined) return undefined;
    if (savedPosition.key !== key) savedPosition = { key, top: 0, href: '' };
    const { top, href } = savedPosition;
    ref.current?.scrollTo(0, top);

    // Wait for the link to appear, since a virtual list only renders it after scrolling.
    const focus = (): void => {
      const links = [...(ref.current?.querySelectorAll('a') ?? [])];
      const link = links.find((each) => each.href === href);
      if (link === undefined) return;
      if (document.activeElement?.matches('body, main')) link.focus({ preventScroll: true });
      observer.disconnect();
    };
    const observer = new MutationObserver(focus);
    if (href !== '' && ref.current) {
      observer.observe(ref.current, { childList: true, subtree: true });
      focus();
    }
    savedPosition.href = '';
    return () => observer.disconnect();
  }, [key]);

  return {
    ref,
    onScroll(): void {
      if (key === savedPosition.key) savedPosition.top = ref.current?.scrollTop ?? 0;
    },
    onClick({ target, defaultPrevented }: MouseEvent): void {
      if (!defaultPrevented) savedPosition.href = (target as Element).closest('a')?.href ?? '';
    },
  };
}

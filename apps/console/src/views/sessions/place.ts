import { useLayoutEffect, useRef } from 'preact/hooks';

/** Where a list was scrolled to, and which of its links had the focus. */
let last = { key: '', top: 0, href: '' };

/**
 * Returns the props for the element that scrolls a list. On the way back from a session, the list
 * is then where it was, and so is the focus.
 *
 * @param key identifies the list. Undefined until it has loaded
 */
export function usePlace(key: string | undefined) {
  const ref = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    if (key === undefined) return undefined;
    if (last.key !== key) last = { key, top: 0, href: '' };
    const { top, href } = last;
    ref.current?.scrollTo(0, top);

    // A virtual list renders its rows only after the scroll.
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
    last.href = '';
    return () => observer.disconnect();
  }, [key]);

  return {
    ref,
    onScroll(): void {
      if (key === last.key) last.top = ref.current?.scrollTop ?? 0;
    },
    onClick({ target, defaultPrevented }: MouseEvent): void {
      if (!defaultPrevented) last.href = (target as Element).closest('a')?.href ?? '';
    },
  };
}

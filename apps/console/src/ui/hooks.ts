import { signal } from '@preact/signals';
import { useEffect, useRef, useState } from 'preact/hooks';

/** Returns a ref with the value of the latest render, for callbacks that outlive a render. */
export function useLatest<T>(value: T): { readonly current: T } {
  const latest = useRef(value);
  latest.current = value;
  return latest;
}

/** Listens anywhere in the page, including to events that don't bubble, such as `scroll`. */
export function useListener<Type extends keyof DocumentEventMap>(
  type: Type,
  listener: (event: DocumentEventMap[Type]) => void,
): void {
  const latest = useLatest(listener);
  useEffect(() => {
    const listen = (event: Event): void => latest.current(event as DocumentEventMap[Type]);
    addEventListener(type, listen, true);
    return () => removeEventListener(type, listen, true);
  }, [type, latest]);
}

/** Returns a value that goes back to undefined a while after it was set, such as "Copied". */
export function useFlash<T>(ms = 2000): [value: T | undefined, flash: (value: T) => void] {
  const [state, setState] = useState<{ value: T }>();
  useEffect(() => {
    if (state === undefined) return undefined;
    const timer = setTimeout(() => setState(undefined), ms);
    return () => clearTimeout(timer);
  }, [state, ms]);
  return [state?.value, (value) => setState({ value })];
}

/** Returns whether the pointer or the focus is in an element, and the props that find out. */
export function useInUse() {
  const [hasPointer, setPointer] = useState(false);
  const [hasFocus, setFocus] = useState(false);
  const handlers = {
    onPointerEnter: () => setPointer(true),
    onPointerLeave: () => setPointer(false),
    // A click leaves the focus behind, and that must not freeze a list for good.
    onFocusIn: ({ target }: FocusEvent) => setFocus((target as Element).matches(':focus-visible')),
    onFocusOut: ({ currentTarget, relatedTarget }: FocusEvent) =>
      setFocus((currentTarget as Element).contains(relatedTarget as Node | null)),
  };
  return { isInUse: hasPointer || hasFocus, handlers };
}

/** Returns `value`, or while `isHeld` the value from before the hold. */
export function useHeld<T>(value: T, isHeld: boolean): T {
  const held = useRef(value);
  if (!isHeld) held.current = value;
  return held.current;
}

function mediaSignal(query: string) {
  // Exports render in Node, which has no window.
  const media = 'matchMedia' in globalThis ? matchMedia(query) : undefined;
  const matches = signal(media?.matches ?? false);
  media?.addEventListener('change', () => {
    matches.value = media.matches;
  });
  return matches;
}

/** The two breakpoints of the style sheets, for the few parts that change their markup. */
export const isPhone = mediaSignal('(width < 720px)');
export const isNarrow = mediaSignal('(width < 1180px)');
export const isTouch = mediaSignal('(pointer: coarse)');

import { signal } from '@preact/signals';

const SPOKEN_MS = 3000;

/** The content of the page's live region. */
export const announcement = signal('');
let timer: ReturnType<typeof setTimeout> | undefined;

/** Tells screen readers. Use it only for new requests, and for the results of a user's action. */
export function announce(text: string): void {
  announcement.value = text;
  // A screen reader speaks only when the text changes, and the same words may be needed again.
  clearTimeout(timer);
  timer = setTimeout(() => {
    announcement.value = '';
  }, SPOKEN_MS);
}

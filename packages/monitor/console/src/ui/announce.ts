import { signal } from '@preact/signals';

const CLEAR_AFTER_MS = 3000;

/** The content of the page's live region. */
export const announcement = signal('');
let timer: ReturnType<typeof setTimeout> | undefined;

/**
 * Announces text to screen readers. Only use it for new requests and the results of user actions.
 */
export function announce(text: string): void {
  announcement.value = text;
  // Screen readers only speak when the text changes, so clear it in case the next message is the
  // same.
  clearTimeout(timer);
  timer = setTimeout(() => {
    announcement.value = '';
  }, CLEAR_AFTER_MS);
}

import { signal } from '@preact/signals';

const CLEAR_AFTER_MS = 3000;

const announcements = signal<readonly { readonly id: number; readonly text: string }[]>([]);
let lastId = 0;

/**
 * Announces text to screen readers. Only use it for new requests and the results of user actions.
 */
export function announce(text: string): void {
  lastId += 1;
  announcements.value = [...announcements.peek(), { id: lastId, text }];
  setTimeout(() => {
    announcements.value = announcements.peek().slice(1);
  }, CLEAR_AFTER_MS);
}

/** A live region. Each text is a new element, so it's spoken even if it repeats the last one. */
export function Announcements() {
  return (
    <div class="sr-only" role="log" aria-label="Announcements">
      {announcements.value.map(({ id, text }) => (
        <p key={id}>{text}</p>
      ))}
    </div>
  );
}

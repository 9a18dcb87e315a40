import { signal } from '@preact/signals';

/**
 * How this user runs `aep`, such as `npx @aepkit/cli`. The monitor embeds it in the HTML, because
 * unpaired browsers need it too.
 */
export const aep = signal(
  (globalThis.document as Document | undefined)?.documentElement.dataset.aep ?? 'aep',
);

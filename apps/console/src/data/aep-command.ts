import { signal } from '@preact/signals';

/**
 * The command that runs `aep` for this user, such as `npx @aepkit/cli`. The collector writes it
 * into the page, because a browser without a key needs it, too.
 */
export const aep = signal(
  (globalThis.document as Document | undefined)?.documentElement.dataset.aep ?? 'aep',
);

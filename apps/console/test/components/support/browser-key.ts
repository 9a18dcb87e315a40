// Replaces src/browser-key.ts, which signs in as soon as it's imported.
import { signal } from '@preact/signals';

export const hasKey = signal(true);

export function hasBrowserKey(): boolean {
  return hasKey.value;
}

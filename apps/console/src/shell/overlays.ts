import { signal } from '@preact/signals';

/** The dialog that's open above every view. */
export const overlay = signal<'palette' | 'keys'>();

export function showOverlay(name: typeof overlay.value): void {
  overlay.value = name;
}

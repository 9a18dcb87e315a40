import { signal } from '@preact/signals';

/** The global dialog that's currently open, if any. */
export const overlay = signal<'palette' | 'keys'>();

export function showOverlay(name: typeof overlay.value): void {
  overlay.value = name;
}

export function classes(...names: (string | false | undefined)[]): string {
  return names.filter(Boolean).join(' ');
}

/** Avoids `crypto.randomUUID`, which is only available in secure contexts. */
export function randomId(): string {
  return crypto.getRandomValues(new Uint32Array(4)).join('-');
}

export function clamp(value: number, min: number, max: number): number {
  return Math.max(min, Math.min(max, value));
}

export function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}

/** Returns a copy of the list with the item removed if it was there, and added otherwise. */
export function toggleItem<T>(list: readonly T[], item: T): T[] {
  return list.includes(item) ? list.filter((each) => each !== item) : [...list, item];
}

/** A ref callback that scrolls an element into view when it mounts. */
export function revealOnMount(element: Element | null): void {
  element?.scrollIntoView({ block: 'nearest' });
}

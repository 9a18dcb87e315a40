// The demo stores nothing, and doesn't read what the real page has stored at the same origin.
// Modules read their storage as they load, so import this first.
for (const name of ['localStorage', 'sessionStorage']) {
  const items = new Map<string, string>();
  const value: Pick<Storage, 'getItem' | 'setItem' | 'removeItem'> = {
    getItem: (key) => items.get(key) ?? null,
    setItem: (key, text) => void items.set(key, text),
    removeItem: (key) => void items.delete(key),
  };
  Object.defineProperty(globalThis, name, { value });
}

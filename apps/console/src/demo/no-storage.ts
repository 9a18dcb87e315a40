// The demo stores nothing, and doesn't read what the real page has stored at the same origin. Its
// build replaces the globals of these names.
export const localStorage = createStorage();
export const sessionStorage = createStorage();

function createStorage(): Pick<Storage, 'getItem' | 'setItem' | 'removeItem'> {
  const items = new Map<string, string>();
  return {
    getItem: (key) => items.get(key) ?? null,
    setItem: (key, text) => void items.set(key, text),
    removeItem: (key) => void items.delete(key),
  };
}

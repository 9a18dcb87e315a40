// The demo build substitutes these for the globals, so that it neither persists anything nor reads
// what the real page has stored on the same origin.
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

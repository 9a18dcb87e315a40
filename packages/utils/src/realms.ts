/** A class of the language itself, such as `Error` or `Uint8Array`. */
interface BuiltIn<T> {
  new (...args: never[]): unknown;
  readonly prototype: T;
}

/**
 * Like `instanceof` for a built-in class, but also accepts values from another realm. Every iframe
 * and `node:vm` context has its own built-ins. Jest runs tests in such a context, where even Node's
 * errors and promises fail `instanceof`.
 */
export function isInstance<T>(value: unknown, type: BuiltIn<T>): value is T {
  if (typeof value !== 'object' || value === null) return false;
  if (value instanceof type) return true;

  let prototype = Reflect.getPrototypeOf(value);
  while (prototype !== null) {
    if (isSameClass(prototype.constructor, type)) return true;
    prototype = Reflect.getPrototypeOf(prototype);
  }
  return false;
}

/** The source text tells a built-in from an app's class of the same name. */
function isSameClass(other: unknown, type: BuiltIn<unknown>): boolean {
  return typeof other === 'function' && other.name === type.name && String(other) === String(type);
}

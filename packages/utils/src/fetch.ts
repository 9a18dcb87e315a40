import { Socket } from 'node:net';

/**
 * Keeps a reset connection from crashing the process on macOS. Node 24's `fetch` calls
 * `setTypeOfService` if a socket has that method, which throws there once the server has reset the
 * connection, and nothing can catch it (https://github.com/nodejs/undici/issues/5544).
 *
 * This changes every socket of the current thread, so only a program's entry point may call it.
 */
export function guardFetchAgainstResets(): void {
  Reflect.deleteProperty(Socket.prototype, 'setTypeOfService');
}

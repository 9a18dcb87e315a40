import type { IncomingMessage } from 'node:http';

import { type Access, isLocal, requestInfo } from '@aepkit/access';
import type { ServiceWorkers } from '@aepkit/plugin';

import { callPlugin } from './errors.js';

/** Tells our own service workers from those that another program left at this origin. */
export class WorkerGuard implements ServiceWorkers {
  readonly #access: Access;
  readonly #paths = new Set<string>();
  readonly #listeners: ((host: string) => Promise<void>)[] = [];

  constructor(access: Access) {
    this.#access = access;
  }

  allow(path: string): void {
    this.#paths.add(path);
  }

  onForeign(listener: (host: string) => Promise<void>): void {
    this.#listeners.push(listener);
  }

  /**
   * On this machine, no worker is ours. Otherwise another program could choose the same path, and
   * its worker would go unnoticed.
   */
  isOwn(request: IncomingMessage): boolean {
    return this.#paths.has(request.url ?? '') && !isLocal(requestInfo(request));
  }

  /** Rejects if a plugin could not react, so that the browser reports the worker again. */
  async reportForeign(request: IncomingMessage): Promise<void> {
    const info = requestInfo(request);
    this.#access.checkOrigin(info);
    // A plugin reacts by signing browsers out. The request needs no token, so only requests
    // from this machine count.
    if (!isLocal(info)) return;
    for (const listener of this.#listeners) {
      await callPlugin('plugin-failed', 'a plugin cannot react to a service worker', () =>
        listener(request.headers.host ?? ''),
      );
    }
  }
}

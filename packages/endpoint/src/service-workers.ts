import type { IncomingMessage } from 'node:http';

import type { Access } from '@aepkit/access';
import { isLocal } from '@aepkit/access/internal';
import { requestInfo } from '@aepkit/binding';
import type { ServiceWorkers } from '@aepkit/plugin/internal';

import { callPlugin } from './call-plugin.js';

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

  /** We never install a worker locally, so another program can't hide one by reusing our path. */
  isOwn(request: IncomingMessage): boolean {
    return this.#paths.has(request.url ?? '') && !isLocal(requestInfo(request));
  }

  /** Rejects if a listener fails, so that the browser reports the worker again. */
  async reportForeign(request: IncomingMessage): Promise<void> {
    const info = requestInfo(request);
    this.#access.checkOrigin(info);
    // Listeners sign browsers out, and this request is unauthenticated, so it has to be local.
    if (!isLocal(info)) return;
    for (const listener of this.#listeners) {
      await callPlugin('plugin-failed', 'a plugin failed to handle a foreign service worker', () =>
        listener(request.headers.host ?? ''),
      );
    }
  }
}

// Keeps each request that waits for a decision unredacted in memory, so that people see what they
// allow.
import { mayAccessSender, OWNER, type Principal } from '@aepkit/access';
import { ROUTES } from '@aepkit/api';
import type { AddRoute } from '@aepkit/api/server';
import type { AepEvent } from '@aepkit/envelope';
import type { Preview } from '@aepkit/preview';

import { mayPreview } from './allow-rights.js';
import { requestKey } from './held-requests.js';
import { withFileInfo } from './preview-files.js';

interface Wait {
  readonly request: AepEvent;
  /** Resolves when the wait ends. */
  readonly result: Promise<unknown>;
}

interface Entry {
  readonly preview: Preview;
  /** Sender of the request. */
  readonly sender: string;
}

/** The previews of pending approvals. Those who add them limit their number. */
export class Previews {
  readonly #entries = new Map<string, Entry>();

  /** Remembers a preview until its approval ends. */
  add({ request, result }: Wait, entry: Entry): void {
    const key = requestKey(request);
    this.#entries.set(key, entry);
    void result.then(() => {
      // A hook command that has reconnected may have replaced the entry.
      if (this.#entries.get(key) === entry) this.#entries.delete(key);
    });
  }

  /** Returns the preview of a request, or undefined if it does not wait here for the caller. */
  async read(caller: Principal, session: string, id: string): Promise<Preview | undefined> {
    const entry = this.#entries.get(requestKey({ session, id }));
    if (entry === undefined || !mayAccessSender(caller, entry.sender)) return undefined;
    // The paths of other senders are not those of this machine, and must not probe its files.
    return entry.sender === OWNER ? await withFileInfo(entry.preview) : entry.preview;
  }
}

/** Adds `GET /api/preview`. Without `previews`, no request has one. */
export function previewRoute(api: AddRoute, previews?: Previews): void {
  api(
    ROUTES['GET /api/preview'],
    async ({ session = '', event = '' }, caller) => {
      const preview = mayPreview(caller) ? await previews?.read(caller, session, event) : undefined;
      return { preview: preview ?? null };
    },
    { obeysSenders: true },
  );
}

// Nobody allows what they cannot see. This file has the whole input of the calls that wait, and the
// rule for who may allow them.
import { mayAccessSender, OWNER, type Principal } from '@aepkit/access';
import { ROUTES } from '@aepkit/api';
import { type AddRoute, mayReadContent } from '@aepkit/api/server';
import type { AepEvent } from '@aepkit/envelope';
import { findAllowProblem, findRule, type Preview } from '@aepkit/preview';
import { shownIn } from '@aepkit/taxonomy';

import type { PendingApproval } from './approvals.js';
import { requestKey } from './held-requests.js';
import { withFileInfo } from './preview-files.js';

interface Entry {
  readonly preview: Preview;
  /** Sender of the hook call. */
  readonly sender: string;
}

/** The previews of pending approvals. Their limit is that of the approvals. */
export class Previews {
  readonly #entries = new Map<string, Entry>();

  /** Remembers a preview until its approval ends. */
  add({ request, result }: PendingApproval, entry: Entry): void {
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

/** Returns why a sender may not allow a request, and where to allow it. Undefined if it may. */
export function checkAllow(request: AepEvent, sender: Principal): string | undefined {
  // A request says nothing at the level `none`, or if an older hook command has reduced it.
  return findAllowProblem(shownIn(request.data) ?? 'terminal', mayPreview(sender));
}

/** Returns why a sender may not choose "Always allow". Undefined if it may. */
export function checkRule(request: AepEvent, sender: Principal): string | undefined {
  // A notification and a central collector may have shown the option without its label.
  if (findRule(request.data) !== undefined && mayPreview(sender)) {
    return checkAllow(request, sender);
  }
  return "the rule is not shown here. Choose it in the agent's terminal, or in aepkit on the agent's machine";
}

/** A token for some agents or sessions cannot use the API, so it sees only stored Events. */
function mayPreview(caller: Principal): boolean {
  const { agent, session } = caller.only ?? {};
  return mayReadContent(caller) && agent === undefined && session === undefined;
}

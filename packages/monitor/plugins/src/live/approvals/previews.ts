// A pending request stays in memory unredacted, so that users can see what they're allowing.
import { mayAccessSender, OWNER } from '@aepkit/access';
import type { Hub } from '@aepkit/hub';
import { ROUTES } from '@aepkit/model/api';
import type { AddRoute } from '@aepkit/model/api/server';
import type { Preview } from '@aepkit/model/preview';

import { mayPreview } from './allow-rights.js';
import { withFileInfo } from './preview-files.js';

export interface HeldPreview {
  readonly preview: Preview;
  readonly sender: string;
  /** Where the session was started, if it runs on this machine. */
  readonly folder?: string | undefined;
}

export interface PreviewSource {
  findPreview(session: string, request: string): HeldPreview | undefined;
}

interface PreviewDeps {
  readonly api: AddRoute;
  readonly hub: Hub;
  /** What this monitor writes into the `held_by` of its hooks' requests. */
  readonly instance: string;
}

/** Serves previews, and has the hub accept an Allow from those who can load them. */
export function servePreviews(
  { api, hub, instance }: PreviewDeps,
  sources: readonly PreviewSource[],
): void {
  const { hiddenQuestions } = hub;
  function find(session: string, id: string): HeldPreview | undefined {
    const [held] = sources.flatMap((source) => source.findPreview(session, id) ?? []);
    // This one was whole until the monitor redacted it.
    const altered = hiddenQuestions.find(session, id);
    return (
      held ??
      (altered && { sender: altered.sender, preview: { blocks: [], request: altered.request } })
    );
  }

  hiddenQuestions.hasPreview = ({ session = '', id, data }, caller) =>
    // A hook brings its preview along when it reconnects, and its decision waits for that.
    mayPreview(caller) && (data?.held_by === instance || find(session, id) !== undefined);

  api(
    ROUTES['GET /api/preview'],
    async ({ session = '', event = '' }, caller) => {
      const held = find(session, event);
      if (held === undefined || !mayPreview(caller) || !mayAccessSender(caller, held.sender)) {
        return { preview: null };
      }
      // Other senders' paths aren't local, and must not be used to probe this machine's files.
      const { preview, sender, folder } = held;
      return { preview: sender === OWNER ? await withFileInfo(preview, folder) : preview };
    },
    { obeysSenders: true },
  );
}

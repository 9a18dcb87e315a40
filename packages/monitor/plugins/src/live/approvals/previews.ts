// A pending request stays in memory unredacted, so that users can see what they're allowing.
import { mayAccessSender, OWNER } from '@aepkit/access';
import type { Redaction } from '@aepkit/endpoint/plugins';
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

/** The questions that were whole until this monitor removed their secrets. */
export function alteredQuestions(redaction: Pick<Redaction, 'findQuestion'>): PreviewSource {
  return {
    findPreview(session, id) {
      const found = redaction.findQuestion(session, id);
      return found && { preview: { blocks: [], request: found.request }, sender: found.sender };
    },
  };
}

export function previewRoute(api: AddRoute, sources: readonly PreviewSource[]): void {
  api(
    ROUTES['GET /api/preview'],
    async ({ session = '', event = '' }, caller) => {
      const [held] = sources.flatMap((source) => source.findPreview(session, event) ?? []);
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

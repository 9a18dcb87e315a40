import { describeWant, findToolAction, readPermission } from '@aepkit/model/activity';
import { describeBlocks, type Preview, withRealText } from '@aepkit/model/preview';
import { shownIn } from '@aepkit/taxonomy/internal';
import { ownString } from '@aepkit/utils';
import { useRef } from 'preact/hooks';

import { now, type SessionRequest } from '../data/live.js';
import { useLoad } from '../data/load.js';
import { isPaired } from '../data/source.js';

const RETRY_MS = 1000;

/** Whether the request can be answered from this browser, rather than only in the terminal. */
export function mayDecide({ respondVia, expiresAt }: SessionRequest): boolean {
  return respondVia === 'control' && isPaired() && (expiresAt === null || now.value < expiresAt);
}

/** Loads a request's preview. Returns undefined until it has loaded, or null if there isn't one. */
export function usePreview(
  request: SessionRequest,
  isEnabled: boolean,
): Preview | null | undefined {
  const { session, event } = request;
  const firstPreview = useRef<Preview | undefined>(undefined);
  // Keep polling, since a preview arrives after its request, and is resent after a restart.
  const isMissing = firstPreview.current === undefined && shownIn(request.payload) === 'preview';
  const { data, error } = useLoad(
    'GET /api/preview',
    isEnabled && session !== undefined ? { session, event } : undefined,
    { revision: isMissing && Math.floor(now.value / RETRY_MS) },
  );
  // Keep the first preview, so that the card can't change while the user is reading it.
  firstPreview.current ??= data?.preview ?? undefined;
  const hasResponse = data !== undefined || error !== undefined;
  return firstPreview.current ?? (hasResponse ? null : undefined);
}

/** Replaces a request's redacted text with the original from its preview. */
export function toUnredactedRequest(
  stored: SessionRequest,
  preview: Preview | null | undefined,
): SessionRequest {
  if (!preview || stored.payload === null) return stored;
  const payload = withRealText(stored.payload, preview);
  const prompt = ownString(preview.request, 'prompt');
  if (stored.kind !== 'permission' || prompt === undefined) return { ...stored, payload };
  // With blocks, the prompt is only the heading above them.
  const { what, why } = readPermission(preview.blocks.length > 0 ? `${prompt}\n` : prompt);
  return { ...stored, payload, command: what, reason: why };
}

/** Returns `create`, `replace` or `delete`, if a call does that to all of its files. */
export function findFileVerb(preview: Preview | null | undefined): string | undefined {
  const files = preview?.blocks.filter(({ type }) => type !== 'argument') ?? [];
  return ['create', 'replace', 'delete'].find(
    (verb) => files.length > 0 && files.every(({ type }) => type === verb),
  );
}

const COMMAND_TITLE = 'Allow this command?';

/** Returns a card's title, falling back to the tool's name if there's no preview. */
export function getCardTitle(request: SessionRequest, preview: Preview | null | undefined): string {
  const blocks = request.kind === 'permission' ? (preview?.blocks ?? []) : [];
  const title = describeBlocks(blocks);
  const { verb, object } = describeWant(request);
  if (request.command !== null && findToolAction(request.tool ?? '') === 'command') {
    return title ?? COMMAND_TITLE;
  }
  return title ?? `${verb} ${object}`.trim();
}

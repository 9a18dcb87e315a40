import { readPermission } from '@aepkit/activity';
import { type Block, type BlockType, type Preview, withRealText } from '@aepkit/preview';
import { shownIn } from '@aepkit/taxonomy';
import { ownString } from '@aepkit/utils';
import { useRef } from 'preact/hooks';

import { now, type Question } from '../live.js';
import { useLoad } from '../load.js';

const RETRY_MS = 1000;

/**
 * Loads the preview of a question, if this browser may answer it. Returns null if the collector
 * has none, and undefined while that is unknown.
 */
export function usePreview(question: Question, mayDecide: boolean): Preview | null | undefined {
  const { session, event } = question;
  const found = useRef<Preview | undefined>(undefined);
  // A program sends its preview after its question, and again after a restart, as hooks do.
  const isMissing = found.current === undefined && shownIn(question.question) === 'preview';
  const { data, error } = useLoad(
    'GET /api/preview',
    mayDecide && session !== undefined ? { session, event } : undefined,
    { revision: isMissing && Math.floor(now.value / RETRY_MS) },
  );
  // The first one stays, so that the card never changes under the eyes of its reader.
  found.current ??= data?.preview ?? undefined;
  const hasResponse = data !== undefined || error !== undefined;
  return found.current ?? (hasResponse ? null : undefined);
}

/** Returns a question with the unredacted text of its preview. */
export function toRealQuestion(stored: Question, preview: Preview | null | undefined): Question {
  if (!preview || stored.question === null) return stored;
  const question = withRealText(stored.question, preview);
  const prompt = ownString(preview.request, 'prompt');
  if (stored.kind !== 'permission' || prompt === undefined) return { ...stored, question };
  // With blocks, the prompt is only the heading above them.
  const { what, why } = readPermission(preview.blocks.length > 0 ? `${prompt}\n` : prompt);
  return { ...stored, question, command: what, reason: why };
}

const ACTIONS: Partial<Record<BlockType, string>> = {
  command: 'wants to run a command',
  edit: 'wants to edit a file',
  patch: 'wants to edit a file',
  write: 'wants to write a file',
  create: 'wants to create a file',
  replace: 'wants to replace a file',
  delete: 'wants to delete a file',
  plan: 'has a plan',
};

/** Returns what blocks do: `wants to edit a file`. Undefined if they are only arguments. */
export function describeAction(blocks: readonly Block[]): string | undefined {
  const actions = blocks.flatMap(({ type }) => ACTIONS[type] ?? []);
  return actions.length > 1 ? `wants to change ${actions.length} files` : actions[0];
}

import { type FileDiff, shareDiffs } from '@aepkit/activity/stored-edits';
import { vendorEvent } from '@aepkit/activity/vendor-events';

import type { HookEvent } from './hook-event.js';

/**
 * Returns `x.{agent}.tool.diffs`, for a transcript that knows more about the edits of a call than
 * hooks do. It is stored only if a hook has reported that call.
 */
export function diffsEvent(
  agent: string,
  tool: { readonly name: string; readonly call_id: string },
  diffs: readonly FileDiff[],
): HookEvent {
  const data = { tool, diffs: shareDiffs(diffs) };
  return { ...vendorEvent(agent, 'tool.diffs', data), subject: tool.name };
}

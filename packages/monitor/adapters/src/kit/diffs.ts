import { type FileDiff, shareDiffs } from '@aepkit/model/activity/stored-edits';
import { vendorEvent } from '@aepkit/model/activity/vendor-events';

import type { HookEvent } from './hook-event.js';

/**
 * Returns `x.{agent}.tool.diffs`, for transcripts that describe a call's edits in more detail than
 * hooks do. It's only stored if a hook reported that call.
 */
export function diffsEvent(
  agent: string,
  tool: { readonly name: string; readonly call_id: string },
  diffs: readonly FileDiff[],
): HookEvent {
  const data = { tool, diffs: shareDiffs(diffs) };
  return { ...vendorEvent(agent, 'tool.diffs', data), subject: tool.name };
}

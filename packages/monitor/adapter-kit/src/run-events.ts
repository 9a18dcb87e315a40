// Runs whose start or end is not as simple as one prompt and one `Stop`.
import type { HookCall } from './hook-call.js';
import type { HookEvent } from './hook-event.js';

/** Subject of a `run.end_proposed` while a subagent works in the background. */
export const BACKGROUND = 'background';
/** Subject of the `run.started` of a compaction that a person has asked for. */
export const COMPACTION = 'compaction';
/** Subject of the `run.started` of a run that the agent has started without a hook call. */
export const UNANNOUNCED = 'unannounced';
/** Subject and `reason` of the `run.failed` of a run whose agent has vanished. */
export const CRASHED = 'crashed';

/** Maps `Stop`, in the form that Claude Code has introduced. */
export function stopEvent(call: HookCall): HookEvent {
  return {
    type: 'run.finished',
    data: { summary: call.text('last_assistant_message'), reason: call.token('stop_reason') },
    isRepeated: call.flag('stop_hook_active'),
  };
}

/**
 * Maps `PreCompact`. A compaction that a person has asked for is a run, which ends with
 * `session.compacted`. Any other one is part of a run.
 */
export function compactionEvent(call: HookCall): HookEvent | undefined {
  if (call.token('trigger') !== 'manual') return undefined;
  return {
    type: 'run.started',
    subject: COMPACTION,
    data: { trigger: 'user', prompt: '/compact' },
  };
}

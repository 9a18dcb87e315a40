// The Events that end a run, and runs that don't simply start with a prompt.
import { vendorEvent } from '@aepkit/model/activity/vendor-events';

import type { HookCall } from './hook-call.js';
import type { HookEvent } from './hook-event.js';

/** The `run.end_proposed` subject while a subagent is working in the background. */
export const BACKGROUND = 'background';
/** The `run.started` subject for a manual compaction. */
export const COMPACTION = 'compaction';
/** The `run.started` subject for a run that began without a hook call. */
export const UNANNOUNCED = 'unannounced';
/** The `run.failed` subject and `reason` when the agent's process has died. */
export const CRASHED = 'crashed';

/** Maps a Claude Code-style `Stop` hook. */
export function stopEvent(call: HookCall): HookEvent {
  return {
    type: 'run.finished',
    data: { summary: call.text('last_assistant_message'), reason: call.token('stop_reason') },
    isRepeated: call.flag('stop_hook_active'),
  };
}

/** Returns the end of a run that failed, which also ends its calls. */
export function failureEvent(message: string | undefined, type?: string): HookEvent {
  const data = { reason: 'error', error: { type, message } };
  return { type: 'run.failed', data, endsCalls: true };
}

/** Returns `x.{agent}.run.answer`, for an answer that the run's end doesn't carry. */
export function answerEvent(agent: string, summary: string | undefined): HookEvent {
  return { ...vendorEvent(agent, 'run.answer', { summary }), isContent: true };
}

/**
 * Maps `PreCompact`. A manual compaction is a run of its own, which ends with `session.compacted`.
 * An automatic one is part of the current run.
 */
export function compactionEvent(call: HookCall): HookEvent | undefined {
  if (call.token('trigger') !== 'manual') return undefined;
  return {
    type: 'run.started',
    subject: COMPACTION,
    data: { trigger: 'user', prompt: '/compact' },
  };
}

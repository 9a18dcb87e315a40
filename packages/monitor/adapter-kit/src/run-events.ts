// Vendor types for a run whose end is not as simple as one `Stop`. Each constant is the end of a
// type `x.{agent}.…`.
import type { HookCall } from './hook-call.js';
import type { HookEvent } from './hook-event.js';

/**
 * The agent has stopped, but another hook or a subagent may make it continue. It has the data of
 * the `run.finished` that follows if nothing does.
 */
export const PROPOSED_END = 'run.end_proposed';
/** Subject of a {@link PROPOSED_END} while a subagent works in the background. */
export const BACKGROUND = 'background';
/**
 * An answer of a run besides the one in `run.finished`, with the same data. Before the end, the
 * agent has continued after this answer. After the end, this is its last answer.
 */
export const OTHER_ANSWER = 'run.answer';
/** A notice has continued the run. The subject is the name that the agent uses for it from now. */
export const CONTINUED = 'run.continued';
/** Subject of the `run.started` of a compaction that a person has asked for. */
export const COMPACTION = 'compaction';
/** Subject of the `run.started` of a run that the agent has started without a hook call. */
export const UNANNOUNCED = 'unannounced';
/** Subject and `reason` of the `run.failed` of a run whose agent has vanished. */
export const CRASHED = 'crashed';
/** The prompt of an {@link UNANNOUNCED} run, if a hook call of the run came before its text. */
export const LATE_PROMPT = 'run.prompt';
/** The agent works outside of any run, as on a shell command that a person has typed. */
export const BUSY = 'session.busy';
/** The work of {@link BUSY} has ended, and has not led to a run. */
export const IDLE = 'session.idle';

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

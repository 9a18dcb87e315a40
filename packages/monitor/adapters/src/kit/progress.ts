// To-do items and retries, mapped as in AEP-0002 Annex A.
import type { HookEvent } from './hook-event.js';

/** Returns the Event for a to-do item that was added or completed. */
export function taskEvent(
  change: 'planned' | 'completed',
  id: string | undefined,
  title: string | undefined,
): HookEvent {
  const status = change === 'completed' ? change : undefined;
  return { type: `progress.task.${change}`, subject: id, data: { task: { id, title }, status } };
}

/** Returns the Event for a failed model request that will be retried. */
export function retryEvent(attempt: number | undefined, message: string | undefined): HookEvent {
  return { type: 'progress.status', subject: 'retry', data: { phase: 'retry', attempt, message } };
}

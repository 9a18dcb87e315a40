// Steps of a to-do list and retries, as Annex A of AEP-0002 maps them.
import type { HookEvent } from './hook-event.js';

/** Returns the Event for a step that was added to a to-do list, or has been completed. */
export function taskEvent(
  change: 'planned' | 'completed',
  id: string | undefined,
  title: string | undefined,
): HookEvent {
  const status = change === 'completed' ? change : undefined;
  return { type: `progress.task.${change}`, subject: id, data: { task: { id, title }, status } };
}

/** Returns the Event for a request to the model that has failed, and will be sent again. */
export function retryEvent(attempt: number | undefined, message: string | undefined): HookEvent {
  return { type: 'progress.status', subject: 'retry', data: { phase: 'retry', attempt, message } };
}

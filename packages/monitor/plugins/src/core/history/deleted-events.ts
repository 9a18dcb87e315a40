import { attributesOf } from '@aepkit/envelope/internal';
import type { History } from '@aepkit/history';
import type { Host } from '@aepkit/plugin';

/**
 * Records the Events that the history drops because their session was deleted. Their sender is told
 * that they were accepted, so that it won't retry. This is a spot check of a commit's first
 * duplicate, one at a time. Returns a function that stops it.
 */
export function reportDeletedEvents(history: History, ignored: Host['ignored']): () => void {
  let isChecking = false;
  return history.onCommit(({ events, admissions, senders }) => {
    const index = admissions.indexOf('duplicate');
    const first = events[index];
    if (first === undefined || isChecking) return;
    const { source, id, session } = attributesOf(first);
    const report = (): void =>
      ignored.add({
        sender: senders?.[index] ?? 'unknown',
        unit: 'Event',
        count: events.filter(
          (each, at) => admissions[at] === 'duplicate' && attributesOf(each).session === session,
        ).length,
        reason: 'skipped: the session was deleted, so only newer Events are stored',
      });

    isChecking = true;
    void history
      .event(source, id)
      .then((original) => original ?? report())
      .catch(() => undefined)
      .finally(() => {
        isChecking = false;
      });
  });
}

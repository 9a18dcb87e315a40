import { deriveIdempotencyKey, isDerivedKey } from '@aepkit/adapters/kit';
import type { AepEvent } from '@aepkit/envelope';

/** Returns a step's idempotency key, from which its Event ids are derived. */
export function toStepIdempotencyKey(agent: string, step: string): string {
  return deriveIdempotencyKey(`${agent} ${step}`);
}

/** Returns whether an Event came from a transcript. */
export function isImported({ id }: AepEvent): boolean {
  return isDerivedKey(id);
}

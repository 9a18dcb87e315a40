import { deriveIdempotencyKey, isDerivedKey } from '@aepkit/adapters/kit';
import type { AepEvent } from '@aepkit/envelope';

/** Returns a step's idempotency key, from which its Event ids are derived. */
export function toStepIdempotencyKey(agent: string, step: string): string {
  return deriveIdempotencyKey(`${agent} ${step}`);
}

/** Returns the idempotency key of a step whose id is only unique within its session. */
export function toLocalKey(idempotencyKey: string, session: string | undefined): string {
  return deriveIdempotencyKey(`${idempotencyKey} ${session}`);
}

/** Returns whether an Event came from a transcript. */
export function isImported({ id }: AepEvent): boolean {
  return isDerivedKey(id);
}

import { deriveIdempotencyKey } from '@aepkit/adapters/kit';
import type { AepEvent } from '@aepkit/envelope';

/** An id starts with a ten-character timestamp, which `deriveIdempotencyKey` sets to zero. */
const IMPORTED = /^0{10}/;

/** Returns a step's idempotency key, from which its Event ids are derived. */
export function toStepIdempotencyKey(agent: string, step: string): string {
  return deriveIdempotencyKey(`${agent} ${step}`);
}

/** Returns whether an Event came from a transcript. */
export function isImported({ id }: AepEvent): boolean {
  return IMPORTED.test(id);
}

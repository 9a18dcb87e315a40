import { deriveIdempotencyKey } from '@aepkit/adapter-kit';
import type { AepEvent } from '@aepkit/envelope';

/**
 * The first ten characters of an id are its time. Events from transcripts have zeros there: see
 * `deriveIdempotencyKey` in `@aepkit/adapter-kit`.
 */
const IMPORTED = /^0{10}/;

/** Returns the idempotency key of a step. The ids of its Events follow from it. */
export function toStepIdempotencyKey(agent: string, step: string): string {
  return deriveIdempotencyKey(`${agent} ${step}`);
}

/** Returns whether an Event was made from a line of a transcript. */
export function isImported({ id }: AepEvent): boolean {
  return IMPORTED.test(id);
}

import { type AepEvent, dedupeKey } from '@aepkit/envelope';

import { digest } from './bookmark.js';

/** Sums up a run of Events, so that an endpoint can tell whether its log has the very same. */
export interface Checksum {
  readonly count: number;
  readonly all: string;
  /** Resent commands and acks reach consumers, but aren't stored again. */
  readonly withoutControl: string;
}

export const EMPTY_CHECKSUM: Checksum = { count: 0, all: '', withoutControl: '' };

export function addToChecksum(
  { count, all, withoutControl }: Checksum,
  event: Pick<AepEvent, 'type' | 'source' | 'id'>,
): Checksum {
  const add = (sum: string): string => digest(`${sum} ${dedupeKey(event)}`);
  const isControl = event.type.startsWith('control.');
  return {
    count: count + 1,
    all: add(all),
    withoutControl: isControl ? withoutControl : add(withoutControl),
  };
}

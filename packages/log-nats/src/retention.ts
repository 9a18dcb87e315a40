// NATS applies the limits itself, so all we can do is set them, and watch the stream's start move.
import { chooseLimit, type Deletion, type KnownLimits } from '@aepkit/hub/durable';
import { formatLimit } from '@aepkit/hub/internal';
import { notify } from '@aepkit/utils';
import type { StreamConfig, StreamInfo } from '@nats-io/jetstream';
import { millis, nanos } from '@nats-io/transport-node';

import type { Settings } from './settings.js';

export type Limits = Pick<StreamConfig, 'max_age' | 'max_bytes' | 'duplicate_window'>;

export function toLimits({ retentionMs, maxBytes }: Settings): Limits {
  return {
    max_age: retentionMs === Infinity ? 0 : nanos(retentionMs),
    max_bytes: maxBytes === Infinity ? -1 : maxBytes,
    // Unused, but it can't be longer than `max_age`.
    duplicate_window: nanos(1000),
  };
}

/** Warns of limits that are lowered or removed, since that affects every process. */
export function warnOfChangedLimits(
  { max_age, max_bytes }: StreamConfig,
  { retentionMs, maxBytes }: Settings,
  onWarning: KnownLimits['onWarning'],
): void {
  const age = max_age === 0 ? Infinity : millis(max_age);
  chooseLimit('retentionMs', { given: retentionMs, recorded: age, onWarning });
  const bytes = max_bytes < 0 ? Infinity : max_bytes;
  chooseLimit('maxBytes', { given: maxBytes, recorded: bytes, onWarning });

  const removed = [
    ...(age < Infinity && retentionMs === Infinity ? [formatLimit('retentionMs', age)] : []),
    ...(bytes < Infinity && maxBytes === Infinity ? [formatLimit('maxBytes', bytes)] : []),
  ];
  if (removed.length === 0) return;
  notify(
    onWarning,
    `removing the stream's limit of ${removed.join(' and ')}. To keep a limit, set it in every process`,
  );
}

export function findFirst({ state }: StreamInfo): number {
  return state.messages === 0 ? state.last_seq + 1 : state.first_seq;
}

/** Returns what a limit has deleted between two looks at a stream. NATS doesn't say how much. */
export function findDeletion(before: StreamInfo, after: StreamInfo): Deletion | undefined {
  const { max_age, max_bytes, description } = after.config;
  const isSameStream = description === before.config.description;
  if (!isSameStream || findFirst(after) <= findFirst(before)) return undefined;
  const oldest = before.state.messages === 0 ? timeOf(before) : Date.parse(before.state.first_ts);
  const hasExpired = max_age > 0 && timeOf(after) - oldest >= millis(max_age);
  if (hasExpired) return { reason: 'age' };
  // Without a limit that explains it, an operator has purged the stream.
  return max_bytes < 0 ? undefined : { reason: 'bytes' };
}

/** NATS 2.9 doesn't send its time. */
function timeOf({ ts }: StreamInfo): number {
  return ts ? Date.parse(ts) : Date.now();
}

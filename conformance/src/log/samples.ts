// Events and names that a log may get wrong.
import { type AepEvent, type WireEvent, wireEvent } from '@aepkit/envelope';

/** Names that a pattern, a collation or an index may get wrong. Some are under others. */
export const AWKWARD_NAMES: readonly string[] = [
  '',
  '/1',
  '/a/b/c/d',
  '%_',
  `'"\\`,
  '\0',
  'É😀',
  'x'.repeat(700),
];

export function variant(wire: WireEvent, changes: Partial<AepEvent>): WireEvent {
  return wireEvent({ ...wire.event, ...changes });
}

/** An Event about an agent rather than a session (AEP-0001 §5.2). */
export function toHeartbeat({
  event: { session: _session, seq: _seq, ...event },
}: WireEvent): WireEvent {
  return wireEvent({ ...event, id: `${event.id}-heartbeat`, type: 'agent.heartbeat' });
}

/** An Event about a session, which has no position in it (AEP-0003 §5). */
export function toRouted({ event: { seq: _seq, ...event } }: WireEvent): WireEvent {
  return wireEvent({ ...event, type: 'attention.routed' });
}

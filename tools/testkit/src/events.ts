import { type AepEvent, type WireEvent, wireEvent } from '@aepkit/envelope';
import { defined } from '@aepkit/utils';

/** Attributes that differ from the default Event. `undefined` removes one. */
export type EventOverrides = Readonly<Record<string, unknown>>;

let counter = 0;

/**
 * Creates a valid Event, by default `tool.requested` of session `s1`. Ids are unique within the
 * process, and `seq` rises with each call.
 */
export function buildEvent(overrides: EventOverrides = {}): AepEvent {
  counter += 1;
  return defined({
    aep: '0.1',
    id: `e-${String(counter).padStart(6, '0')}`,
    type: 'tool.requested',
    time: '2026-01-01T00:00:00.000Z',
    source: 'aep://test/agent/a1/session/s1',
    agent: 'a1',
    session: 's1',
    seq: counter,
    data: { tool: { name: 'shell' } },
    ...overrides,
  });
}

/** Returns the Event of {@link buildEvent} together with its JSON text. */
export function buildWire(overrides: EventOverrides = {}): WireEvent {
  return wireEvent(buildEvent(overrides));
}

/** Creates `count` Events of one session. Their `seq` starts at `first`. */
export function buildSession(
  count: number,
  overrides: EventOverrides & { first?: number; session?: string } = {},
): WireEvent[] {
  const { first = 0, session = 's1', ...rest } = overrides;
  return Array.from({ length: count }, (_, index) =>
    buildWire({
      source: `aep://test/agent/a1/session/${encodeURIComponent(session)}`,
      session,
      ...rest,
      seq: first + index,
    }),
  );
}

import { parseEvent, type WireEvent } from '@aepkit/envelope';

import type { ReplayBuffer, Replayed, ReplayFrom, ReplayHint } from '../src/index.js';

/** Members that differ from the defaults. `undefined` removes one. */
export type Members = Readonly<Record<string, unknown>> & { readonly session?: string | undefined };

export const ALL = { type: 'all' } as const;

let made = 0;

/** A numbered Event of session `s`, with a new id of a fixed length, since tests count bytes. */
export function wire(members: Members = {}): WireEvent {
  made += 1;
  const { session = 's' } = members;
  return parseEvent(
    JSON.stringify({
      aep: '0.1',
      id: `e${String(made).padStart(8, '0')}`,
      type: 'tool.completed',
      time: '2026-01-01T00:00:00Z',
      source: `aep://h/${session}`,
      agent: 'a',
      session: 's',
      seq: 0,
      ...members,
    }),
  );
}

/** A command about a session: without a position, and with a source of its own. */
export function command(members: Members = {}): WireEvent {
  return wire({
    type: 'control.cancel',
    source: 'aep://h/console',
    seq: undefined,
    data: {},
    ...members,
  });
}

/** Admits Events of session `s` with these seqs. */
export function fill(
  buffer: ReplayBuffer,
  seqs: Iterable<number>,
  members: Members = {},
): WireEvent[] {
  return [...seqs].map((seq) => {
    const event = wire({ seq, ...members });
    buffer.admit(event);
    return event;
  });
}

export function range(from: number, to: number): number[] {
  return Array.from({ length: to - from + 1 }, (_, index) => from + index);
}

export function at(seq: number, session = 's', epoch = 0): ReplayFrom {
  return { type: 'positions', positions: [{ session, epoch, seq }] };
}

/**
 * One word per step: `id` or `epoch:seq` of an Event, `!session epoch:seq` of a marker, `.session`
 * of an end. `?` stands for a pending marker, `~` for one that depends on the next Event.
 */
export function word(step: Replayed): string {
  switch (step.type) {
    case 'event': {
      const { event } = step.wire;
      return event.seq === undefined ? event.id : `${event.epoch ?? 0}:${event.seq}`;
    }
    case 'exhausted':
      return `!${step.session} ${step.epoch}:${step.seq}`;
    case 'session-end':
      if (step.gap !== true) return `.${step.session}`;
      return `.${step.session}${step.after === undefined ? '?' : '~'}`;
  }
}

export function steps(
  buffer: ReplayBuffer,
  from: ReplayFrom,
  upTo: number = buffer.offset,
  hint?: ReplayHint,
): Replayed[] {
  // Stored Events are parsed when they are read, so compare plain objects.
  return [...buffer.replay(from, upTo, hint)]
    .flat()
    .map((step) =>
      step.type === 'event'
        ? { ...step, wire: { event: step.wire.event, json: step.wire.json } }
        : step,
    );
}

export function words(
  buffer: ReplayBuffer,
  from: ReplayFrom,
  upTo?: number,
  hint?: ReplayHint,
): string {
  return steps(buffer, from, upTo, hint).map(word).join(' ');
}

/** Like `words`, but with ids. */
export function ids(buffer: ReplayBuffer, from: ReplayFrom, upTo?: number): string[] {
  return steps(buffer, from, upTo).flatMap((step) =>
    step.type === 'event' ? step.wire.event.id : [],
  );
}

// The ways to close a pending request without a decision.
import type { HookAdapter } from '@aepkit/adapter-kit';
import { type AepEvent, createId, type WireEvent } from '@aepkit/envelope';

/** Creates the Events that close a request, at the next positions of its session. */
export type CloseRequest = (adapter: HookAdapter, request: AepEvent) => readonly WireEvent[];

/** The request timed out in aepkit, so the agent now asks in its terminal. */
export const expire: CloseRequest = (adapter, request) => {
  const { id, session = '', run } = request;
  return [
    adapter.createEvent(session, { type: 'attention.timeout', subject: id, run, cause: id }),
    ...askAgain(adapter, request, { replaces: id }),
  ];
};

/** No hook is waiting for the decision anymore, but the terminal is still asking. */
export const askInTerminal: CloseRequest = (adapter, request) => [
  withdraw(adapter, request),
  ...askAgain(adapter, request, { replaces: request.id }),
];

/** The decision never reached the agent. Without `replaces`, the user is notified again. */
export const askAfterLostAnswer: CloseRequest = (adapter, request) => [
  withdraw(adapter, request),
  ...askAgain(adapter, request, {}),
];

/** The user decided in the terminal. The agent doesn't tell us which way. */
export const closeAsAnsweredInTerminal: CloseRequest = (adapter, { id, session = '', run }) => {
  const answered = adapter.createEvent(session, {
    type: 'attention.answered',
    subject: id,
    run,
    cause: id,
    data: { answer: {}, via: 'oob' },
  });
  const resolved = adapter.createEvent(session, {
    type: 'attention.resolved',
    subject: id,
    run,
    cause: answered.event.id,
    data: { resolution: 'answered' },
  });
  return [answered, resolved];
};

function withdraw(adapter: HookAdapter, { id, session = '', run }: AepEvent): WireEvent {
  const data = { resolution: 'auto' };
  return adapter.createEvent(session, {
    type: 'attention.resolved',
    subject: id,
    run,
    cause: id,
    data,
  });
}

/**
 * Repeats a request at its original capture level, marked `oob` (out of band) because aepkit can no
 * longer answer it. `replaces` tells consumers that it isn't a new request.
 */
function askAgain(
  adapter: HookAdapter,
  request: AepEvent,
  members: { readonly replaces?: string },
): readonly WireEvent[] {
  const copy = { ...request, id: createId(), time: new Date().toISOString() };
  if (request.data !== undefined) {
    const { expires_at: _expiresAt, held_by: _heldBy, ...payload } = request.data;
    copy.data = { ...payload, respond_via: ['oob'], ...members };
  }
  return adapter.append(request.session ?? '', [copy]);
}

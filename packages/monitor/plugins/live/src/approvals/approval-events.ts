// The Events that end a pending approval without a decision.
import type { HookAdapter } from '@aepkit/adapter-kit';
import { type AepEvent, createId, type WireEvent } from '@aepkit/envelope';

/** Creates the Events that close a request, at the next positions of its session. */
export type CloseRequest = (adapter: HookAdapter, request: AepEvent) => readonly WireEvent[];

/** The time for an answer from elsewhere is up, and the agent asks in its terminal. */
export const expire: CloseRequest = (adapter, request) => {
  const { id, session = '', run } = request;
  return [
    adapter.createEvent(session, { type: 'attention.timeout', subject: id, run, cause: id }),
    ...askAgain(adapter, request, { replaces: id }),
  ];
};

/** No hook waits for the answer any more, but the terminal still asks. */
export const askInTerminal: CloseRequest = (adapter, request) => [
  withdraw(adapter, request),
  ...askAgain(adapter, request, { replaces: request.id }),
];

/** The answer that was sent has not arrived. That is news, so the new request replaces none. */
export const askAfterLostAnswer: CloseRequest = (adapter, request) => [
  withdraw(adapter, request),
  ...askAgain(adapter, request, {}),
];

/** The person has decided in the terminal. We do not learn how. */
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
 * Returns a copy of a request at its own capture level. Its `oob` (out of band) says that aepkit
 * cannot answer it. `replaces` tells consumers that the request is not a new one.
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

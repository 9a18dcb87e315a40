// The ways to close a pending request without a decision.
import type { HookAdapter } from '@aepkit/adapters/kit';
import { type AepEvent, createId, type WireEvent } from '@aepkit/envelope';

/** Creates the Events that close a request, at the next positions of its session. */
export type CloseRequest = (adapter: HookAdapter, request: AepEvent) => readonly WireEvent[];

/** The request timed out in aepkit, so the agent now asks in its terminal. */
export const expire: CloseRequest = (adapter, request) => [
  createFollowUp(adapter, request, { type: 'attention.timeout' }),
  ...askAgain(adapter, request, { replaces: request.id }),
];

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
export const closeAsAnsweredInTerminal: CloseRequest = (adapter, request) => {
  const data = { answer: {}, via: 'oob' };
  const answered = createFollowUp(adapter, request, { type: 'attention.answered', data });
  const draft = { type: 'attention.resolved', data: { resolution: 'answered' } };
  return [answered, createFollowUp(adapter, request, { ...draft, cause: answered.event.id })];
};

function withdraw(adapter: HookAdapter, request: AepEvent): WireEvent {
  const data = { resolution: 'auto' };
  return createFollowUp(adapter, request, { type: 'attention.resolved', data });
}

function createFollowUp(
  adapter: HookAdapter,
  { id, session = '', run }: AepEvent,
  draft: Parameters<HookAdapter['createEvent']>[1],
): WireEvent {
  return adapter.createEvent(session, { subject: id, run, cause: id, ...draft });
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

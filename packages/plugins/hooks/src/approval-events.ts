// The Events that end a pending approval.
import type { EventDraft, HookAdapter } from '@aepkit/adapter-kit';
import type { AepEvent, JsonObject, WireEvent } from '@aepkit/envelope';

/** Creates the Events that close a request, at the next positions of its session. */
export type CloseRequest = (adapter: HookAdapter, request: AepEvent) => readonly WireEvent[];

/**
 * The agent asks in its terminal now, so there is a new request. Its `oob` (out of band) says that
 * aepkit cannot answer it.
 */
export const askInTerminal: CloseRequest = (adapter, request) => {
  const { id, session = '', subject, run, cause, data } = request;
  const { expires_at: _, ...question } = data ?? {};
  return [
    adapter.createEvent(session, { type: 'attention.timeout', subject: id, run, cause: id }),
    adapter.createEvent(session, {
      type: 'attention.requested',
      subject,
      run,
      cause,
      ...(data === undefined ? {} : { data: { ...question, respond_via: ['oob'] } }),
    }),
  ];
};

/** The person has decided in the terminal. We do not learn how. */
export const closeAsAnsweredInTerminal: CloseRequest = (adapter, request) =>
  closeAsAnswered(adapter, request, {
    answered: { cause: request.id, data: { answer: {}, via: 'oob' } },
  });

/** Returns the Events that close a request with the answer of a command. */
export function closeAsAnsweredByCommand(
  adapter: HookAdapter,
  request: AepEvent,
  { command, answer }: { readonly command: AepEvent; readonly answer: JsonObject },
): readonly WireEvent[] {
  const latencyMs = Math.max(0, Math.round(Date.now() - Date.parse(request.time)));
  return closeAsAnswered(adapter, request, {
    answered: { cause: command.id, data: { answer, by: command.agent, via: 'control' } },
    resolved: { latency_ms: latencyMs },
  });
}

interface AnswerDetails {
  /** Parts of `attention.answered`. */
  readonly answered: Pick<EventDraft, 'cause' | 'data'>;
  /** More data for `attention.resolved`. */
  readonly resolved?: JsonObject;
}

function closeAsAnswered(
  adapter: HookAdapter,
  { id, session = '', run }: AepEvent,
  details: AnswerDetails,
): readonly WireEvent[] {
  const answered = adapter.createEvent(session, {
    type: 'attention.answered',
    subject: id,
    run,
    ...details.answered,
  });
  const resolved = adapter.createEvent(session, {
    type: 'attention.resolved',
    subject: id,
    run,
    cause: answered.event.id,
    data: { resolution: 'answered', ...details.resolved },
  });
  return [answered, resolved];
}

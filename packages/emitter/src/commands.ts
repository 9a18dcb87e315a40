import { type AckDraft, checkAnswer, createInbox, type Decision, type Inbox, type Rejection } from '@aepkit/control';
import type { AepEvent, JsonObject, WireEvent } from '@aepkit/envelope';
import { defined, ignoreErrors, utf8Length } from '@aepkit/envelope/internal';

import type { CheckedAnswer, CommandDecision, CommandSession } from './emission.js';
import { EmitterError } from './errors.js';
import { readEmission } from './event-maker.js';
import type { EmitterSettings } from './options.js';
import type { OwnedSession } from './session.js';
import type { TransportPeer } from './transport.js';

/** Functions of an emitter that its command inbox needs. */
export interface CommandHost {
  /** Returns a session of this emitter, also an ended one. */
  owned(session: string): OwnedSession | undefined;
}

/**
 * Creates the inbox for commands. Each command is decided once and acked with the next position of the session. If a command arrives again, the
 * same ack is sent again (AEP-0004 §3). Returns undefined if the emitter accepts no commands.
 */
export function commandInbox(settings: EmitterSettings, host: CommandHost): Inbox | undefined {
  const { accepts, onCommand, ackWindowMs, onIssue } = settings;
  if (accepts === undefined || onCommand === undefined) return undefined;
  const session = (name: string | undefined): OwnedSession => {
    const owned = name === undefined ? undefined : host.owned(name);
    if (owned === undefined) throw new Error('the session was released');
    return owned;
  };
  /** Requests whose answers are being executed. */
  const answering = new WeakSet<object>();
  return createInbox({
    accepts,
    ackWindowMs,
    // As for any Event, content above the ceiling is removed.
    capture: 'full',
    owns: (name) => host.owned(name) !== undefined,
    decide: (command) => {
      const owned = session(command.session);
      const fit = commandFit(command, owned, answering);
      if (fit.type === 'rejected') return fit;
      const { respond } = fit;
      const prepare = (decision: CommandDecision): Decision => prepared(decision, { command, owned, respond, answering });
      const decision = onCommand(command, owned, respond);
      return decision instanceof Promise ? decision.then(prepare) : prepare(decision);
    },
    createAck: (draft) => session(draft.session).makeAck(draft.type, emissionOf(draft)).wire,
    emit: (ack) => session(ack.event.session).offerAck({ wire: ack, bytes: utf8Length(ack.json) }),
    onIncident: ({ error }) => ignoreErrors(() => onIssue?.({ type: 'command', error })),
    timers: settings.timers,
  });
}

/** Returns the description of the emitter for its transport, and the function that receives commands. */
export function peerOf(settings: EmitterSettings, inbox: Inbox | undefined): TransportPeer {
  const { agent } = settings;
  if (inbox === undefined) return { agent };
  return { agent, control: inbox.control, onCommand: (command: WireEvent) => void inbox.receive(command) };
}

function emissionOf({ cause, data }: AckDraft): { readonly cause: string; readonly late: true; readonly data?: object } {
  // An ack can come after the end: a cancel ends the session before a repeated command is answered.
  return { cause, late: true, ...(data === undefined ? {} : { data }) };
}

interface Asked {
  readonly command: AepEvent;
  readonly owned: OwnedSession;
  readonly respond: CheckedAnswer | undefined;
  readonly answering: WeakSet<object>;
}

function prepared(decision: CommandDecision, { command, owned, respond, answering }: Asked): Decision {
  if (decision.type !== 'accepted') return decision;
  const { execute } = decision;
  return {
    type: 'accepted',
    confirm: () => {
      const fit = commandFit(command, owned, answering);
      return fit.type === 'rejected' ? fit : undefined;
    },
    execute: async (ack) => {
      if (respond !== undefined) answering.add(respond.request);
      try {
        await execute?.(commandSession(command, owned, respond), ack.event);
      } finally {
        if (respond !== undefined) answering.delete(respond.request);
      }
    },
  };
}

/** Result of checking a command. */
type CommandFit = { readonly type: 'fits'; readonly respond?: CheckedAnswer } | Rejection;

/**
 * Checks whether a command matches its session: the answered request must be open and the answer valid, and a cancelled run must not have ended.
 * While an answer is being executed, another answer to the same request gets `busy`.
 */
function commandFit({ type, subject, run, data }: AepEvent, session: OwnedSession, answering: WeakSet<object>): CommandFit {
  if (session.ended) return invalid('the session has ended');
  if (type === 'control.cancel' && data?.scope === 'run' && session.lacksRun(run ?? '')) return invalid('run: no such run is open');
  if (type !== 'control.attention.respond') return { type: 'fits' };
  const request = session.request(subject);
  if (request === undefined) return invalid('subject: no such request is open');
  const { kind, options, fields } = request;
  const offered = defined({ kind, options, fields });
  const verdict = checkAnswer({ data: offered }, data?.answer);
  if (verdict.type === 'invalid') return invalid(verdict.detail);
  if (answering.has(request)) return { type: 'rejected', reason: 'busy', detail: 'another answer is being applied' };
  return { type: 'fits', respond: { request, answer: verdict.answer } };
}

function invalid(detail: string): Rejection {
  return { type: 'rejected', reason: 'invalid', detail };
}

function commandSession(command: AepEvent, session: OwnedSession, respond: CheckedAnswer | undefined): CommandSession {
  const linked = (emission: unknown): never => {
    const given = readEmission(emission as Parameters<typeof readEmission>[0]);
    return (given.cause === undefined ? { ...given, cause: command.id } : given) as never;
  };
  return {
    name: session.name,
    source: session.source,
    epoch: session.epoch,
    get ended() {
      return session.ended;
    },
    get openRequests() {
      return session.openRequests;
    },
    emit: (type, ...[emission]) => session.emit(type, linked(emission)),
    end: (emission) => session.end(linked(emission)),
    release: () => session.release(),
    settle() {
      if (respond === undefined) throw new EmitterError('unknown-request', 'the command answers none', { path: '$.subject' });
      const { request, answer } = respond;
      const attributes = { subject: request.id, ...(request.run === undefined ? {} : { run: request.run }) };
      // The ceiling may remove text and free text of forms.
      const data = { answer: answer as JsonObject, via: 'control' as const, by: command.agent };
      const cause = session.emit('attention.answered', { ...attributes, cause: command.id, data });
      session.emit('attention.resolved', { ...attributes, cause, data: { resolution: 'answered' } });
    },
  };
}

import type { AepEvent, WireEvent } from '@aepkit/envelope';
import { utf8Length } from '@aepkit/envelope/internal';
import { createInbox, type AckDraft, type Decision, type Inbox, type Rejection } from '@aepkit/control';

import { commandFit, type CheckedAnswer } from './command-fit.js';
import { commandSession, type CommandSession } from './command-session.js';
import { ignoreThrow } from './event-maker.js';
import type { EmitterSettings } from './options.js';
import type { OwnedSession, Session } from './session.js';
import type { TransportPeer } from './transport.js';

/** Decision of an agent about a command (AEP-0004 §3). */
export type CommandDecision =
  /**
   * The agent is going to try. `execute` runs once, after the ack. Events that it emits on its `session` have the command as their default cause.
   */
  | { readonly type: 'accepted'; readonly execute?: (session: CommandSession, ack: AepEvent) => void | Promise<void> }
  /** The agent declines. `detail` is only sent at the capture levels `redacted` and `full`. */
  | Rejection;

/**
 * Decides about a command for a session of the emitter. It is called once per command, even if the command arrives again. It must only decide: put
 * the work into `execute`. After four fifths of the ack window, the answer is `busy`, and the decision is ignored.
 *
 * The emitter itself answers `invalid` in these cases. It checks them again when it creates the ack:
 *
 * - The session has ended.
 * - A `control.attention.respond` does not match an open request (AEP-0002 §5.3, AEP-0008).
 * - A `control.cancel` names a run that has ended or is unknown.
 *
 * `respond` is the checked answer of a `control.attention.respond`.
 */
export type CommandHandler = (command: AepEvent, session: Session, respond?: CheckedAnswer) => CommandDecision | Promise<CommandDecision>;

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
  const { accepts, onCommand, ackWindowMs, onTrouble } = settings;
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
    onIncident: ({ error }) => ignoreThrow(() => onTrouble?.({ type: 'command', error })),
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

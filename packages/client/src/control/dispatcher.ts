// The target is the agent that receives a command. It has to answer with an ack within a time
// limit, the ack window.
import { type AepEvent, dedupeKey, type JsonObject, type WireEvent } from '@aepkit/envelope';
import { isAck } from '@aepkit/envelope/internal';
import { DEFAULT_ACK_WINDOW_MS } from '@aepkit/envelope/wire';
import type { FieldSpec } from '@aepkit/taxonomy';
import {
  after,
  BoundedMap,
  checkDuration,
  defined,
  own,
  ownString,
  type Resolvers,
  systemTimers,
  withResolvers,
} from '@aepkit/utils';

import { type CommandOutcome, REJECT_REASONS } from './acks.js';
import { type CommandAuthor, type CommandRequest, draftCommand } from './command.js';
import { createCorrelation, type Link, MAX_COMMANDS } from './correlation.js';
import { ControlError } from './errors.js';

/** Options of {@link createDispatcher}. */
export interface DispatcherOptions extends CommandAuthor {
  /**
   * Time after which a command without an ack counts as `timeout`, in milliseconds. `Infinity`:
   * never. Default: 10,000.
   */
  readonly ackWindowMs?: number;
}

/** A {@link CommandRequest} with expectations about the ack. */
export interface SendRequest extends CommandRequest {
  /**
   * `source` of the target, if known. Acks from others are reported as misrouted (AEP-0004 §4.5).
   */
  readonly target?: string;
  /** The target's ack window in milliseconds; see `parseAckWindow`. Default: the dispatcher's. */
  readonly ackWindowMs?: number;
}

/** A command that has to be sent now, because its ack window has started. */
export interface SentCommand {
  readonly id: string;
  /**
   * Subscribe to the session first so that you get the ack, then send this over an authenticated
   * WebSocket. For a retry, send it again unchanged.
   */
  readonly wire: WireEvent;
  /** Never rejects. */
  readonly outcome: Promise<CommandOutcome>;
}

/** What an Event means for one of this dispatcher's commands. */
export type Observation =
  /**
   * The ack. `late`: it arrived after a timeout or after an earlier copy was refused, and replaces
   * that result.
   */
  | {
      readonly type: 'ack';
      readonly command: string;
      readonly outcome: CommandOutcome;
      readonly late: boolean;
    }
  /** The same ack again. */
  | { readonly type: 'duplicate'; readonly command: string }
  /** An ack from another source, or a second one. It is not an answer (AEP-0004 §4.5). */
  | { readonly type: 'misrouted'; readonly command: string }
  /** An Event with the result of the command. */
  | { readonly type: 'outcome'; readonly command: string; readonly via: Link['via'] };

/** An `error` frame as received. */
export interface ErrorFrame {
  readonly cause?: unknown;
  readonly code?: unknown;
  readonly detail?: unknown;
}

interface TrackedCommand {
  readonly wire: WireEvent;
  readonly target: string | undefined;
  readonly windowMs: number;
  /** Latest outcome. Undefined while the command waits for one. */
  state?: CommandOutcome | undefined;
  result: Resolvers<CommandOutcome>;
  cancelTimeout?: () => void;
}

/**
 * Creates a command dispatcher. It doesn't open a connection, so pass it every Event from the
 * addressed sessions and every `error` frame from yours.
 * @throws RangeError for an invalid `ackWindowMs`.
 *
 * @example
 * const dispatcher = createDispatcher({ source: 'aep://host/agent/desk', agent: 'desk' });
 * const { wire, outcome } = dispatcher.respond(request, { option: 'allow' });
 * socket.send(wire);
 * if ((await outcome).type === 'timeout') socket.send(dispatcher.retry(wire.event.id).wire);
 */
export function createDispatcher(options: DispatcherOptions): Dispatcher {
  return new Dispatcher(options);
}

/** Creates commands and follows their results. */
export class Dispatcher {
  readonly #options: DispatcherOptions;
  readonly #windowMs: number;
  readonly #commands = new BoundedMap<TrackedCommand>(MAX_COMMANDS, {
    canEvict: ({ state }) => state !== undefined,
  });
  readonly #correlation = createCorrelation();
  #closed = false;

  constructor(options: DispatcherOptions) {
    this.#options = options;
    this.#windowMs = checkDuration('ackWindowMs', options.ackWindowMs ?? DEFAULT_ACK_WINDOW_MS);
  }

  /**
   * Creates a command. Send its `wire` immediately.
   * @throws ControlError `not-a-command`, `invalid-command`, `content-above-capture`,
   *   `too-many-commands` or `closed`.
   */
  command(type: string, request: SendRequest): SentCommand {
    this.#checkOpen();
    const wire = draftCommand(type, request, this.#options);
    const command: TrackedCommand = {
      wire,
      target: request.target,
      windowMs: checkDuration('ackWindowMs', request.ackWindowMs ?? this.#windowMs),
      result: withResolvers(),
    };
    if (!this.#commands.set(wire.event.id, command)) {
      throw new ControlError(
        'too-many-commands',
        `${MAX_COMMANDS} commands wait for their answer. Await some before you send more`,
      );
    }
    this.#correlation.push(wire.event);
    return this.#startWindow(command);
  }

  /**
   * Answers an `attention.requested` Event with `control.attention.respond`. Session, `subject`,
   * `cause` and target come from the request.
   * @throws ControlError like `command`.
   */
  respond(
    request: AepEvent,
    answer: JsonObject,
    { capture, ackWindowMs }: Pick<SendRequest, 'capture' | 'ackWindowMs'> = {},
  ): SentCommand {
    const { type, session, id } = request;
    if (type !== 'attention.requested' || session === undefined) {
      throw new ControlError('invalid-command', 'request: expected an attention.requested Event');
    }
    const fields = own(request.data, 'fields');
    const optional = defined({
      fields: Array.isArray(fields) ? (fields as readonly FieldSpec[]) : undefined,
      capture,
      ackWindowMs,
    });
    return this.command('control.attention.respond', {
      session,
      subject: id,
      cause: id,
      target: request.source,
      data: { answer },
      ...optional,
    });
  }

  /**
   * Returns the same command again: same `id`, same `source`, same bytes, but a new ack window
   * (AEP-0004 §2.3).
   * @throws ControlError `unknown-command` or `closed`.
   */
  retry(id: string): SentCommand {
    this.#checkOpen();
    const command = this.#commands.get(id);
    if (command === undefined) {
      throw new ControlError(
        'unknown-command',
        'there is no command with this id. Create a new command',
      );
    }
    // An answered command stays answered. Sending it again only makes the target send the ack
    // again.
    if (hasAck(command.state)) {
      return { id, wire: command.wire, outcome: Promise.resolve(command.state) };
    }
    return this.#startWindow(command);
  }

  /** Takes an Event from the addressed session. Order and duplicates don't matter. */
  observe(event: AepEvent): Observation | undefined {
    if (isAck(event.type)) return this.#observeAck(event);
    const link = this.#correlation.push(event);
    return link?.role === 'outcome' && this.#commands.has(link.command)
      ? { type: 'outcome', command: link.command, via: link.via }
      : undefined;
  }

  /**
   * Receives an `error` frame. Returns whether it is about a command of this dispatcher. Any code
   * ends the wait (AEP-0004 §4.2).
   */
  refused(frame: ErrorFrame): boolean {
    const command = this.#commands.get(ownString(frame, 'cause') ?? '');
    if (command === undefined) return false;
    // An ack of the target is final, whatever happened to a retry.
    if (hasAck(command.state) || command.state?.type === 'refused') return true;

    const code = ownString(frame, 'code') ?? 'unknown';
    const detail = ownString(frame, 'detail');
    this.#settle(command, defined({ type: 'refused', code, detail }));
    return true;
  }

  /**
   * Returns the result of a command so far, or `undefined` if there is none or the command is
   * unknown.
   */
  outcome(id: string): CommandOutcome | undefined {
    return this.#commands.get(id)?.state;
  }

  /** Times out all pending commands with `timeout`, and stops accepting new ones. */
  close(): void {
    this.#closed = true;
    for (const command of this.#commands.values()) {
      if (command.state === undefined) this.#settle(command, { type: 'timeout' });
    }
  }

  #checkOpen(): void {
    if (this.#closed) {
      throw new ControlError('closed', 'the dispatcher is closed. Create a new one');
    }
  }

  /** Starts an ack window, with a new promise if the previous one is settled. */
  #startWindow(command: TrackedCommand): SentCommand {
    command.cancelTimeout?.();
    if (command.state !== undefined) command.result = withResolvers();
    command.state = undefined;
    command.cancelTimeout = after(systemTimers, command.windowMs, () =>
      this.#settle(command, { type: 'timeout' }),
    );
    return { id: command.wire.event.id, wire: command.wire, outcome: command.result.promise };
  }

  #settle(command: TrackedCommand, outcome: CommandOutcome): void {
    command.cancelTimeout?.();
    command.state = outcome;
    // After a timeout the promise is settled already. A late ack then shows only in `outcome` and
    // `observe`.
    command.result.resolve(outcome);
  }

  #observeAck(ack: AepEvent): Observation | undefined {
    const command = this.#commands.get(ack.cause ?? '');
    if (command === undefined) return undefined;
    const { id, session } = command.wire.event;
    const before = command.state;
    const isFromTarget = command.target === undefined || ack.source === command.target;
    if (ack.session !== session || !isFromTarget) {
      return { type: 'misrouted', command: id };
    }
    if (hasAck(before)) {
      return {
        type: dedupeKey(before.ack) === dedupeKey(ack) ? 'duplicate' : 'misrouted',
        command: id,
      };
    }
    const outcome = toOutcome(ack);
    this.#settle(command, outcome);
    // After the checks above, so that an Event caused by a misrouted ack does not count as the
    // outcome of the command.
    this.#correlation.push(ack);
    return { type: 'ack', command: id, outcome, late: before !== undefined };
  }
}

function hasAck(
  state: CommandOutcome | undefined,
): state is Extract<CommandOutcome, { ack: AepEvent }> {
  return state?.type === 'accepted' || state?.type === 'rejected';
}

function toOutcome(ack: AepEvent): CommandOutcome {
  if (ack.type === 'control.accepted') return { type: 'accepted', ack };
  const reason = REJECT_REASONS.find((known) => known === own(ack.data, 'reason'));
  return { type: 'rejected', reason, ...defined({ detail: ownString(ack.data, 'detail') }), ack };
}

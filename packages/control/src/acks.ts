// The target is the agent that receives a command, and the ack is its answer: `control.accepted` or
// `control.rejected`. This file has the time limit of an ack (its window), its results, and the way
// from later Events back to the command.
import { type AepEvent, dedupeKey, isAck, isCommand } from '@aepkit/envelope';
import { BoundedMap, MAX_TIMER_MS, own } from '@aepkit/utils';

/**
 * Default time for an ack, in milliseconds, if the `hello` of the target does not state one
 * (AEP-0004 §3).
 */
export const DEFAULT_ACK_WINDOW_MS = 10_000;

/**
 * Returns the command types that a `hello` lists in `capabilities.control.accepts`, or `undefined`
 * if there is no list.
 */
export function acceptsOf(capabilities: unknown): ReadonlySet<string> | undefined {
  const accepts = own(own(capabilities, 'control'), 'accepts');
  if (!Array.isArray(accepts)) return undefined;
  return new Set((accepts as readonly unknown[]).filter((type) => typeof type === 'string'));
}

/**
 * Returns the ack window of a `hello` or a roster entry, `control.ack_window_ms`, in whole
 * milliseconds and limited to what a timer can count. Default {@link DEFAULT_ACK_WINDOW_MS}, also
 * for an invalid value (AEP-0004 §3).
 *
 * @param control the `control` object as received
 */
export function ackWindowOf(control: unknown): number {
  const window = own(control, 'ack_window_ms');
  return typeof window === 'number' && Number.isFinite(window) && window > 0
    ? Math.min(Math.ceil(window), MAX_TIMER_MS)
    : DEFAULT_ACK_WINDOW_MS;
}

/**
 * Reason in a `control.rejected` (AEP-0004 §3). Never `timeout`, which exists only inside the
 * sender.
 */
export type RejectReason = 'unsupported' | 'unauthorized' | 'busy' | 'refused' | 'invalid';

/** Every {@link RejectReason}. */
export const REJECT_REASONS: readonly RejectReason[] = Object.freeze([
  'unsupported',
  'unauthorized',
  'busy',
  'refused',
  'invalid',
]);

/**
 * Result of a command (AEP-0004 §3, §4.2).
 *
 * - `accepted`: the target will try. A later Event shows the result.
 * - `rejected`: the target will not. `reason` is missing if a capture ceiling removed it.
 * - `refused`: the endpoint did not pass the command on. `code` may be unknown to this version.
 * - `timeout`: there was no ack in time. The command may still be executed.
 */
export type CommandOutcome =
  | { readonly type: 'accepted'; readonly ack: AepEvent }
  | {
      readonly type: 'rejected';
      readonly reason: RejectReason | undefined;
      readonly detail?: string;
      readonly ack: AepEvent;
    }
  | { readonly type: 'refused'; readonly code: string; readonly detail?: string }
  | { readonly type: 'timeout' };

/**
 * Maximum number of remembered commands. Acks and `attention.answered` Events share a second limit
 * of this size.
 */
export const MAX_COMMANDS = 1_000;
/** Maximum total length of the ids in each map of a {@link Correlation}, in UTF-16 units. */
const MAX_LENGTH = 1024 * 1024;

/** Relation between an Event and a command (AEP-0004 §6). */
export interface Link {
  /** `id` of the command. */
  readonly command: string;
  /** `ack`: whether the target will try. `outcome`: the result. */
  readonly role: 'ack' | 'outcome';
  /** The Event that `cause` names: the command, its ack, or its `attention.answered`. */
  readonly via: 'command' | 'ack' | 'answered';
}

/** Finds the command of acks and results. */
export interface Correlation {
  /**
   * Adds the next Event of a stream, including commands. Returns the earlier command that it
   * belongs to, if there is one.
   */
  push(event: AepEvent): Link | undefined;
}

/**
 * Creates a {@link Correlation}. An Event belongs to a command if its `cause` is the command or its
 * ack. `attention.resolved` may also name the `attention.answered` of the command. All of them have
 * to be in the addressed session (AEP-0004 §6).
 *
 * @example
 * const correlation = createCorrelation();
 * for await (const event of stream) if (correlation.push(event)?.role === 'outcome') show(event);
 */
export function createCorrelation(): Correlation {
  const commands = new BoundedMap<Cause>(MAX_COMMANDS, { maxSize: MAX_LENGTH });
  // Acks and answers have their own limit, so that they do not evict commands.
  const steps = new BoundedMap<Cause>(MAX_COMMANDS, { maxSize: MAX_LENGTH });

  return {
    push({ type, session, id, cause }) {
      if (session === undefined) return undefined;
      const remember = (causes: BoundedMap<Cause>, command: string, via: Link['via']): boolean =>
        causes.set(
          dedupeKey({ source: session, id }),
          { command, via },
          session.length + id.length + command.length,
        );
      if (isCommand(type)) remember(commands, id, 'command');
      if (isCommand(type) || cause === undefined) return undefined;
      const key = dedupeKey({ source: session, id: cause });
      // An ack has to name the command itself.
      const found = commands.get(key) ?? (isAck(type) ? undefined : steps.get(key));
      // Only `attention.resolved` may belong to a command through its `attention.answered`.
      if (found === undefined || (found.via === 'answered' && type !== 'attention.resolved')) {
        return undefined;
      }
      if (isAck(type)) remember(steps, found.command, 'ack');
      if (type === 'attention.answered') remember(steps, found.command, 'answered');
      return { ...found, role: isAck(type) ? 'ack' : 'outcome' };
    },
  };
}

/** An Event that later ones can name as their cause. */
type Cause = Omit<Link, 'role'>;

import { type AepEvent, dedupeKey, isCommand } from '@aepkit/envelope';
import { isAck } from '@aepkit/envelope/internal';
import { BoundedMap } from '@aepkit/utils';

/** How many commands are tracked. Acks and answers share a second limit of the same size. */
export const MAX_COMMANDS = 1_000;
/** Maximum combined length of the ids in each map, in UTF-16 code units. */
const MAX_LENGTH = 1024 * 1024;

/** How an Event relates to a command (AEP-0004 §6). */
export interface Link {
  /** The command's `id`. */
  readonly command: string;
  /** An `ack` says whether the target will try, and an `outcome` reports the result. */
  readonly role: 'ack' | 'outcome';
  /** The Event that `cause` names: the command, its ack, or its `attention.answered`. */
  readonly via: 'command' | 'ack' | 'answered';
}

/** Matches acks and results to their commands. */
export interface Correlation {
  /** Feed it every Event, including commands. Returns the link to an earlier command, if any. */
  push(event: AepEvent): Link | undefined;
}

/**
 * Creates a {@link Correlation}. An Event belongs to a command if its `cause` is the command or its
 * ack. `attention.resolved` may also name the `attention.answered` of the command. All of them have
 * to be in the addressed session (AEP-0004 §6).
 *
 * @example
 * ```ts
 * const correlation = createCorrelation();
 * for await (const event of stream) if (correlation.push(event)?.role === 'outcome') show(event);
 * ```
 */
export function createCorrelation(): Correlation {
  const commands = new BoundedMap<Cause>(MAX_COMMANDS, { maxSize: MAX_LENGTH });
  // Acks and answers have their own limit, so that they do not evict commands.
  const steps = new BoundedMap<Cause>(MAX_COMMANDS, { maxSize: MAX_LENGTH });

  return {
    push({ type, session, id, cause }) {
      if (session === undefined) return undefined;
      const remember = (causes: BoundedMap<Cause>, command: string, via: Link['via']): void => {
        const size = session.length + id.length + command.length;
        causes.set(dedupeKey({ source: session, id }), { command, via }, size);
      };
      if (isCommand(type)) {
        remember(commands, id, 'command');
        return undefined;
      }
      if (cause === undefined) return undefined;

      const key = dedupeKey({ source: session, id: cause });
      // An ack has to name the command itself.
      const parent = commands.get(key) ?? (isAck(type) ? undefined : steps.get(key));
      if (parent === undefined) return undefined;
      // Only `attention.resolved` may belong to a command through its `attention.answered`.
      if (parent.via === 'answered' && type !== 'attention.resolved') return undefined;

      if (isAck(type)) remember(steps, parent.command, 'ack');
      if (type === 'attention.answered') remember(steps, parent.command, 'answered');
      return { ...parent, role: isAck(type) ? 'ack' : 'outcome' };
    },
  };
}

/** An Event that later ones can name as their cause. */
type Cause = Omit<Link, 'role'>;

// The contract between a live session and the features that keep state in it.
import type { Principal } from '@aepkit/access';
import type { HookAdapter } from '@aepkit/adapters/kit';
import type { AepEvent, WireEvent } from '@aepkit/envelope';
import { defined } from '@aepkit/utils';

/** `stopping`: the next monitor takes over. `dropped`: the session was evicted or deleted. */
export type CloseReason = 'stopping' | 'dropped';

/** One feature's state in one session. */
export interface SessionPart {
  /** Whether an agent or a person is waiting on this part. Busy sessions are evicted last. */
  readonly isBusy?: boolean;
  /** Picks up whatever the previous monitor left unfinished. */
  recover?(): Promise<void> | void;
  /** Called for each stored Event, before the session's next hook call or command. Never throws. */
  onEvent?(event: AepEvent): void;
  /** Ends all waits and timers. Never rejects. */
  close?(reason: CloseReason): Promise<void> | void;
}

/** A new command. Retries never reach a part. */
export interface ReceivedCommand {
  readonly command: AepEvent;
  readonly sender: Principal;
  /** The target agent's adapter, with the session already loaded. */
  readonly adapter: HookAdapter;
}

export interface CommandVerdict {
  /** Stored in a single commit. */
  readonly events: readonly [ack: WireEvent, ...others: WireEvent[]];
  /** Executes the command. Must not throw. */
  readonly onStored?: () => void;
  /** Called instead if the Events cannot be stored. Must not throw. */
  readonly onFailed?: () => void;
}

/** How a part handles commands (AEP-0004). */
export interface PartCommands<Part> {
  /** Returns the command types to advertise in the roster for an agent. */
  accepts(agent: string): readonly string[];
  /** Delays a command, well within its ack window. Hook calls continue meanwhile. Never rejects. */
  prepare?(part: Part, command: AepEvent): Promise<unknown> | undefined;
  /** Runs between hook calls. Returns undefined if the command isn't for this part. */
  decide(
    part: Part,
    received: ReceivedCommand,
  ): CommandVerdict | Promise<CommandVerdict> | undefined;
}

/** @param detail only stored at capture level `redacted` or higher */
export function rejectCommand(
  { command, adapter }: ReceivedCommand,
  reason: 'unsupported' | 'invalid' | 'refused',
  detail?: string,
): CommandVerdict {
  const draft = { type: 'control.rejected', cause: command.id, data: defined({ reason, detail }) };
  return { events: [adapter.createEvent(command.session ?? '', draft)] };
}

// The collector takes the commands for the agents that report through hooks (AEP-0004 §7).
import type { Principal } from '@aepkit/access';
import type { HookAdapter } from '@aepkit/adapter-kit';
import { type AepEvent, dedupeKey, type WireEvent } from '@aepkit/envelope';
import { DEFAULT_ACK_WINDOW_MS } from '@aepkit/envelope/wire';
import { callbackSink, type Connection, type Hub, type PeerConnection } from '@aepkit/hub';
import type { Log } from '@aepkit/plugin';
import { BoundedMap, defined } from '@aepkit/utils';

import type { HookIngest } from '../hooks/ingest.js';

/** Commands whose ack is remembered, so that a retry gets the same one. */
const MAX_REMEMBERED_ACKS = 10_000;

/** The collector itself, as the target of commands. */
export const ADAPTER: Principal = {
  name: 'adapter',
  scopes: new Set(['emit', 'observe']),
  authenticated: true,
};

/** A command that arrives for the first time. */
export interface ReceivedCommand {
  readonly command: AepEvent;
  readonly sender: Principal;
  /** The adapter of the addressed agent. It has the session in memory. */
  readonly adapter: HookAdapter;
}

/** The decision about a command. */
export interface CommandVerdict {
  /** The ack, and then Events that are stored together with it. */
  readonly events: readonly [ack: WireEvent, ...others: WireEvent[]];
  /** Carries the command out. Must not throw. */
  readonly onStored?: () => void;
  /** Called instead if the Events cannot be stored. Must not throw. */
  readonly onFailed?: () => void;
}

/** Decides some types of commands. */
export interface CommandHandler {
  /** Returns the types that it takes for an agent. The roster lists them. */
  accepts(agent: string): readonly string[];
  /** Delays a command, well within its ack window. Hook calls continue meanwhile. Never rejects. */
  prepare?(command: AepEvent): Promise<void>;
  /**
   * Runs between the hook calls of the session. Returns undefined to leave the command to a handler
   * that was added earlier.
   */
  decide(received: ReceivedCommand): CommandVerdict | Promise<CommandVerdict> | undefined;
}

/** Returns the verdict that rejects a command. `detail` is stored from `redacted` on. */
export function rejectCommand(
  { command, adapter }: ReceivedCommand,
  reason: 'unsupported' | 'invalid' | 'refused',
  detail?: string,
): CommandVerdict {
  const draft = { type: 'control.rejected', cause: command.id, data: defined({ reason, detail }) };
  return { events: [adapter.createEvent(command.session ?? '', draft)] };
}

/** Dependencies of {@link ControlTargets}. */
export interface ControlTargetsDeps {
  readonly hub: Pick<Hub, 'connect'>;
  readonly hookIngest: Pick<HookIngest, 'add'>;
  /** Identity of this collector, for the roster. */
  readonly instance: string;
  readonly log: Log;
}

/**
 * One control target for each agent. A target claims a session by sending one of its Events. The
 * hub then passes it the commands for that session.
 */
export class ControlTargets {
  readonly #deps: ControlTargetsDeps;
  readonly #handlers: CommandHandler[] = [];
  readonly #peers = new Map<string, PeerConnection | undefined>();
  readonly #connections: Connection[] = [];
  /** The Event that has accepted or rejected a command, by its dedupe key. */
  readonly #acks = new BoundedMap<WireEvent>(MAX_REMEMBERED_ACKS);
  #isClosed = false;

  constructor(deps: ControlTargetsDeps) {
    this.#deps = deps;
  }

  /** Adds a handler. Call it before the first hook call: a target declares its types once. */
  addHandler(handler: CommandHandler): void {
    this.#handlers.unshift(handler);
  }

  /** Returns the target of an agent. Undefined if it accepts no command. */
  find(agent: string): PeerConnection | undefined {
    if (!this.#peers.has(agent) && !this.#isClosed) this.#peers.set(agent, this.#connect(agent));
    return this.#peers.get(agent);
  }

  /** Ends all claims. Commands reach nobody afterwards. */
  close(): void {
    this.#isClosed = true;
    for (const connection of this.#connections) connection.close();
  }

  #connect(agent: string): PeerConnection | undefined {
    const { hub, instance } = this.#deps;
    const types = this.#handlers.toReversed().flatMap((handler) => handler.accepts(agent));
    if (types.length === 0) return undefined;

    const control = { accepts: [...new Set(types)], ack_window_ms: DEFAULT_ACK_WINDOW_MS };
    const peer: PeerConnection = {
      id: `adapter-${agent}`,
      principal: ADAPTER,
      role: 'both',
      agent,
      instance,
      capabilities: { control },
      send: (command, from) => {
        if (this.#isClosed || from === undefined) return false;
        // The hub appends the command to the log after `send` returns, in the same tick. The ack
        // has to come after the command.
        queueMicrotask(() => void this.#receive(agent, command.event, from.principal));
        return true;
      },
    };
    const sink = callbackSink(() => undefined);
    this.#connections.push(hub.connect({ sink, principal: ADAPTER, peer, positions: false }));
    return peer;
  }

  /** Stores the ack of a command, and only then carries the command out. */
  async #receive(agent: string, command: AepEvent, sender: Principal): Promise<void> {
    const { session = '' } = command;
    const commandKey = dedupeKey(command);
    /** Set for a new command. */
    let verdict: CommandVerdict | undefined;

    const createEvents = async (adapter: HookAdapter): Promise<readonly WireEvent[]> => {
      const known = this.#acks.get(commandKey);
      if (known !== undefined) return [known];
      verdict = await this.#decide({ command, sender, adapter });
      this.#acks.set(commandKey, verdict.events[0]);
      return verdict.events;
    };

    try {
      for (const handler of this.#handlers) await handler.prepare?.(command);
      await this.#deps.hookIngest.add({ agent, session }, createEvents);
      verdict?.onStored?.();
    } catch (error) {
      this.#deps.log.error({ agent, err: error }, 'cannot store the answer to a command');
      // Nobody has seen the ack, so the next delivery of the command is a new one.
      if (verdict !== undefined) this.#acks.delete(commandKey);
      verdict?.onFailed?.();
    }
  }

  #decide(received: ReceivedCommand): CommandVerdict | Promise<CommandVerdict> {
    const { command, adapter } = received;
    for (const handler of this.#handlers) {
      if (!handler.accepts(adapter.agent).includes(command.type)) continue;
      const verdict = handler.decide(received);
      if (verdict !== undefined) return verdict;
    }
    return rejectCommand(received, 'invalid', 'the agent does not wait for this');
  }
}

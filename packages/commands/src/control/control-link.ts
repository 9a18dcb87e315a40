import { connect, type SocketClient, type SocketStatus } from '@aepkit/client';
import {
  type CommandOutcome,
  createDispatcher,
  type Dispatcher,
  type SentCommand,
} from '@aepkit/client/control';
import { connect as connectHttp } from '@aepkit/client/http';
import { createId, type JsonObject, sourceUri, type WireEvent } from '@aepkit/envelope';
import { parseAckWindow } from '@aepkit/envelope/wire';
import { defined } from '@aepkit/utils';

import { CliError, EXIT } from '../command.js';
import type { Context } from '../context.js';
import { closedError, type Endpoint } from '../endpoint.js';

/**
 * Agent name of `aep` in its commands. A repeated command must have the same source as the first
 * one.
 */
const CONTROL_AGENT = 'aep-cli';
const SOURCE = sourceUri({ host: 'localhost', agent: CONTROL_AGENT });

/** Options of {@link openLink}. */
interface LinkOptions {
  /**
   * Filter of the subscription. It must match the answers of the agent, `control.accepted` and
   * `control.rejected`.
   */
  readonly filter: JsonObject;
  /** Receives every Event. `isResult`: the Event names a command of this link as its cause. */
  readonly onEvent?: (wire: WireEvent, isResult: boolean) => void;
  /** Called if the user's own collector has stopped. The link then stays closed. */
  readonly onStopped?: () => void;
  /** Id of an earlier command, if this link only repeats that one. */
  readonly id?: string;
  /** Time for the agent to accept a command, in milliseconds. Default: as the agent declares. */
  readonly ackWindow?: number;
  /** How often a command is sent again after that time. Default: 1. */
  readonly retries?: number;
}

/** Creates a command. `ackWindowMs` is the time that the agent has to accept it. */
export type CreateCommand = (
  dispatcher: Dispatcher,
  window: { readonly ackWindowMs?: number },
) => SentCommand;

/** Hands a command to the endpoint. Returns the reason if the endpoint doesn't pass it on. */
export type Deliver = (command: SentCommand) => Promise<Refusal | undefined>;

interface Refusal {
  readonly code: string;
  readonly detail?: string | undefined;
}

/** Opens a connection for commands and their answers. Throws CliError. */
export async function openLink(
  context: Context,
  endpoint: Endpoint,
  { filter, onEvent, onStopped, id, ackWindow, retries = 1 }: LinkOptions,
) {
  const dispatcher = createDispatcher({
    source: SOURCE,
    agent: CONTROL_AGENT,
    createId: () => id ?? createId(),
  });
  const opened = Promise.withResolvers<SocketStatus>();
  const isOwn = (await context.local?.findOwner(endpoint.url)) !== undefined;
  const client = connect(endpoint.url, {
    token: endpoint.token,
    role: 'consumer',
    onStatus(status) {
      opened.resolve(status);
      if (isOwn && status.type === 'closed') closeIfStopped().catch(() => undefined);
    },
    onRejected: (frame) => {
      dispatcher.refused(frame);
    },
  });
  // An answer must not get lost in a break, and older Events do no harm.
  const subscription = client.subscribe({ filter, resume: 'all' });

  function observe(wire: WireEvent): void {
    const meaning = dispatcher.observe(wire.event);
    onEvent?.(wire, meaning?.type === 'outcome');
  }

  async function listen(): Promise<void> {
    for await (const item of subscription.items()) if (item.type === 'event') observe(item);
  }

  const overSocket: Deliver = async ({ wire }) => {
    const receipt = await client.command(wire);
    return receipt.type === 'rejected' ? receipt : undefined;
  };

  /**
   * Sends a command, and returns its id and outcome. However it is delivered, the agent's ack
   * arrives through the subscription.
   */
  async function send(
    session: string,
    create: CreateCommand,
    deliver: Deliver = overSocket,
  ): Promise<{ id: string; outcome: CommandOutcome }> {
    // A repeated command may have its answer already.
    const earlier =
      id === undefined ? [] : await Array.fromAsync(storedEvents(context, endpoint, { session }));
    const ackWindowMs = ackWindow ?? (await findAckWindow(client, session));
    let sent = create(dispatcher, defined({ ackWindowMs }));
    // This must follow `create`, because the dispatcher ignores Events of a command that it has not
    // created yet.
    earlier.forEach(observe);

    for (let left = retries; ; left -= 1) {
      const refusal = await deliver(sent);
      if (refusal !== undefined) {
        dispatcher.refused({ cause: sent.id, code: refusal.code, detail: refusal.detail });
      }
      const outcome = await sent.outcome;
      if (outcome.type !== 'timeout' || left <= 0) return { id: sent.id, outcome };
      sent = dispatcher.retry(sent.id);
    }
  }

  /** Once the collector has stopped, a reconnect could reach another user on its port. */
  async function closeIfStopped(): Promise<void> {
    if ((await context.local?.findOwner(endpoint.url)) !== undefined) return;
    onStopped?.();
    subscription.close();
    await client.close();
  }

  async function close(): Promise<void> {
    dispatcher.close();
    subscription.close();
    await client.close();
  }

  try {
    void listen();
    checkOpen(context, endpoint, await opened.promise);
    if (!(await subscription.opened)) {
      throw new CliError(
        `${endpoint.url} does not allow reading its Events. Use a token with the scope observe`,
        EXIT.rejected,
      );
    }
    return { client, send, [Symbol.asyncDispose]: close };
  } catch (error) {
    await close();
    throw error;
  }
}

/** Throws CliError unless a WebSocket has opened. */
export function checkOpen(context: Context, endpoint: Endpoint, status: SocketStatus): void {
  if (status.type === 'closed') throw closedError(context, endpoint, status);
  if (status.type === 'rejected') throw rejectedError(endpoint, status);
}

function rejectedError(
  { url }: Endpoint,
  { code, detail }: { readonly code: string; readonly detail: string },
): CliError {
  return new CliError(
    `${url} rejects the connection: ${code}: ${detail}. Check the URL, and AEP_TOKEN or --token-file`,
    EXIT.rejected,
  );
}

/**
 * Returns how long the agent of a session may take to accept a command, in milliseconds. Undefined
 * unless exactly one agent has the session.
 */
async function findAckWindow(client: SocketClient, session: string): Promise<number | undefined> {
  const roster = await client.roster().catch(() => []);
  const claims = roster.filter((entry) => entry.session === session);
  return claims.length === 1 ? parseAckWindow(claims[0]?.control) : undefined;
}

/** Yields all stored Events that match a filter. Throws CliError. */
export async function* storedEvents(
  context: Context,
  endpoint: Endpoint,
  filter: object,
): AsyncGenerator<WireEvent> {
  const subscription = connectHttp(endpoint.url, { token: endpoint.token }).subscribe({
    filter: JSON.stringify(filter),
    from: 'all',
    live: false,
  });
  for await (const item of subscription.items()) {
    if (item.type === 'event') yield item;
    if (item.type === 'rejected') throw rejectedError(endpoint, item);
    // `retryInMs` is set only if the stream broke off before its end.
    if (item.type === 'closed' && item.retryInMs !== undefined) {
      throw closedError(context, endpoint, item);
    }
  }
}

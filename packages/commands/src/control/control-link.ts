import { parseAckWindow } from '@aepkit/binding/internal';
import { connect, type SocketClient, type SocketStatus } from '@aepkit/client';
import {
  type CommandOutcome,
  createDispatcher,
  type Dispatcher,
  explainOutcome,
  type SentCommand,
} from '@aepkit/client/control';
import { connect as connectHttp } from '@aepkit/client/http';
import { createId, type JsonObject, sourceUri, type WireEvent } from '@aepkit/envelope';
import { defined } from '@aepkit/utils';

import { CliError, EXIT } from '../command.js';
import { closedError } from '../connection-errors.js';
import type { Context } from '../context.js';
import type { Endpoint } from '../endpoint.js';
import { escapeText } from '../terminal.js';

/** Fixed, because a retried command must have the same source as the original. */
export const CLI_AUTHOR = {
  source: sourceUri({ host: 'localhost', agent: 'aep-cli' }),
  agent: 'aep-cli',
};
/** How many times to resend a command that isn't acknowledged in time. */
const RETRIES = 1;
/** What only `aep` can add to an endpoint's reason, by error code (AEP-0004 §4.2). */
const REFUSAL_ADVICE = new Map([
  ['no-route', 'To list the connected sessions, run: aep roster'],
  ['unsupported', 'To see what it accepts, run: aep roster'],
  // The code doesn't say whether it's you or the agent who lacks a token.
  ['unauthorized', 'Your own token comes from AEP_TOKEN or --token-file'],
]);

interface LinkOptions {
  /** Must match the agent's acks, `control.accepted` and `control.rejected`. */
  readonly filter: JsonObject;
  /** Receives every Event. `isResult` is true if it was caused by a command sent on this link. */
  readonly onEvent?: (wire: WireEvent, isResult: boolean) => void;
  /** Called if the user's own server has stopped. The link then stays closed. */
  readonly onStopped?: () => void;
  /** The id of an earlier command to retry. */
  readonly id?: string;
}

/** Creates a command that the agent must acknowledge within `ackWindowMs`. */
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

/**
 * Opens a connection for sending commands and receiving their acks.
 *
 * @throws {@link CliError} if the endpoint is unreachable or rejects the connection
 */
export async function openLink(
  context: Context,
  endpoint: Endpoint,
  { filter, onEvent, onStopped, id }: LinkOptions,
) {
  const dispatcher = createDispatcher({
    ...CLI_AUTHOR,
    createId: () => id ?? createId(),
  });
  const opened = Promise.withResolvers<SocketStatus>();
  const client = connect(endpoint.getAddress, {
    role: 'consumer',
    onStatus(status) {
      opened.resolve(status);
      if (status.type !== 'closed') return;
      endpoint
        .getAddress()
        .catch(stop)
        .catch(() => undefined);
    },
    onRejected: (frame) => {
      dispatcher.refused(frame);
    },
  });
  // Replay everything after a reconnect, so that no ack is missed. Older Events are harmless.
  const subscription = client.subscribe({ filter, resume: 'all' });

  function observe(wire: WireEvent): void {
    const observation = dispatcher.observe(wire.event);
    onEvent?.(wire, observation?.type === 'outcome');
  }

  /** Resolves when the subscription has ended, to the endpoint's reason if it was rejected. */
  async function listen(): Promise<string | undefined> {
    for await (const item of subscription.items()) {
      if (item.type === 'event') observe(item);
      if (item.type === 'rejected') return item.detail;
    }
    return undefined;
  }

  const deliverOverSocket: Deliver = async ({ wire }) => {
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
    deliver: Deliver = deliverOverSocket,
  ): Promise<{ id: string; outcome: CommandOutcome }> {
    // A retried command may already have been acknowledged.
    const earlierEvents =
      id === undefined ? [] : await Array.fromAsync(storedEvents(context, endpoint, { session }));
    const ackWindowMs = await fetchAckWindow(client, session);
    let sent = create(dispatcher, defined({ ackWindowMs }));
    // Must come after `create`, because the dispatcher ignores Events for unknown commands.
    earlierEvents.forEach(observe);

    for (let retriesLeft = RETRIES; ; retriesLeft -= 1) {
      const refusal = await deliver(sent);
      if (refusal !== undefined) {
        dispatcher.refused({ cause: sent.id, code: refusal.code, detail: refusal.detail });
      }
      const outcome = await sent.outcome;
      if (outcome.type !== 'timeout' || retriesLeft <= 0) return { id: sent.id, outcome };
      sent = dispatcher.retry(sent.id);
    }
  }

  async function stop(): Promise<void> {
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
    const listening = listen();
    checkOpen(context, endpoint, await opened.promise);
    if (!(await subscription.opened)) {
      const reason = (await listening) ?? 'use a token with the scope observe';
      throw new CliError(
        `${endpoint.url} does not allow reading its Events: ${reason}`,
        EXIT.rejected,
      );
    }
    return { client, send, [Symbol.asyncDispose]: close };
  } catch (error) {
    await close();
    throw error;
  }
}

/** Explains why a command wasn't accepted, in a line that's safe to print. */
export function outcomeText(outcome: Exclude<CommandOutcome, { type: 'accepted' }>): string {
  const advice = outcome.type === 'refused' ? REFUSAL_ADVICE.get(outcome.code) : undefined;
  const reason = escapeText(explainOutcome(outcome));
  return advice === undefined ? reason : `${reason}. ${advice}`;
}

/** @throws {@link CliError} if the WebSocket failed to open */
export function checkOpen(context: Context, endpoint: Endpoint, status: SocketStatus): void {
  if (status.type === 'closed') throw closedError(context, endpoint, status);
  if (status.type === 'rejected') throw rejectedError(endpoint, status);
}

function rejectedError(
  { url }: Endpoint,
  { code, detail }: { readonly code: string; readonly detail: string },
): CliError {
  return new CliError(
    `${url} rejected the connection: ${code}: ${detail}. Check the URL, and AEP_TOKEN or --token-file`,
    EXIT.rejected,
  );
}

/** Returns the session's declared ack window in milliseconds, if exactly one agent claims it. */
async function fetchAckWindow(client: SocketClient, session: string): Promise<number | undefined> {
  // An endpoint may not offer a roster, and the command can be sent without one.
  const roster = await client.roster().catch(() => []);
  const claims = roster.filter((entry) => entry.session === session);
  return claims.length === 1 ? parseAckWindow(claims[0]?.control) : undefined;
}

/**
 * Yields all stored Events that match a filter.
 *
 * @throws {@link CliError} if the replay is rejected or cut short
 */
export async function* storedEvents(
  context: Context,
  endpoint: Endpoint,
  filter: object,
): AsyncGenerator<WireEvent> {
  const subscription = connectHttp(endpoint.getAddress).subscribe({
    filter: JSON.stringify(filter),
    from: 'all',
    live: false,
  });
  for await (const item of subscription.items()) {
    if (item.type === 'event') yield item;
    if (item.type === 'rejected') throw rejectedError(endpoint, item);
    // `retryInMs` is only set if the stream was interrupted.
    if (item.type === 'closed' && item.retryInMs !== undefined) {
      throw closedError(context, endpoint, item);
    }
  }
}

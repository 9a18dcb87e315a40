import { SseConsumer } from '@aepkit/binding-sse/client';
import { connectSocket, type SocketClient, type SocketStatus, type SocketSubscription } from '@aepkit/binding-ws/client';
import { ackWindowOf, type CommandOutcome, ControlError, createSender, type Observation, type Sender, type SentCommand } from '@aepkit/control';
import { type AepEvent, createId, type JsonObject, sourceUri, type WireEvent } from '@aepkit/envelope';

import { CliError, EXIT } from '../command.js';
import { type Endpoint, notReached } from '../endpoint.js';
import { escapeText, exactJson } from '../terminal.js';

/** Agent name of `aep` in its commands. A repeated command must have the same source as the first one. */
const CONTROL_AGENT = 'aep-cli';
const SOURCE = sourceUri({ host: 'localhost', agent: CONTROL_AGENT });

/** Default for `--retries`. */
const DEFAULT_RETRIES = 1;

/** Options of {@link openLink}. */
export interface LinkOptions {
  /** Filter of the subscription. It must match acks. */
  readonly filter: JsonObject;
  /** Receives every Event, and its meaning for a command of this link. */
  readonly onEvent?: (wire: WireEvent, means: Observation | undefined) => void;
  /** Id of the first command. Default: a new one. */
  readonly id?: string;
  /** Time for the agent to accept a command, in milliseconds. Default: as the agent declares. */
  readonly ackWindowMs?: number;
  /** How often a command is sent again after that time. Default {@link DEFAULT_RETRIES}. */
  readonly retries?: number;
}

/** Connection for commands and their answers. */
export interface ControlLink {
  readonly client: SocketClient;
  readonly sender: Sender;
  /** Sends the command that `make` creates. Returns its outcome. */
  command(session: string, make: (ackWindowMs: number | undefined) => SentCommand, onSent?: (command: SentCommand) => void): Promise<CommandOutcome>;
  close(): Promise<void>;
}

/** Connects to the endpoint and subscribes to answers. Throws CliError if that fails. */
export async function openLink(endpoint: Endpoint, options: LinkOptions): Promise<ControlLink> {
  let { id } = options;
  const firstThenFresh = (): string => {
    const given = id;
    id = undefined;
    return given ?? createId();
  };
  const sender = createSender({
    source: SOURCE,
    agent: CONTROL_AGENT,
    ...(options.ackWindowMs === undefined ? {} : { ackWindowMs: options.ackWindowMs }),
    createId: firstThenFresh,
  });
  const opened = Promise.withResolvers<SocketStatus>();
  const client = connectSocket({
    url: new URL('socket', endpoint.url),
    role: 'consumer',
    ...(endpoint.token === undefined ? {} : { token: endpoint.token }),
    onStatus: opened.resolve,
    onRefused: (frame) => void sender.refused(frame),
  });
  const subscription = client.subscribe({ filter: options.filter });
  void listen(subscription, (wire) => {
    const means = sender.observe(wire.event);
    options.onEvent?.(wire, means);
  });
  const close = async (): Promise<void> => {
    sender.close();
    subscription.close();
    await client.close();
  };
  try {
    ready(await opened.promise, endpoint);
    if (!(await subscription.opened)) throw new CliError(`${endpoint.url} does not allow reading its Events`, EXIT.refused);
  } catch (error) {
    await close();
    throw error;
  }
  return {
    client,
    sender,
    close,
    async command(session, make, onSent) {
      const windowMs = options.ackWindowMs ?? (await windowOf(client, session));
      let sent: SentCommand;
      try {
        sent = make(windowMs);
      } catch (error) {
        if (error instanceof ControlError) throw new CliError(error.detail, EXIT.usage);
        throw error;
      }
      onSent?.(sent);
      for (let left = options.retries ?? DEFAULT_RETRIES; ; left -= 1) {
        const receipt = await client.command(sent.wire);
        if (receipt.type === 'refused') sender.refused({ cause: sent.id, code: receipt.code, detail: receipt.detail });
        const outcome = await sent.outcome;
        if (outcome.type !== 'timeout' || left <= 0) return outcome;
        sent = sender.retry(sent.id);
      }
    },
  };
}

function ready(status: SocketStatus, { url, token }: Endpoint): void {
  if (status.type === 'open') return;
  if (status.type === 'closed') throw new CliError(status.reason === 'no-answer' ? notReached(url, status.detail) : `${url} closed the connection: ${status.detail ?? status.reason}`);
  const hint = token === undefined ? '. Set AEP_TOKEN or --token-file' : '';
  throw new CliError(`${url} rejects the connection: ${status.code}: ${status.detail}${hint}`, EXIT.refused);
}

async function listen(subscription: SocketSubscription, onEvent: (wire: WireEvent) => void): Promise<void> {
  for await (const item of subscription) if (item.type === 'event') onEvent(item.event);
}

/** Returns the time that the agent of a session declares. Undefined unless exactly one agent has the session. */
async function windowOf(client: SocketClient, session: string): Promise<number | undefined> {
  try {
    const claims = (await client.roster()).filter((entry) => entry.session === session);
    return claims.length === 1 ? ackWindowOf(claims[0]?.control) : undefined;
  } catch {
    return undefined;
  }
}

/** Returns whether an Event ends this question. */
export function endsRequest({ type, subject }: AepEvent, request: string): boolean {
  return subject === request && (type === 'attention.resolved' || type === 'attention.timeout');
}

/** Yields all stored Events that match a filter. Throws CliError. */
export async function* storedEvents(endpoint: Endpoint, filter: JsonObject): AsyncGenerator<WireEvent> {
  const consumer = new SseConsumer({
    url: new URL('stream', endpoint.url),
    ...(endpoint.token === undefined ? {} : { token: endpoint.token }),
    filter: JSON.stringify(filter),
    from: 'all',
    live: false,
  });
  for await (const item of consumer) {
    if (item.type === 'event') yield item.event;
    if (item.type === 'refused') throw new CliError(`${endpoint.url} rejects the request: ${item.code}: ${item.detail}`, EXIT.refused);
    if (item.type === 'closed' && item.retryInMs !== undefined) {
      throw new CliError(item.reason === 'no-answer' ? notReached(endpoint.url, item.detail) : `the connection to ${endpoint.url} broke before all stored Events arrived`);
    }
  }
}

/** Returns the exit code for the outcome of a command. */
export function outcomeCode({ type }: CommandOutcome): number {
  return type === 'accepted' ? EXIT.ok : type === 'timeout' ? EXIT.timeout : EXIT.refused;
}

/** Returns the outcome of a command for people. */
export function outcomeText(outcome: CommandOutcome): string {
  switch (outcome.type) {
    case 'accepted':
      return 'accepted';
    case 'rejected':
      return escapeText(`rejected by the agent: ${outcome.reason ?? 'no reason given'}${outcome.detail === undefined ? '' : `: ${outcome.detail}`}`);
    case 'refused':
      return escapeText(`rejected: ${outcome.code}${HINTS[outcome.code] ?? ''}${outcome.detail === undefined || outcome.detail === '' ? '' : ` (${outcome.detail})`}`);
    case 'timeout':
      return 'no answer in time. The agent may still obey the command';
  }
}

/** Explanations of the codes for people (AEP-0004 §4.2). */
const HINTS: Readonly<Record<string, string | undefined>> = {
  unauthorized: ': this needs a token with the scope control. Set AEP_TOKEN or --token-file',
  unsupported: ': the agent does not accept this command',
  ambiguous: ': several connections claim this session',
  'no-route': ': no connected agent has this session',
};

/** Returns the outcome of a command as JSON. */
export function outcomeJson(id: string, session: string, outcome: CommandOutcome): string {
  const { type, ...rest } = outcome;
  return exactJson({ command: id, session, result: type, ...rest });
}

import { on, once } from 'node:events';

import { createId } from '@aepkit/envelope';
import { own, systemTimers, within } from '@aepkit/utils';
import { bearer, responseObject } from '@aepkit/utils/http';
import { createParser, type EventSourceMessage } from 'eventsource-parser';
import { WebSocket } from 'ws';

import { Skipped } from './errors.js';
import { expectEqual, expectMembers, type Message } from './expect.js';

// This file has its own clients. Those of our bindings retry, remove duplicates and forgive
// mistakes, which would hide what the checks look for.

/** `agent` of the Events that the checks send. */
export const AGENT = 'aep-conformance';
/** No check reads more from one stream or WebSocket. */
const MAX_BYTES = 4_194_304;

/** An endpoint, and how to check it. */
export interface Target {
  /** Base URL of the endpoint. It ends in a slash. */
  readonly url: string;
  /** Token with the scopes `emit`, `observe` and `control`. Without it, some checks are skipped. */
  readonly token?: string | undefined;
  /** Longest wait for one response, in milliseconds. */
  readonly timeoutMs: number;
  /**
   * Whether a check may overfill the replay buffer of the endpoint. That can evict other Events.
   * Default: `false`.
   */
  readonly exhaust?: boolean;
}

/** One rule of the specification. `run` throws if the endpoint breaks it. */
export interface Check {
  readonly name: string;
  readonly rule: string;
  readonly section: string;
  readonly run: (probe: Probe) => Promise<void>;
}

type RequestHeaders = Readonly<Record<string, string>>;

/** A response with its JSON body. A stream has no body here. */
export interface ProbeResponse {
  readonly status: number;
  /** Media type, without parameters. */
  readonly type: string | undefined;
  readonly body: Message | undefined;
}

/** A stream or a WebSocket. */
export interface Reader {
  /** Returns the next message, or undefined at the end. `subject` names it in errors. */
  next(subject: string): Promise<Message | undefined>;
  /** JSON texts of the messages so far. */
  readonly texts: readonly string[];
}

/** An SSE stream. */
export interface Stream extends Reader {
  /** SSE messages so far, with all their fields. */
  readonly messages: readonly EventSourceMessage[];
  /** Comments before the first Event. */
  readonly comments: readonly string[];
}

/** A WebSocket. */
export interface Socket extends Reader {
  send(message: Message): void;
  /** Sends a message and returns the next one that arrives. */
  ask(message: Message): Promise<Message | undefined>;
}

/**
 * The connections and the session of one check. The session is new, so other traffic at the
 * endpoint does not disturb the check.
 */
export class Probe {
  readonly session: string = `conformance-${createId()}`;
  readonly target: Target;
  readonly #discovery: Message | undefined;
  readonly #end = new AbortController();
  #seq = 0;

  constructor(target: Target, discovery?: Message) {
    this.target = target;
    this.#discovery = discovery;
  }

  /** Closes all connections. */
  close(): void {
    this.#end.abort();
  }

  /** Returns a member of the discovery document. */
  stated(...path: readonly string[]): unknown {
    return path.reduce<unknown>(own, this.#discovery);
  }

  /** Like {@link Probe.stated}, but skips the check if the endpoint does not offer it. */
  need(...path: readonly string[]): unknown {
    const value = this.stated(...path);
    if (value === undefined || value === false) {
      throw new Skipped(`the discovery document does not offer ${path.join('.')}`);
    }
    return value;
  }

  /**
   * Returns the next Event of the session. It is a `notice`, because an endpoint may drop lower
   * severities.
   */
  event(members: Message = {}): Message {
    const { session } = this;
    const event: Record<string, unknown> = {
      aep: '0.1',
      id: createId(),
      source: `aep://conformance/agent/${AGENT}/session/${session}`,
      agent: AGENT,
      session,
      type: 'x.aepkit.check.sent',
      time: new Date().toISOString(),
      severity: 'notice',
    };
    if (!('seq' in members)) {
      event.seq = this.#seq;
      this.#seq += 1;
    }
    return { ...event, ...members };
  }

  /** Sends a GET, and returns the response. */
  async get(url: URL, headers: RequestHeaders = {}): Promise<ProbeResponse> {
    return await this.#readResponse(url, await this.#fetch(url, headers));
  }

  /** Posts Events, and returns the response. A string is sent as it is. */
  async post(
    events: readonly (Message | string)[],
    more: RequestHeaders = {},
  ): Promise<ProbeResponse> {
    const url = this.url('events');
    const lines = events.map((event) =>
      typeof event === 'string' ? event : JSON.stringify(event),
    );
    const headers = {
      'aep-version': '0.1',
      'content-type': events.length === 1 ? 'application/json' : 'application/x-ndjson',
      ...more,
    };
    return await this.#readResponse(url, await this.#fetch(url, headers, lines.join('\n')));
  }

  /** Posts Events that the endpoint must accept. */
  async emit(...events: readonly (Message | string)[]): Promise<void> {
    const { status } = await this.post(events);
    // An endpoint may answer a batch line by line, with 207.
    if (status !== 207 || events.length === 1) expectEqual('status for valid Events', status, 202);
  }

  /**
   * Emits a last Event as an end mark, and returns the Events that each reader gets before it. So a
   * check needs no timeout to see that an Event did not come.
   */
  async collect(...readers: readonly Reader[]): Promise<Message[][]> {
    const last = this.event();
    await this.emit(last);
    return await Promise.all(readers.map((reader) => readEventsBefore(last, reader)));
  }

  /** Returns the URL of a route. Parameters that are not strings become JSON. */
  url(route: 'events' | 'stream' | 'socket', parameters: Message = {}): URL {
    const address = String(this.need('endpoints', route)).replace(/^ws(s?):/, 'http$1:');
    const url = new URL(address, new URL('events', this.target.url));
    // The token is for the address that the user named.
    if (url.origin !== new URL(this.target.url).origin) {
      throw new Error(`endpoints.${route} is at another address. Check that one: ${url.origin}`);
    }
    for (const [key, value] of Object.entries(parameters)) {
      url.searchParams.set(key, typeof value === 'string' ? value : JSON.stringify(value));
    }
    return url;
  }

  /** Opens an SSE stream, by default for the session. */
  async stream(parameters: Message = {}, headers: RequestHeaders = {}): Promise<Stream> {
    const url = this.url('stream', { filter: { session: this.session }, ...parameters });
    const response = await this.#fetch(url, { accept: 'text/event-stream', ...headers });
    expectEqual(
      'status and type of a stream',
      [response.status, mediaType(response)],
      [200, 'text/event-stream'],
    );

    const chunks = response.body?.pipeThrough(new TextDecoderStream()).getReader();
    const messages: EventSourceMessage[] = [];
    const comments: string[] = [];
    const parser = createParser({
      onEvent(message) {
        messages.push(message);
      },
      onComment(comment) {
        if (messages.length === 0) comments.push(comment);
      },
    });

    let size = 0;
    const reader = this.#reader(async (index) => {
      while (index >= messages.length) {
        const chunk = await chunks?.read();
        if (chunk?.value === undefined) break;
        size += chunk.value.length;
        if (size > MAX_BYTES) throw new Error('the stream contains far more than was asked for');
        parser.feed(chunk.value);
      }
      return messages[index]?.data;
    });
    return { ...reader, messages, comments };
  }

  /** Opens a WebSocket and sends nothing. */
  async socket(): Promise<Socket> {
    const socket = new WebSocket(this.url('socket'), {
      headers: bearer(this.target.token),
      maxPayload: MAX_BYTES,
    });
    // Errors reach the check through `once` and `on`. This listener keeps an error after the end of
    // the check from crashing the process.
    socket.on('error', () => undefined);
    this.#end.signal.addEventListener('abort', () => socket.terminate());
    let size = 0;
    socket.on('message', (data: Buffer) => {
      size += data.length;
      if (size > MAX_BYTES) socket.terminate();
    });

    const incoming = on(socket, 'message', { close: ['close'] });
    await this.#wait('the WebSocket to open', once(socket, 'open'));

    const send = (message: Message): void => socket.send(JSON.stringify(message));
    const reader = this.#reader(async () => {
      for (;;) {
        const next = await incoming.next();
        if (next.done === true) return undefined;
        const text = String(next.value[0]);
        const { type, t } = JSON.parse(text) as Message;
        if (type === 'ping') send({ type: 'pong', t });
        else if (type !== 'closing') return text;
      }
    });
    const ask: Socket['ask'] = (message) => {
      send(message);
      return reader.next(`the answer to ${String(message.type)}`);
    };
    return { ...reader, send, ask };
  }

  /** Opens a WebSocket and exchanges `hello`. */
  async hello(role: 'emitter' | 'consumer', capabilities: Message = {}): Promise<Socket> {
    const socket = await this.socket();
    const hello = {
      type: 'hello',
      versions: ['0.1'],
      role,
      identity: { agent: AGENT },
      capabilities,
    };
    expectMembers('answer to hello', await socket.ask(hello), { type: 'hello' });
    return socket;
  }

  /** Opens a WebSocket with the subscription `first`, by default for the session. */
  async subscribe(request: Message = {}): Promise<Socket> {
    const socket = await this.hello('consumer');
    const reply = await socket.ask({
      type: 'subscribe',
      id: 'first',
      filter: { session: this.session },
      ...request,
    });
    expectMembers('answer to subscribe', reply, { type: 'subscribed', id: 'first' });
    return socket;
  }

  #reader(read: (index: number) => Promise<string | undefined>): Reader {
    const texts: string[] = [];
    const next: Reader['next'] = async (subject) => {
      const text = await this.#wait(subject, read(texts.length));
      if (text === undefined) return undefined;
      texts.push(text);
      return JSON.parse(text) as Message;
    };
    return { texts, next };
  }

  async #readResponse(url: URL, response: Response): Promise<ProbeResponse> {
    const { status } = response;
    const type = mediaType(response);
    if (type === 'text/event-stream') return { status, type, body: undefined };
    const body = await this.#wait(`the body from ${url.pathname}`, responseObject(response));
    return { status, type, body };
  }

  /** Sends a GET, or a POST if there is a body. */
  #fetch(url: URL, headers: RequestHeaders, body?: string): Promise<Response> {
    const method = body === undefined ? 'GET' : 'POST';
    const response = fetch(url, {
      method,
      body: body ?? null,
      headers: { ...bearer(this.target.token), ...headers },
      redirect: 'manual',
      signal: this.#end.signal,
    });
    return this.#wait(`the headers of the response to ${method} ${url.pathname}`, response);
  }

  async #wait<T>(subject: string, result: Promise<T>): Promise<T> {
    // `within` returns undefined for a timeout, and the result itself can be undefined too.
    const settled = result.then(() => true);
    const inTime = await within(systemTimers, this.target.timeoutMs, settled);
    if (inTime === undefined) {
      throw new Error(`waited ${this.target.timeoutMs / 1000} s for ${subject}`);
    }
    return result;
  }
}

/** Returns the Events that a reader gets before this one. */
async function readEventsBefore(last: Message, reader: Reader): Promise<Message[]> {
  const events: Message[] = [];
  for (;;) {
    const message = await reader.next(`the Event with seq ${String(last.seq)}`);
    if (message === undefined) {
      throw new Error('the endpoint ended a subscription before its last Event');
    }
    if (message.id === last.id) return events;
    // Types of Events have a dot. Other frames of a WebSocket do not.
    if (String(message.type).includes('.')) events.push(message);
  }
}

function mediaType({ headers }: Response): string | undefined {
  return headers.get('content-type')?.split(';')[0]?.trim().toLowerCase();
}

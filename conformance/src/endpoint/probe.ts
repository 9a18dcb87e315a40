import { createId } from '@aepkit/envelope';
import { delay, own, systemTimers, within } from '@aepkit/utils';
import { bearer, parseRetryAfter, responseObject } from '@aepkit/utils/http';

import { skipIfRefused, Skipped } from './errors.js';
import { expectEqual, expectMembers, type Message } from './expect.js';
import { type Reader, Socket, Stream, withTimeout } from './reader.js';
import { AGENT, type CheckResult, SESSION_PREFIX, type Target } from './target.js';

/** After this long, assume that the stream withholds its headers until its first message. */
const HEADERS_TIMEOUT_MS = 500;
/** How often to emit an Event to wake such a stream. */
const WAKE_INTERVAL_MS = 25;
/** Attempts per batch while the endpoint is busy. */
const MAX_ATTEMPTS = 5;
const DEFAULT_RETRY_MS = 1000;

/** A target whose URL ends in a slash. */
export type ResolvedTarget = Target & { readonly timeoutMs: number };

/** One rule of the specification. `run` throws if the endpoint breaks it. */
export interface Check extends Omit<CheckResult, 'result' | 'detail'> {
  readonly run: (probe: Probe) => Promise<void>;
}

/** Endpoint state shared by all checks in a run. */
export interface Endpoint {
  readonly target: ResolvedTarget;
  readonly discovery: Message | undefined;
  /** Set once a stream has held back its headers. */
  delaysHeaders?: true;
}

/**
 * A token for the `Authorization` header or the `access_token` parameter. Omit both to be
 * anonymous.
 */
export interface Credentials {
  readonly header?: string | undefined;
  readonly query?: string;
}

export interface RequestOptions {
  readonly headers?: Readonly<Record<string, string>>;
  /** Defaults to the target's token. */
  readonly credentials?: Credentials;
}

/** A subscription, for either binding. */
export interface SubscribeRequest {
  /** `session` defaults to the probe's. */
  readonly filter?: Message;
  readonly from?: unknown;
  readonly capture?: string;
  readonly live?: 0;
  /** Attributes that a wake-up Event needs to pass the filter. */
  readonly matching?: Message;
}

/** `body` is the parsed JSON, or `undefined` for a stream. */
export interface ProbeResponse {
  readonly status: number;
  /** Media type, without parameters. */
  readonly type: string | undefined;
  readonly body: Message | undefined;
  readonly retryAfterMs?: number | undefined;
}

/** One check's connections. Each probe uses a fresh session to isolate it from other traffic. */
export class Probe {
  readonly session: string = SESSION_PREFIX + createId();
  /** A second session, for checks that need two. */
  readonly otherSession: string = `${this.session}-other`;
  readonly target: ResolvedTarget;
  /** The session for wake-up Events, which checks ignore. */
  readonly #wakeSession = `${this.session}-wake`;
  readonly #endpoint: Endpoint;
  readonly #abortController = new AbortController();
  readonly #sockets: Socket[] = [];
  readonly #nextSeq = new Map<unknown, number>();

  constructor(endpoint: Endpoint) {
    this.#endpoint = endpoint;
    this.target = endpoint.target;
  }

  close(): void {
    this.#abortController.abort();
    for (const socket of this.#sockets) socket.close();
  }

  /** Returns a member of the discovery document. */
  advertised(...path: readonly string[]): unknown {
    return path.reduce<unknown>(own, this.#endpoint.discovery) ?? undefined;
  }

  /** Like {@link Probe.advertised}, but skips the check if the endpoint does not offer it. */
  requireAdvertised(...path: readonly string[]): unknown {
    const value = this.advertised(...path);
    if (value === undefined || value === false) {
      throw new Skipped(`the discovery document does not offer ${path.join('.')}`);
    }
    return value;
  }

  /** Returns the target's token, or skips the check if there is none. */
  requireToken(): string {
    const { token, skipsTokenChecks = false } = this.target;
    if (token === undefined || skipsTokenChecks) {
      throw new Skipped('this check needs a token in AEP_TOKEN');
    }
    return token;
  }

  /** Returns whether the endpoint has a binding. Each one is optional (AEP-0003 §1). */
  has(route: 'stream' | 'socket'): boolean {
    return this.advertised('endpoints', route) !== undefined;
  }

  /** Creates a session's next Event, as a `notice` because endpoints may drop lower severities. */
  event(members: Message = {}): Message {
    const { session = this.session } = members;
    const seq = 'seq' in members ? members.seq : (this.#nextSeq.get(session) ?? 0);
    if (typeof seq === 'number') {
      this.#nextSeq.set(session, Math.max(seq + 1, this.#nextSeq.get(session) ?? 0));
    }
    return {
      aep: '0.1',
      id: createId(),
      source: `aep://conformance/agent/${AGENT}/session/${encodeURIComponent(String(session))}`,
      agent: AGENT,
      session,
      seq,
      type: 'x.aepkit.check.sent',
      time: new Date().toISOString(),
      severity: 'notice',
      ...members,
    };
  }

  /** Builds a route's URL, JSON-encoding any non-string parameters. */
  url(route: 'events' | 'stream' | 'socket', parameters: Message = {}): URL {
    const address = String(this.requireAdvertised('endpoints', route)).replace(
      /^ws(s?):/,
      'http$1:',
    );
    // Behind a proxy, an endpoint may not know its prefix, and call itself `/events` (O-30).
    const isRelative = this.advertised('endpoints', 'events') === '/events';
    const url = new URL(isRelative ? address.replace(/^\/(?!\/)/, '') : address, this.target.url);
    // Never send the token to an origin that the user didn't specify.
    if (url.origin !== new URL(this.target.url).origin) {
      throw new Error(
        `endpoints.${route} is at another address. Run the checks against ${url.origin}`,
      );
    }
    for (const [key, value] of Object.entries(parameters)) {
      if (value === undefined) continue;
      url.searchParams.set(key, typeof value === 'string' ? value : JSON.stringify(value));
    }
    return url;
  }

  async get(url: URL, options: RequestOptions = {}): Promise<ProbeResponse> {
    return await this.#readResponse(url, await this.#fetch(url, options));
  }

  /** Strings are sent verbatim. */
  async post(
    events: readonly (Message | string)[],
    options: RequestOptions = {},
  ): Promise<ProbeResponse> {
    const url = this.url('events');
    const lines = events.map((event) =>
      typeof event === 'string' ? event : JSON.stringify(event),
    );
    const isBatch = events.length !== 1;
    const headers = {
      'aep-version': '0.1',
      'content-type': isBatch ? 'application/x-ndjson' : 'application/json',
      ...options.headers,
    };
    const body = lines.map((line) => (isBatch ? `${line}\n` : line)).join('');
    return await this.#readResponse(url, await this.#fetch(url, { ...options, headers }, body));
  }

  /**
   * Posts Events that must be accepted, splitting and retrying to respect the endpoint's limits.
   */
  async emit(...events: readonly (Message | string)[]): Promise<void> {
    let response = await this.post(events);
    for (let attempt = 1; attempt < MAX_ATTEMPTS && isBusy(response); attempt += 1) {
      await delay(
        systemTimers,
        Math.min(response.retryAfterMs ?? DEFAULT_RETRY_MS, this.target.timeoutMs),
      );
      response = await this.post(events);
    }
    const { status } = response;
    skipIfRefused(status === 403, 'send these Events');
    if (status === 413 && events.length > 1) {
      const middle = Math.ceil(events.length / 2);
      await this.emit(...events.slice(0, middle));
      await this.emit(...events.slice(middle));
    } else if (status !== 207 || events.length === 1) {
      expectEqual('status for valid Events', status, 202);
    }
  }

  /** Makes the same subscription on each binding that the endpoint has. */
  async subscribe(request: SubscribeRequest = {}): Promise<Reader[]> {
    const readers: Reader[] = [];
    if (this.has('stream')) readers.push(await this.stream(request));
    if (this.has('socket')) readers.push(await this.socketSubscription(request));
    if (readers.length === 0) throw new Skipped('the endpoint has neither SSE nor a WebSocket');
    return readers;
  }

  /**
   * Emits a sentinel Event per session and waits for it, which proves without a timeout that
   * earlier Events aren't still on their way. Returns a function that lists what else a reader
   * received.
   */
  async drain(
    readers: readonly Reader[],
    sentinels: readonly Message[] = [this.event()],
  ): Promise<(reader: Reader) => Message[]> {
    await this.emit(...sentinels);
    for (const reader of readers) for (const last of sentinels) await reader.receive(last);
    const isSentinel = ({ id, session }: Message): boolean =>
      session === this.#wakeSession || sentinels.some((last) => last.id === id);
    // Duplicates are legal (AEP-0003 §7), so only the first copy counts.
    return ({ events }) => {
      const copies = Map.groupBy(events, ({ source, id }) => JSON.stringify([source, id]));
      return [...copies.values()]
        .flatMap((all) => all.slice(0, 1))
        .filter((each) => !isSentinel(each));
    };
  }

  /** Asserts that each reader gets exactly these Events, in this order within each session. */
  async expectEvents(
    subject: string,
    readers: readonly Reader[],
    expected: readonly Message[],
    sentinels?: readonly Message[],
  ): Promise<void> {
    const eventsOf = await this.drain(readers, sentinels);
    for (const reader of readers) {
      const actual = formatPositions(eventsOf(reader));
      expectEqual(`${subject} (${reader.name})`, actual, formatPositions(expected));
    }
  }

  /** Opens an SSE stream. Asserts that the endpoint accepts it. */
  async stream(request: SubscribeRequest = {}, options: RequestOptions = {}): Promise<Stream> {
    const response = await this.requestStream(request, options);
    expectEqual(
      'status and type of a stream',
      [response.status, mediaType(response)],
      [200, 'text/event-stream'],
    );
    return new Stream(response, this.target.timeoutMs);
  }

  /**
   * Requests an SSE stream. Many servers only flush the headers with the first message, so if
   * they're late, we retry with an extra session and emit Events to it until they arrive.
   */
  async requestStream(
    { matching, ...request }: SubscribeRequest,
    options: RequestOptions = {},
  ): Promise<Response> {
    const filter: Message = { session: this.session, ...request.filter };
    const open = async (session: unknown, signal?: AbortSignal): Promise<Response> => {
      const url = this.url('stream', { ...request, filter: { ...filter, session } });
      const headers = { accept: 'text/event-stream', ...options.headers };
      const response = await this.#fetch(url, { ...options, headers, signal });
      skipIfRefused(options.credentials === undefined && response.status === 403, 'read Events');
      return response;
    };
    if (request.live === 0) return await open(filter.session);

    if (this.#endpoint.delaysHeaders === undefined) {
      const attempt = new AbortController();
      const timeoutMs = Math.min(HEADERS_TIMEOUT_MS, this.target.timeoutMs / 2);
      const response = await within(systemTimers, timeoutMs, open(filter.session, attempt.signal));
      if (response !== undefined) return response;
      attempt.abort();
      this.#endpoint.delaysHeaders = true;
    }

    const pending = open(
      filter.session === undefined ? undefined : [filter.session, this.#wakeSession].flat(),
    );
    for (;;) {
      const response = await within(systemTimers, WAKE_INTERVAL_MS, pending);
      if (response !== undefined) return response;
      await this.emit(this.event({ ...matching, session: this.#wakeSession }));
    }
  }

  /** Opens a WebSocket and sends nothing. */
  async socket({ header, query }: Credentials = { header: this.target.token }): Promise<Socket> {
    const url = this.url('socket', { access_token: query });
    await this.target.beforeRequest?.();
    const socket = new Socket(url, { headers: bearer(header) }, this.target.timeoutMs);
    this.#sockets.push(socket);
    await socket.opened();
    return socket;
  }

  /** Opens a WebSocket and exchanges `hello`. */
  async hello(
    role: 'emitter' | 'consumer' | 'both',
    capabilities: Message = {},
    credentials?: Credentials,
  ): Promise<Socket> {
    const socket = await this.socket(credentials);
    const identity = { agent: AGENT, instance: createId() };
    const hello = { type: 'hello', versions: ['0.1'], role, identity, capabilities };
    const reply = await socket.ask(hello);
    skipIfRefused(
      credentials === undefined && reply?.code === 'unauthorized',
      `connect as ${role}`,
    );
    expectMembers('answer to hello', reply, { type: 'hello' });
    return socket;
  }

  /** Opens a WebSocket with a subscription whose id is `first`. */
  async socketSubscription(
    { filter, from, capture }: SubscribeRequest = {},
    credentials?: Credentials,
  ): Promise<Socket> {
    const socket = await this.hello('consumer', {}, credentials);
    const reply = await socket.ask({
      type: 'subscribe',
      id: 'first',
      filter: { session: this.session, ...filter },
      from,
      capture,
    });
    skipIfRefused(credentials === undefined && reply?.code === 'unauthorized', 'read Events');
    expectMembers('answer to subscribe', reply, { type: 'subscribed', id: 'first' });
    return socket;
  }

  async #readResponse(url: URL, response: Response): Promise<ProbeResponse> {
    const { status, headers } = response;
    const type = mediaType(response);
    if (type === 'text/event-stream') return { status, type, body: undefined };
    const subject = `the body from ${url.pathname}`;
    const body = await withTimeout(subject, this.target.timeoutMs, responseObject(response));
    return { status, type, body, retryAfterMs: parseRetryAfter(headers.get('retry-after')) };
  }

  /** Sends a GET, or a POST if there is a body. */
  async #fetch(
    url: URL,
    options: RequestOptions & { readonly signal?: AbortSignal | undefined },
    body?: string,
  ): Promise<Response> {
    const { headers, signal = this.#abortController.signal, credentials } = options;
    const { header, query }: Credentials = credentials ?? { header: this.target.token };
    if (query !== undefined) url.searchParams.set('access_token', query);
    const method = body === undefined ? 'GET' : 'POST';
    await this.target.beforeRequest?.();
    const response = fetch(url, {
      method,
      body: body ?? null,
      headers: { ...bearer(header), ...headers },
      redirect: 'manual',
      signal: AbortSignal.any([signal, this.#abortController.signal]),
    });
    const subject = `the headers of the response to ${method} ${url.pathname}`;
    return await withTimeout(subject, this.target.timeoutMs, response);
  }
}

/** Lists each Event's position, grouped by session because there's no ordering across sessions. */
function formatPositions(events: readonly Message[]): string[] {
  return events
    .toSorted((a, b) => String(a.session).localeCompare(String(b.session)))
    .map(({ session, epoch = 0, seq }) => `${String(session)}:${Number(epoch)}:${Number(seq)}`);
}

function isBusy({ status }: ProbeResponse): boolean {
  return status === 429 || status === 503;
}

function mediaType({ headers }: Response): string | undefined {
  return headers.get('content-type')?.split(';')[0]?.trim().toLowerCase();
}

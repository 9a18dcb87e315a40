// Where `aep inbox` gets open requests and sends its decisions. With the monitor, it uses the same
// routes as the page. With another server or a restricted token, it has to work from Events.
import { OpenRequests, REQUEST_TYPES } from '@aepkit/client/control';
import type { Endpoint, NamedSession } from '@aepkit/commands';
import { type Deliver, storedEvents } from '@aepkit/commands/control';
import { type AepEvent, dedupeKey, type JsonObject, type WireEvent } from '@aepkit/envelope';
import type { SessionRequest } from '@aepkit/model/api';
import { coalesced, isObject, own, ownString, parseExactJson } from '@aepkit/utils';

import { connect, RequestError } from '../client/api.js';
import type { MonitorContext } from '../context.js';
import { findSession } from './request-context.js';

/** A request's Event, with its JSON exactly as stored. */
type StoredRequest = Pick<WireEvent, 'event' | 'json'> & Pick<SessionRequest, 'disabledReason'>;

/** An endpoint's open requests. Methods reject with {@link CliError}. */
export interface Requests {
  /** Reads the requests that are open now. */
  load(): Promise<void>;
  /** Brings the list up to date after a live Event, or without one to poll. */
  update(wire?: WireEvent): Promise<void>;
  /** Returns the open requests, oldest first. */
  list(): readonly StoredRequest[];
  has(request: AepEvent): boolean;
  /** Returns whether another request has the same id, so that one of them may be forged. */
  isDisputed(request: AepEvent): boolean;
  /** Says why no answer can reach a request's agent right now, if the endpoint reports that. */
  disabledReason(request: AepEvent): string | undefined;
  /** Says why a request is no longer open. */
  explainEnd(request: AepEvent): string;
  /** Returns how to deliver a decision, or undefined to send it over the WebSocket. */
  route(request: AepEvent, decision: JsonObject): Deliver | undefined;
}

const PAGE_SIZE = 200;
const EXPIRED = 'the request has expired';

/** Tracks open requests, optionally only for some sessions. Call `load` before reading them. */
export async function openRequests(
  context: MonitorContext,
  endpoint: Endpoint,
  sessions?: readonly NamedSession[],
): Promise<Requests> {
  try {
    await connect(context, endpoint).call('GET /api/requests', { limit: 1 });
    return new MonitorRequests(context, endpoint, sessions);
  } catch (error) {
    if (!(error instanceof RequestError) || (error.cause.status ?? 0) >= 500) throw error;
    return createEventRequests(
      context,
      endpoint,
      sessions?.map(({ session }) => session),
    );
  }
}

function createEventRequests(
  context: MonitorContext,
  endpoint: Endpoint,
  session: readonly string[] | undefined,
): Requests {
  const tracker = new OpenRequests();
  return {
    async load() {
      for await (const wire of storedEvents(context, endpoint, { type: REQUEST_TYPES, session })) {
        tracker.push(wire);
      }
    },
    update(wire) {
      if (wire !== undefined) tracker.push(wire);
      return Promise.resolve();
    },
    list: () => tracker.list(),
    has: (request) => tracker.has(request),
    isDisputed: (request) => tracker.isDisputed(request),
    disabledReason: () => undefined,
    explainEnd(request) {
      const { type = 'attention.timeout' } = tracker.endOf(request) ?? {};
      if (type === 'attention.timeout') return EXPIRED;
      return type === 'session.ended'
        ? 'the session has ended'
        : 'the request was answered elsewhere';
    },
    route: () => undefined,
  };
}

class MonitorRequests implements Requests {
  readonly #api: ReturnType<typeof connect>;
  readonly #sessions: readonly NamedSession[] | undefined;
  /** Oldest first, keyed by session number and Event id. */
  #requests = new Map<string, StoredRequest>();

  constructor(context: MonitorContext, endpoint: Endpoint, sessions?: readonly NamedSession[]) {
    this.#api = connect(context, endpoint);
    this.#sessions = sessions;
  }

  readonly load = coalesced(async () => {
    const requests = new Map<string, StoredRequest>();
    for (const row of (await this.#readOpen()).toReversed()) {
      const key = `${row.sessionId} ${row.event}`;
      const request = this.#requests.get(key) ?? (await this.#readEvent(row));
      if (request !== undefined) {
        requests.set(key, { ...request, disabledReason: row.disabledReason });
      }
    }
    this.#requests = requests;
  });

  update(): Promise<void> {
    return this.load();
  }

  list(): readonly StoredRequest[] {
    return [...this.#requests.values()].filter(({ event }) => !hasExpired(event));
  }

  has(request: AepEvent): boolean {
    return this.list().some(({ event }) => dedupeKey(event) === dedupeKey(request));
  }

  /** Only checks open requests. The decision route catches duplicates among closed ones. */
  isDisputed({ id, source }: AepEvent): boolean {
    return this.list().some(({ event }) => event.id === id && event.source !== source);
  }

  disabledReason({ id, source }: AepEvent): string | undefined {
    return this.list().find(({ event }) => event.id === id && event.source === source)
      ?.disabledReason;
  }

  explainEnd(request: AepEvent): string {
    return hasExpired(request)
      ? EXPIRED
      : 'the request was answered elsewhere, or is no longer open';
  }

  route(request: AepEvent, decision: JsonObject): Deliver {
    return async ({ id: cliCommand }) => {
      const session = await findSession(this.#api, request);
      if (session === undefined) return { code: 'unknown-session', detail: 'the session is gone' };
      try {
        await this.#api.call('POST /api/sessions/{sessionId}/requests/{event}/decision', {
          sessionId: session.sessionId,
          event: request.id,
          body: { decision, cliCommand },
        });
        return undefined;
      } catch (error) {
        return toRefusal(error);
      }
    };
  }

  /** Returns the open requests of the chosen sessions, latest first. */
  async #readOpen(): Promise<SessionRequest[]> {
    const rows: SessionRequest[] = [];
    let before: number | undefined;
    do {
      const page = await this.#api.call('GET /api/requests', { limit: PAGE_SIZE, before });
      rows.push(...page.requests);
      before = page.next;
    } while (before !== undefined);
    return rows.filter(
      (row) =>
        this.#sessions?.some(
          ({ session, sessionId = row.sessionId }) =>
            session === row.session && sessionId === row.sessionId,
        ) ?? true,
    );
  }

  /** Returns undefined if the session has been deleted since it was listed. */
  async #readEvent({ sessionId, event: id }: SessionRequest): Promise<StoredRequest | undefined> {
    try {
      const input = { sessionId, id };
      const { body } = await this.#api.send('GET /api/sessions/{sessionId}/events/{id}', input);
      const json = body.toString();
      return { json, event: parseExactJson(json) as AepEvent };
    } catch (error) {
      if (error instanceof RequestError && error.cause.status === 404) return undefined;
      throw error;
    }
  }
}

function hasExpired({ data }: AepEvent): boolean {
  return Date.parse(ownString(data, 'expires_at') ?? '') <= Date.now();
}

/** Returns why the monitor didn't pass a decision on, or undefined if it did. */
function toRefusal(error: unknown): Awaited<ReturnType<Deliver>> {
  if (!(error instanceof RequestError)) throw error;
  const { code, status = 500, body } = error.cause;
  if (status >= 500) throw error;
  if (code === 'not-accepted') {
    // The dispatcher notices rejections and timeouts by itself.
    const outcome = own(body, 'outcome');
    if (!isObject(outcome) || outcome.type !== 'refused') return undefined;
    return { code: ownString(outcome, 'code') ?? code, detail: ownString(outcome, 'detail') };
  }
  const detail = ownString(body, 'detail');
  if (status === 401 || status === 403) return { code: 'unauthorized', detail };
  // In the protocol, `ambiguous` is about a session, not a request.
  return { code: code === 'ambiguous' ? 'disputed' : code, detail };
}

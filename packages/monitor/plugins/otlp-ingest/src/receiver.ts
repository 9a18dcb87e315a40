import { FairQueue, type Principal } from '@aepkit/access';
import { mayAccess } from '@aepkit/access/principal';
import { type BodyReader, bodyReader } from '@aepkit/binding-http';
import {
  CONTENT_TYPES,
  decodeTraces,
  encodeFailure,
  encodeResponse,
  type Encoding,
  findEncoding,
  OtlpError,
  OWN_SCOPE,
  type Rejection,
} from '@aepkit/otlp';
import { type AgentSpan, readSpan } from '@aepkit/otlp/genai';
import { type Log, RouteError, type RouteHandler } from '@aepkit/plugin';
import type { TraceSteps } from '@aepkit/plugin-live';
import { Slices } from '@aepkit/utils/slices';

import { OpenTraces } from './open-traces.js';

type Context = Parameters<RouteHandler>[0];
type UseBody = (bytes: Uint8Array, encoding: Encoding) => Promise<Rejection | undefined>;

/** Dependencies of a {@link Receiver}. */
interface ReceiverDeps {
  readonly steps: TraceSteps;
  readonly log: Log;
  readonly maxBodyBytes: number;
}

/** The server side of OTLP over HTTP. It responds in the encoding of the request. */
export class Receiver {
  /** Numbers of spans, by what became of them. */
  readonly counts = { used: 0, ignored: 0, rejected: 0 };
  readonly traces: OpenTraces;
  readonly #bodies: BodyReader;
  readonly #turns = new FairQueue();

  constructor({ steps, log, maxBodyBytes }: ReceiverDeps) {
    this.traces = new OpenTraces(steps, log);
    this.#bodies = bodyReader({ maxBodyBytes });
  }

  /** Handles `POST /v1/traces`. */
  takeTraces(c: Context, caller: Principal): Promise<Response> {
    return this.#respond(c, caller, (bytes, encoding) =>
      this.#turns.run(caller, () => this.#addSpans(bytes, encoding, caller)),
    );
  }

  /** Handles a request for another signal. */
  discard(c: Context, caller: Principal): Promise<Response> {
    return this.#respond(c, caller, () => Promise.resolve(undefined));
  }

  async #respond(c: Context, caller: Principal, use: UseBody): Promise<Response> {
    // A browser sends neither type to another site without asking it first.
    const encoding = findEncoding(c.req.header('content-type'));
    if (encoding === undefined) {
      const message = `the body must be ${CONTENT_TYPES.protobuf} or ${CONTENT_TYPES.json}. Set OTEL_EXPORTER_OTLP_PROTOCOL=http/protobuf`;
      throw new RouteError(415, 'unsupported-media-type', message, { connection: 'close' });
    }

    const type = { 'content-type': CONTENT_TYPES[encoding] };
    try {
      const rejection = await this.#bodies.take(c, caller, (bytes) => use(bytes, encoding));
      return new Response(encodeResponse(encoding, rejection), { headers: type });
    } catch (error) {
      const { status, message, headers } = toRouteError(error);
      return new Response(encodeFailure(encoding, message), {
        status,
        // The rest of the body may be unread.
        headers: { ...headers, ...type, connection: 'close' },
      });
    }
  }

  async #addSpans(
    bytes: Uint8Array,
    encoding: Encoding,
    caller: Principal,
  ): Promise<Rejection | undefined> {
    const { spans, rejected: invalid } = decodeTraces(bytes, encoding);
    const allowed: AgentSpan[] = [];
    const slices = new Slices();
    // The export of aepkit can come back through an OpenTelemetry Collector.
    const foreign = spans.filter(({ scope }) => scope !== OWN_SCOPE);
    for (const span of foreign) {
      await slices.next();
      const read = readSpan(span);
      if (mayReport(caller, read)) allowed.push(read);
    }
    await this.traces.add(allowed, caller);

    const forbidden = foreign.length - allowed.length;
    const used = allowed.filter(({ role }) => role !== undefined).length;
    this.counts.used += used;
    this.counts.ignored += spans.length - forbidden - used;
    this.counts.rejected += invalid + forbidden;
    return describeRejection(invalid, forbidden);
  }
}

/**
 * The hub checks each Event later, but by then the sender has its response. A span without a
 * session may get one from its turn.
 */
function mayReport(caller: Principal, { agent, session }: AgentSpan): boolean {
  return mayAccess(caller, { agent, session: session ?? caller.only?.session?.[0] });
}

function describeRejection(invalid: number, forbidden: number): Rejection | undefined {
  const reasons: string[] = [];
  if (invalid > 0) reasons.push('a span needs valid ids, a start, and an end that is not earlier');
  if (forbidden > 0) reasons.push('the token is for another service.name or session');
  if (reasons.length === 0) return undefined;
  return { rejected: invalid + forbidden, message: reasons.join('; ') };
}

/** Throws an error that is not about the request. */
function toRouteError(error: unknown): RouteError {
  if (error instanceof RouteError) return error;
  if (!(error instanceof OtlpError)) throw error;
  return new RouteError(error.code === 'too-many-parts' ? 413 : 400, error.code, error.message);
}

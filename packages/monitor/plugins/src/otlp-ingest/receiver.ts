import { type Principal, senderOf } from '@aepkit/access';
import { mayAccess } from '@aepkit/access/internal/principal';
import { isToken } from '@aepkit/adapters/kit';
import { type BodyReader, bodyReader } from '@aepkit/binding-http/internal';
import { type Host, RouteError, type RouteHandler } from '@aepkit/plugin';
import { Slices } from '@aepkit/utils/slices';

import { FairQueue } from '../core/index.js';
import type { TraceSteps } from '../live/index.js';
import { type AgentSpan, readSpan } from '../otlp/genai.js';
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
  type Span,
} from '../otlp/index.js';
import { type Explanation, OpenTraces } from './open-traces.js';
import { SpanJournal } from './span-journal.js';

type Context = Parameters<RouteHandler>[0];
type BodyHandler = (bytes: Uint8Array, encoding: Encoding) => Promise<Rejection | undefined>;

const UNKNOWN_SPAN: Explanation = {
  reason: 'ignored: not recognized as a turn, a call or a model request',
  remedy:
    "That's fine for HTTP or database spans. For others, set gen_ai.operation.name to invoke_agent, execute_tool or chat.",
};
const FORBIDDEN_SPAN: Explanation = {
  reason: 'rejected: the token is for another service.name or session',
  remedy:
    'Correct OTEL_SERVICE_NAME or gen_ai.conversation.id in the sender, or give it another token.',
};
const INVALID_SPAN: Explanation = {
  reason: 'rejected: invalid ids or times',
  remedy: 'A span needs valid ids, a start time, and an end time at or after it.',
};
/** Our own export can loop back through an OpenTelemetry Collector. */
const OWN_SPAN: Explanation = { reason: 'ignored: exported by aepkit itself' };

interface ReceiverDeps {
  readonly steps: TraceSteps;
  readonly host: Pick<Host, 'logger' | 'ignored'>;
  readonly maxBodyBytes: number;
  readonly journalPath: string;
}

/** The server side of OTLP over HTTP. It responds in the request's encoding. */
export class Receiver {
  /** Span counts by outcome. */
  readonly counts = { used: 0, ignored: 0, rejected: 0 };
  readonly traces: OpenTraces;
  readonly #bodies: BodyReader;
  readonly #ignored: Host['ignored'];
  readonly #queue = new FairQueue();

  constructor({ steps, host, maxBodyBytes, journalPath }: ReceiverDeps) {
    this.traces = new OpenTraces(steps, host, new SpanJournal(journalPath, steps));
    this.#ignored = host.ignored;
    this.#bodies = bodyReader({ maxBodyBytes });
  }

  receiveTraces(c: Context, caller: Principal): Promise<Response> {
    return this.#respond(c, caller, (bytes, encoding) =>
      this.#queue.run(caller, () => this.#addSpans(bytes, encoding, caller)),
    );
  }

  /** Accepts and discards logs or metrics. */
  discard(c: Context, caller: Principal, signal: string): Promise<Response> {
    return this.#respond(c, caller, () => {
      const reason = `discarded: only traces are stored, not ${signal}`;
      this.#ignored.add({ sender: senderOf(caller), origin: 'OTLP', unit: 'request', reason });
      return Promise.resolve(undefined);
    });
  }

  async #respond(c: Context, caller: Principal, handleBody: BodyHandler): Promise<Response> {
    // Browsers can't send either content type cross-origin without a preflight.
    const encoding = findEncoding(c.req.header('content-type'));
    if (encoding === undefined) {
      const message = `the body must be ${CONTENT_TYPES.protobuf} or ${CONTENT_TYPES.json}. Set OTEL_EXPORTER_OTLP_PROTOCOL=http/protobuf`;
      throw new RouteError(415, 'unsupported-media-type', message, {
        headers: { connection: 'close' },
      });
    }

    const contentType = { 'content-type': CONTENT_TYPES[encoding] };
    try {
      const rejection = await this.#bodies.take(c, senderOf(caller), (bytes) =>
        handleBody(bytes, encoding),
      );
      return new Response(encodeResponse(encoding, rejection), { headers: contentType });
    } catch (error) {
      const { status, message, headers } = toRouteError(error);
      return new Response(encodeFailure(encoding, message), {
        status,
        // The rest of the body may be unread.
        headers: { ...headers, ...contentType, connection: 'close' },
      });
    }
  }

  async #addSpans(
    bytes: Uint8Array,
    encoding: Encoding,
    caller: Principal,
  ): Promise<Rejection | undefined> {
    const { spans, rejected: invalidCount } = decodeTraces(bytes, encoding);
    const acceptedSpans: AgentSpan[] = [];
    const skippedSpans: (Explanation & { origin: string; name: string })[] = [];
    const slices = new Slices();
    for (const span of spans) {
      await slices.next();
      const agentSpan = readSpan(span);
      const explanation = findSkipReason(span, agentSpan, caller);
      if (explanation !== undefined) {
        skippedSpans.push({ ...explanation, origin: agentSpan.agent, name: span.name });
      }
      // An unrecognized span can still link others.
      if (explanation === undefined || explanation === UNKNOWN_SPAN) acceptedSpans.push(agentSpan);
    }
    await this.traces.add(acceptedSpans, caller);

    const common = { sender: senderOf(caller), unit: 'span' };
    this.#ignored.add({ ...common, ...INVALID_SPAN, origin: 'OTLP', count: invalidCount });
    for (const { name, ...explanation } of skippedSpans) {
      await slices.next();
      this.#ignored.add({ ...common, ...explanation, example: toExample(name) });
    }

    const forbiddenCount = skippedSpans.filter(
      ({ reason }) => reason === FORBIDDEN_SPAN.reason,
    ).length;
    this.counts.used += spans.length - skippedSpans.length;
    this.counts.ignored += skippedSpans.length - forbiddenCount;
    this.counts.rejected += invalidCount + forbiddenCount;
    return buildRejection(invalidCount, forbiddenCount);
  }
}

/** Returns why a span won't produce Events, or undefined if it will. */
function findSkipReason(
  { scope }: Span,
  agentSpan: AgentSpan,
  caller: Principal,
): Explanation | undefined {
  if (scope === OWN_SCOPE) return OWN_SPAN;
  if (!mayReport(caller, agentSpan)) return FORBIDDEN_SPAN;
  return agentSpan.role === undefined ? UNKNOWN_SPAN : undefined;
}

/** A span name can contain anything, such as a query. Its first word is usually enough. */
function toExample(name: string): string | undefined {
  const [word] = name.split(' ', 1);
  return isToken(word) ? word : undefined;
}

/**
 * The hub checks each Event later, but by then we've already responded. A span without a session
 * may inherit one from its turn.
 */
function mayReport(caller: Principal, { agent, session }: AgentSpan): boolean {
  if (session === undefined) return caller.only?.agent?.includes(agent) ?? true;
  return mayAccess(caller, { agent, session });
}

function buildRejection(invalidCount: number, forbiddenCount: number): Rejection | undefined {
  const reasons: string[] = [];
  if (invalidCount > 0) {
    reasons.push('a span needs valid ids, a start time, and an end time at or after it');
  }
  if (forbiddenCount > 0) reasons.push('the token is for another service.name or session');
  if (reasons.length === 0) return undefined;
  return { rejected: invalidCount + forbiddenCount, message: reasons.join('; ') };
}

/** Rethrows errors that aren't the client's fault. */
function toRouteError(error: unknown): RouteError {
  if (error instanceof RouteError) return error;
  if (!(error instanceof OtlpError)) throw error;
  return new RouteError(error.code === 'too-many-parts' ? 413 : 400, error.code, error.message);
}

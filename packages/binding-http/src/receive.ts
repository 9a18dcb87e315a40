import type {
  CallbackOptions,
  Caller,
  FairBudget,
  Limits,
  RouteError,
  RouteRequest,
} from '@aepkit/binding';
import {
  assertAccepted,
  assertFunction,
  assertOptions,
  callbackFailure,
  LIMITS,
  OWNER,
  reportFailure,
  serveRoute,
  toLimits,
  toRejection,
} from '@aepkit/binding/internal';
import { readEvents } from '@aepkit/binding/internal/node';
import { isCommand, type WireEvent } from '@aepkit/envelope';
import { isSupportedVersion, SUPPORTED_VERSIONS } from '@aepkit/envelope/internal';
import type { Optional } from '@aepkit/utils';
import { checkOptionNames, defined, type OptionNames } from '@aepkit/utils';

import { type BodyOwner, bodyOwner, createBudget } from './body-budget.js';
import { parseContentType } from './content-headers.js';
import { methodNotAllowed, rejection } from './http-statuses.js';
import { readBody } from './read-body.js';
import { type RequestView, requestView } from './request.js';
import { errorResponse, receipt } from './response.js';

/** Options of {@link receiveEvents}. Set a limit to `Infinity` to disable it. */
export interface ReceiveOptions extends Optional<Limits>, CallbackOptions {
  /** Who is sending, such as a user's id. Each sender then gets a share of `maxPendingBytes`. */
  readonly sender?: string | number | undefined;
}

const OPTIONS: OptionNames<ReceiveOptions> = { sender: true, onError: true, ...LIMITS };

/**
 * The bodies that are being read or handled. Calls with the same `maxPendingBytes` share a budget,
 * whose minimum share follows from the first call's `maxBodyBytes`.
 */
const budgets = new Map<number, FairBudget>();

/**
 * Answers one POST of Events (AEP-0003 §3.2), after your own login. It checks the version, the
 * content type and the limits, decompresses and validates the body, and refuses commands.
 *
 * `handle` is called once, and only if every Event is valid. The sender gets 202 when it resolves.
 * If it throws a `RouteError`, that becomes the response. Any other error becomes a 503, after
 * which senders retry, so expect the same `source` and `id` again. Returning an error, or a
 * `Response` that isn't OK, counts as a failure too.
 *
 * The response keeps your middleware's CORS headers and cookies.
 *
 * A 400 always has `invalid-event` as its `error`, and your own code as its `code`.
 *
 * If a body parser has already read the body, the sender gets a 500 with `body-consumed`, and the
 * error also goes to `onError`.
 *
 * @throws TypeError if `request` isn't a web-standard `Request`, Hono's context or Fastify's
 * request, or `handle` isn't a function
 * @throws RangeError if a limit is invalid
 * @example
 * ```ts
 * app.post('/events', login, (c) => receiveEvents(c, (events) => queue.add(events)));
 * ```
 */
export async function receiveEvents(
  request: RouteRequest,
  handle: (events: WireEvent[]) => unknown,
  options: ReceiveOptions = {},
): Promise<Response> {
  assertFunction('the second argument of receiveEvents', handle, '(events) => save(events)');
  assertOptions('receiveEvents(request, save, { sender })', options, ['onError']);
  checkOptionNames('receiveEvents', options, OPTIONS);
  const limits = toLimits(options);

  async function store(sealed: WireEvent[]): Promise<void> {
    const events = sealed.map((wire) => ({ ...wire }));
    refuseCommands(events);
    try {
      assertAccepted(await handle(events));
    } catch (error) {
      throw toRefusal(callbackFailure(error, options));
    }
  }

  // The prefix keeps a user named like the owner from getting the owner's budget.
  const sender = options.sender === undefined ? OWNER : `user:${options.sender}`;
  const caller: Sender = {
    ...bodyOwner(getOrCreateBudget(limits), sender),
    ingest: (body, shape = 'batch', given) => readEvents(body, { ...given, shape, limits, store }),
  };

  return serveRoute('receiveEvents', request, async (context) => {
    const view = requestView(context);
    try {
      if (context.req.raw.method !== 'POST') throw methodNotAllowed('POST');
      return receipt(await receive(view, caller, limits));
    } catch (error) {
      const refusal = toRejection(error);
      // The sender can't fix these, so the app's developer has to see them.
      if (['body-consumed', 'internal-error'].includes(refusal.code)) reportFailure(error, options);
      return errorResponse(view, refusal);
    }
  });
}

/** Only `invalid-event` tells a sender that a 400 is about its Events (AEP-0003 §3.2). */
function toRefusal(error: RouteError): RouteError {
  const { status, code, message, headers, members } = error;
  if (status !== 400 || code === 'invalid-event') return error;
  return rejection('invalid-event', message, { code, ...members, ...defined({ headers }) });
}

function getOrCreateBudget(limits: Limits): FairBudget {
  const budget = budgets.get(limits.maxPendingBytes) ?? createBudget(limits);
  budgets.set(limits.maxPendingBytes, budget);
  return budget;
}

type Sender = BodyOwner & Pick<Caller, 'ingest'>;

/** Reads an admitted POST, and resolves with the number of its Events once they're stored. */
export function receive(request: RequestView, caller: Sender, limits: Limits): Promise<number> {
  const version = request.header('aep-version');
  if (!isSupportedVersion(version)) throw unsupportedVersion(version);
  const shape = parseContentType(request.header('content-type'));
  const { maxEventBytes, maxBodyBytes, bodyTimeoutMs: timeoutMs } = limits;
  const maxBytes = shape === 'single' ? Math.min(maxEventBytes, maxBodyBytes) : maxBodyBytes;
  const use = (body: Buffer) => caller.ingest(body, shape, { transfer: true });
  return readBody(request, { owner: caller, maxBytes, timeoutMs, use });
}

/** Commands need an authenticated duplex connection (AEP-0004 §4.1). */
function refuseCommands(events: readonly WireEvent[]): void {
  const index = events.findIndex(({ event }) => isCommand(event.type));
  if (index < 0) return;
  const detail = 'commands need a duplex connection. Use the WebSocket';
  throw rejection('command-refused', detail, { index, code: 'command-refused' });
}

/**
 * This 426 has no Upgrade header. HTTP/2 forbids it, so a client behind a proxy would never see the
 * response.
 */
function unsupportedVersion(version: string | undefined): RouteError {
  const versions = SUPPORTED_VERSIONS;
  const detail =
    version === undefined
      ? 'the AEP-Version header is missing'
      : 'AEP-Version is not a supported version';
  return rejection('unsupported-version', `${detail}; send AEP-Version: ${versions.join(' or ')}`, {
    versions,
  });
}

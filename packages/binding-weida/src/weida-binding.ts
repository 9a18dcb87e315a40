import { type Access, AccessError, type Principal, type ProvedPeer } from '@aepkit/access';
import type { Hub } from '@aepkit/hub';
import { EVENT_LIMITS, toRejection } from '@aepkit/hub/batch';
import { defined, ignoreErrors, resolveLimits } from '@aepkit/utils';
import { parseRetryAfter, type RejectedRequest } from '@aepkit/utils/http';
import type { IncomingRequest, PeerIdentity, Server } from '@aepkit/weida';

import { createIngestHandler } from './ingest.js';
import { BODY_LIMITS, createBodyReader } from './read-body.js';
import { createStreamHandler, STREAM_LIMITS } from './stream.js';

type Limits = typeof EVENT_LIMITS & typeof BODY_LIMITS & typeof STREAM_LIMITS;

const LIMITS: Limits = { ...EVENT_LIMITS, ...BODY_LIMITS, ...STREAM_LIMITS };

/** Set a limit to `Infinity` to disable it. */
export interface WeidaBindingOptions extends Partial<Readonly<Limits>> {
  readonly hub: Pick<Hub, 'connect' | 'ingest'>;
  /** Decides what a user or a key may do. */
  readonly access: Pick<Access, 'admitPeer'>;
  /** Awaited before a stream starts. If several processes share a log, pass that log's `sync`. */
  readonly sync?: (() => Promise<void>) | undefined;
  /** Called once for every rejected request. Exceptions are ignored. */
  readonly onRejection?: (rejection: RejectedRequest, caller?: Principal) => void;
}

/**
 * Adds `/events` and `/stream` to a weida server, following the rules of `POST /events` and
 * `GET /stream` (AEP-0003 §3.2, §3.3). Close the hub before the server, so that each stream can
 * report why it ended.
 *
 * @throws RangeError if a limit is invalid
 * @example
 * ```ts
 * weidaBinding(await serve(unixAddress('/run/aep.sock')), { hub, access });
 * ```
 */
export function weidaBinding(server: Pick<Server, 'reply'>, options: WeidaBindingOptions): void {
  const { hub, access, sync, onRejection } = options;
  const limits = resolveLimits(options, LIMITS);
  const readBody = createBodyReader(limits);
  const ingest = createIngestHandler({ hub, readBody, limits });
  const openStream = createStreamHandler({ hub, readBody, sync, limits });

  /**
   * A weida rejection can only carry a message, so we reply with the same members as HTTP instead.
   */
  function toErrorReply(thrown: unknown, caller?: Principal): object {
    const rejection = toRejection(thrown);
    ignoreErrors(() => onRejection?.(rejection.describe(thrown), caller));
    const { status, code, message, members, headers } = rejection;
    const retryAfterMs = parseRetryAfter(headers['retry-after'] ?? null);
    return defined({ status, error: code, detail: message, ...members, retryAfterMs });
  }

  function route(
    path: string,
    scope: 'emit' | 'observe',
    handle: (request: IncomingRequest, caller: Principal) => Promise<object>,
  ): void {
    server.reply(path, async (request) => {
      let caller: Principal | undefined;
      try {
        caller = access.admitPeer(toProvedPeer(request.peer), scope);
        return await handle(request, caller);
      } catch (thrown) {
        return toErrorReply(thrown, caller);
      }
    });
  }

  route('/events', 'emit', async (request, caller) => ({
    accepted: await ingest(request, caller),
  }));
  route('/stream', 'observe', async (request, caller) => {
    const stream = await openStream(request, caller);
    request.replyHeader.contentType = 'application/x-ndjson';
    return stream;
  });
}

function toProvedPeer(peer: PeerIdentity | undefined): ProvedPeer {
  // Only a caller in this process has no identity.
  if (peer === undefined) return { uid: process.getuid?.() ?? -1 };
  if (peer.uid !== undefined) return { uid: peer.uid };
  if (peer.fingerprint !== undefined) return { fingerprint: peer.fingerprint };
  throw new AccessError('missing-token', 'a client key is required. Connect with an identity');
}

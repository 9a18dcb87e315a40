// An upstream is another endpoint whose Events this one reads. A chain lists an endpoint and all
// that it reads from, directly or not.
import { connect, type Subscription } from '@aepkit/client';
import {
  ClientError,
  connect as connectHttp,
  discover,
  type Discovery,
  type PositionStore,
} from '@aepkit/client/http';
import { SUPPORTED_VERSIONS } from '@aepkit/envelope/internal';
import { defined } from '@aepkit/utils';

import { type Chain, type OwnChain, readChain } from './chain.js';
import { unusable, type Upstream } from './load-upstreams.js';

/**
 * Reads the discovery document of an upstream and checks that this endpoint can read from it.
 *
 * Adds the chain of the upstream to `chain` before any Event is read. Two endpoints that inspect
 * each other at the same moment can both miss the loop. `Link` repeats this call while it reads,
 * and then at least one of them sees the loop.
 *
 * @throws EndpointError `upstream-unusable`, ClientError
 */
export async function inspectUpstream(
  { url, token }: Upstream,
  chain: OwnChain,
  signal: AbortSignal,
): Promise<Discovery> {
  const found = await discover(url, defined({ signal, token })).catch((error: unknown) => {
    throw error instanceof ClientError && error.code === 'unauthorized'
      ? unusable(`it does not accept the token (${error.message})`)
      : error;
  });
  const theirs = checkChain(url, found, chain);
  checkVersionAndAddresses(url, found);
  if (theirs !== undefined) chain.upstreams.set(url, theirs);
  return found;
}

/** Returns the chain that an upstream states, if it creates no loop with `chain`. */
function checkChain(url: string, found: Discovery, chain: OwnChain): Chain | undefined {
  const theirs = readChain(found.capabilities);
  if (theirs === 'invalid') {
    throw unusable(
      'it does not say clearly which endpoints it reads from, so the link could create a loop',
    );
  }
  if (theirs !== undefined && [theirs.id, ...theirs.from].includes(chain.id)) {
    // An earlier call may have added the chain of this upstream.
    chain.upstreams.delete(url);
    throw unusable(
      theirs.id === chain.id
        ? 'it is this program itself'
        : 'the link would create a loop: that endpoint already reads from this one',
    );
  }
  return theirs;
}

function checkVersionAndAddresses(url: string, found: Discovery): void {
  if (!found.versions.some((version) => SUPPORTED_VERSIONS.includes(version))) {
    throw unusable(
      `it speaks AEP ${found.versions.join(', ')}, and this program AEP ${SUPPORTED_VERSIONS.join(', ')}`,
    );
  }

  const { socket, stream } = found.endpoints;
  const elsewhere = [socket, stream].find(
    (each) =>
      each !== undefined && new URL(each.replace(/^ws/, 'http')).origin !== new URL(url).origin,
  );
  // The token is for the host that the user named.
  if (elsewhere !== undefined) {
    throw unusable(
      `it sends clients to another address, ${new URL(elsewhere).origin}; use that as the upstream`,
    );
  }
}

/** Shortest and longest wait before the next attempt to connect, in milliseconds. */
export const RETRY_MS = { minBackoffMs: 250, maxBackoffMs: 15_000 } as const;

/** The Events of an upstream. It reconnects after each break. */
export interface UpstreamStream {
  /** Its `positions` returns how far each session was read. */
  readonly subscription: Subscription;
  readonly close: () => Promise<void>;
}

/** Options of {@link openUpstream}. */
export interface OpenUpstreamOptions {
  readonly token: string | undefined;
  /** Identity of this endpoint. */
  readonly id: string;
  /** How far each session was read before. */
  readonly positions: PositionStore;
  /**
   * Maximum number of sessions whose position is remembered. The Events of further sessions arrive
   * again after a break.
   */
  readonly maxSessions: number;
}

/**
 * Opens the stream of an upstream: its WebSocket if it has one, else SSE. It brings all stored
 * Events, then new ones. If an emitter sends an Event again, so does the stream (AEP-0003 §5). This
 * endpoint connects as a consumer, because an emitter would claim the sessions of other agents.
 */
export function openUpstream(
  { url, endpoints }: Discovery,
  { token, id, positions, maxSessions }: OpenUpstreamOptions,
): UpstreamStream {
  const common = defined({ ...RETRY_MS, maxSessions, token, endpoints });
  const wanted = { from: 'all', redeliveries: true, positions } as const;
  if (endpoints.socket !== undefined) {
    const client = connect(url, {
      ...common,
      role: 'consumer',
      identity: { agent: 'aepkit', instance: id },
    });
    return { subscription: client.subscribe(wanted), close: () => client.close() };
  }
  if (endpoints.stream === undefined) throw new Error('it offers neither a WebSocket nor a stream');
  const client = connectHttp(url, common);
  return { subscription: client.subscribe(wanted), close: () => client.close() };
}

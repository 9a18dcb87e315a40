import { proveMessage } from '@aepkit/binding/internal/node';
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

import { type Chain, type LocalChain, readChain } from './chain.js';
import { type Upstream, upstreamError } from './load-upstreams.js';
import type { Selection } from './selection.js';

/**
 * Fetches an upstream's discovery document, checks that it's usable, and adds it to `chain`.
 *
 * Two endpoints that inspect each other simultaneously can both miss a loop, so `Link` repeats this
 * call while it reads.
 *
 * @throws {@link EndpointError} if the upstream is unusable
 * @throws {@link ClientError} if it's unreachable
 */
export async function inspectUpstream(
  { url, token, provenUrl: address = url }: Upstream,
  chain: LocalChain,
  signal: AbortSignal,
): Promise<Discovery> {
  const discovery = await discover(address, defined({ signal, token })).catch((error: unknown) => {
    throw error instanceof ClientError && error.code === 'unauthorized'
      ? upstreamError(`it does not accept the token (${error.message})`)
      : error;
  });
  const upstreamChain = checkChain(url, discovery, chain);
  checkVersionAndAddresses(address, discovery);
  if (upstreamChain !== undefined) chain.upstreams.set(url, upstreamChain);
  return discovery;
}

/** Returns the upstream's chain, or throws if linking to it could create a loop. */
function checkChain(url: string, discovery: Discovery, chain: LocalChain): Chain | undefined {
  const upstreamChain = readChain(discovery.capabilities);
  if (upstreamChain === 'invalid') {
    throw upstreamError('its list of upstreams is malformed, so the link could create a loop');
  }
  if (upstreamChain !== undefined && [upstreamChain.id, ...upstreamChain.from].includes(chain.id)) {
    // An earlier check may have added it.
    chain.upstreams.delete(url);
    throw upstreamError(
      upstreamChain.id === chain.id
        ? 'it is this program itself'
        : 'the link would create a loop: that endpoint already reads from this one',
    );
  }
  return upstreamChain;
}

function checkVersionAndAddresses(url: string, discovery: Discovery): void {
  if (!discovery.versions.some((version) => SUPPORTED_VERSIONS.includes(version))) {
    throw upstreamError(
      `it speaks AEP ${discovery.versions.join(', ')}, but this endpoint supports ${SUPPORTED_VERSIONS.join(', ')}`,
    );
  }

  const { socket, stream } = discovery.endpoints;
  const crossOriginUrl = [socket, stream].find(
    (endpoint) =>
      endpoint !== undefined &&
      new URL(endpoint.replace(/^ws/, 'http')).origin !== new URL(url).origin,
  );
  // Never send the token to a host that the user didn't name.
  if (crossOriginUrl !== undefined) {
    throw upstreamError(
      `it sends clients to another address, ${new URL(crossOriginUrl).origin}; use that as the upstream`,
    );
  }
}

export const RETRY_MS = { minBackoffMs: 250, maxBackoffMs: 15_000 } as const;

/** A subscription to an upstream, which reconnects automatically. */
export interface UpstreamStream {
  readonly subscription: Subscription;
  /** Rejects if the connection lacks the current local key, as when its server was starting. */
  readonly checkToken: () => Promise<void>;
  readonly close: () => Promise<void>;
}

interface OpenUpstreamOptions {
  /** Called for each connection, since a local key lasts for one run of its server. */
  readonly findUpstream: () => Promise<Upstream>;
  /** This endpoint's id. */
  readonly id: string;
  /** Where to resume. */
  readonly positions: PositionStore;
  readonly selection: Selection;
}

/**
 * Subscribes to stored and new Events, preferring WebSocket over SSE. Redeliveries are passed
 * through (AEP-0003 §5). It connects as a consumer, so that it doesn't claim any sessions.
 */
export function openUpstream(
  { url, endpoints }: Discovery,
  { findUpstream, id, positions, selection: { filter, capture } }: OpenUpstreamOptions,
): UpstreamStream {
  let sentToken: string | undefined;
  const findAddress = async () => {
    const { token, provenUrl = url } = await findUpstream();
    sentToken = new URL(provenUrl).origin === new URL(url).origin ? token : undefined;
    return { url, token: sentToken };
  };
  const checkToken = async (): Promise<void> => {
    if ((await findUpstream()).token !== sentToken) throw new Error('it has just restarted');
  };
  const clientOptions = { ...RETRY_MS, endpoints };
  const subscribeOptions = { filter, capture, from: 'all', redeliveries: true, positions } as const;
  if (endpoints.socket !== undefined) {
    const client = connect(findAddress, {
      ...clientOptions,
      role: 'consumer',
      identity: { agent: 'aepkit', instance: id },
      proveMessage,
    });
    return {
      subscription: client.subscribe(subscribeOptions),
      checkToken,
      close: () => client.close(),
    };
  }
  if (endpoints.stream === undefined) {
    throw upstreamError('it offers neither a WebSocket nor a stream');
  }
  const client = connectHttp(findAddress, clientOptions);
  return {
    subscription: client.subscribe(subscribeOptions),
    checkToken,
    close: () => client.close(),
  };
}

import dns from 'node:dns';
import { BlockList, isIPv6 } from 'node:net';

import {
  isAvailable,
  type Limits,
  listen,
  QuicClient,
  type QuicConnection,
  QuicError,
} from '@aepkit/quic';
import { isFingerprint } from '@aepkit/quic/internal';
import { systemTimers, withDeadline } from '@aepkit/utils';
import { ALPN } from '@aepkit/weida-codec';

import { toWeidaError, WeidaError } from '../errors.js';
import type { Settings } from '../options.js';
import { reportError } from '../warnings.js';
import type { Connector, Link, Listener } from './link.js';
import { fromQuic, QuicLink } from './quic-link.js';

const ADDRESS =
  /^weida:\/\/(?:(?<pin>[^@/]+)@)?(?:\[(?<ipv6>[^\]]+)\]|(?<name>[\w.-]+)):(?<port>\d{1,5})$/;

const LOOPBACK = new BlockList();
LOOPBACK.addSubnet('127.0.0.0', 8);
LOOPBACK.addAddress('::1', 'ipv6');

/** The parts of `weida://pin@host:port`. */
interface QuicAddress {
  /** The server's fingerprint. */
  readonly pin: string | undefined;
  readonly host: string;
  readonly port: number;
}

/**
 * Throws `invalid-argument` if the address is malformed, or `unavailable` without the QUIC module.
 */
export function parseQuicAddress(address: string): QuicAddress {
  const { pin, ipv6, name, port } = ADDRESS.exec(address)?.groups ?? {};
  const host = ipv6 !== undefined && isIPv6(ipv6) ? ipv6 : name;
  if (host === undefined || Number(port) > 65_535 || (pin !== undefined && !isFingerprint(pin))) {
    throw new WeidaError(
      'invalid-argument',
      `${JSON.stringify(address)} is not a weida address. Use weida://FINGERPRINT@HOST:PORT, where the fingerprint is sha256: and 64 hex digits`,
    );
  }
  if (!isAvailable()) throw fromQuic(new QuicError('unavailable'));
  return { pin, host, port: Number(port) };
}

/** The limits of weida §10 have the same names in QUIC. */
const toQuicLimits = (settings: Settings): Limits => ({
  maxConcurrentUniStreams: settings.maxConcurrentUniStreams,
  maxConcurrentBidiStreams: settings.maxConcurrentBidiStreams,
  streamReceiveWindowBytes: settings.streamReceiveWindowBytes,
  connectionReceiveWindowBytes: settings.connectionReceiveWindowBytes,
  idleTimeoutMs: settings.idleTimeoutMs,
  keepAliveMs: settings.keepAliveMs,
  maxConnections: settings.maxConnections,
  maxHandshakes: settings.maxHandshakes,
  retryAboveHandshakes: settings.retryAboveHandshakes,
  handshakeTimeoutMs: settings.helloTimeoutMs,
});

/** Returns a host's IP addresses in resolver order. */
async function resolveHost(host: string, code: 'unreachable' | 'unavailable'): Promise<string[]> {
  try {
    const records = await dns.promises.lookup(host, { all: true, order: 'verbatim' });
    return records.map(({ address }) => address);
  } catch (cause) {
    throw new WeidaError(code, `cannot find the host ${host}. Check its name`, { cause });
  }
}

/** Returns the client for a `weida://` address. Its connections share one socket. */
export function quicConnector(address: string, settings: Settings): Connector {
  const { pin, host, port } = parseQuicAddress(address);
  if (pin === undefined || port === 0) {
    throw new WeidaError(
      'invalid-argument',
      'a client address needs a fingerprint and a port. Use weida://FINGERPRINT@HOST:PORT',
    );
  }
  const client = new QuicClient({
    ...toQuicLimits(settings),
    alpn: ALPN,
    identity: settings.options.identity,
    isTrusted: (fingerprint) => fingerprint === pin,
  });

  async function connect(signal: AbortSignal): Promise<Link> {
    const ips = (await resolveHost(host, 'unreachable')).slice(0, settings.maxResolvedAddresses);
    const errors: QuicError[] = [];
    for (const [index, ip] of ips.entries()) {
      const timeoutMs = index < ips.length - 1 ? settings.connectAttemptTimeoutMs : Infinity;
      try {
        const dial = (deadline: AbortSignal) => client.connect(ip, port, deadline);
        return new QuicLink(settings, await withDeadline(systemTimers, timeoutMs, signal, dial));
      } catch (error) {
        if (!(error instanceof QuicError)) throw error;
        errors.push(error);
      }
    }
    // Prefer the error from a server that responded.
    const error = errors.find(({ code }) => code !== 'unreachable') ?? errors.at(-1);
    throw error === undefined ? new WeidaError('unreachable') : fromQuic(error);
  }
  return { settings, connect };
}

/** Returns the check for client keys, or `undefined` if clients don't need a key. */
function createClientVerifier(
  settings: Settings,
  ip: string,
): ((fingerprint: string) => boolean) | undefined {
  const { clients } = settings.options;
  const isLoopback = LOOPBACK.check(ip, isIPv6(ip) ? 'ipv6' : 'ipv4');
  if (clients === 'anyone' || (clients === undefined && isLoopback)) return undefined;
  if (clients === 'any-key') return () => true;
  if (typeof clients === 'function') {
    return (fingerprint) => {
      try {
        return clients(fingerprint);
      } catch (error) {
        // We're inside the QUIC module, which `onError` must not reenter.
        queueMicrotask(() => reportError(settings, 'clients failed', toWeidaError(error)));
        return false;
      }
    };
  }
  if (!Array.isArray(clients) || !clients.every(isFingerprint)) {
    throw new WeidaError(
      'invalid-argument',
      `specify who may connect to ${ip}. Set clients to a list of fingerprints, any-key or anyone`,
    );
  }
  const pins = new Set(clients);
  return (fingerprint) => pins.has(fingerprint);
}

/** Listens at a `weida://` address. A host name binds to its first IP address. */
export async function listenQuic(
  address: string,
  settings: Settings,
  onLink: (link: Link) => void,
): Promise<Listener> {
  const { pin, host, port } = parseQuicAddress(address);
  const { identity, onError } = settings.options;
  if (identity === undefined || (pin !== undefined && pin !== identity.fingerprint)) {
    throw new WeidaError(
      'invalid-argument',
      'a server at weida:// needs its key. Set identity, and leave other fingerprints out of the address',
    );
  }
  const [ip = host] = await resolveHost(host, 'unavailable');
  const links = new AcceptedLinks(settings, onLink);
  const server = await listen({
    ...toQuicLimits(settings),
    address: ip,
    port,
    alpn: ALPN,
    identity,
    isTrusted: createClientVerifier(settings, ip),
    onConnection: (connection) => links.add(connection),
    onError: (cause) => onError?.(new WeidaError('internal', cause.message, { cause })),
  }).catch((error: unknown) => {
    throw error instanceof QuicError ? fromQuic(error) : error;
  });
  return {
    address: `weida://${identity.fingerprint}@${isIPv6(host) ? `[${host}]` : host}:${server.port}`,
    stop() {
      server.close();
      links.refuseRequests();
    },
  };
}

/**
 * Enforces a listener's connection limits. A closed link still counts while it has pending
 * messages.
 */
class AcceptedLinks {
  readonly #settings: Settings;
  readonly #onLink: (link: Link) => void;
  readonly #links = new Set<QuicLink>();

  constructor(settings: Settings, onLink: (link: Link) => void) {
    this.#settings = settings;
    this.#onLink = onLink;
  }

  add(connection: QuicConnection): void {
    const link = new QuicLink(this.#settings, connection);
    if (this.#isFull(connection.peerFingerprint)) {
      const error = new WeidaError(
        'limit-exceeded',
        'closed a connection because there are too many. Raise maxConnectionsPerPeer or maxConnections',
      );
      link.close(error);
      this.#settings.options.onError?.(error);
      return;
    }
    this.#links.add(link);
    void link.closed().then(() => this.#links.delete(link));
    this.#onLink(link);
  }

  refuseRequests(): void {
    for (const link of this.#links) link.isRefusingRequests = true;
  }

  /** Anonymous connections never count as the same peer (weida §2.5). */
  #isFull(fingerprint: string | undefined): boolean {
    if (this.#links.size >= this.#settings.maxConnections) return true;
    if (fingerprint === undefined) return false;
    const peerLinks = [...this.#links].filter(
      ({ identity }) => identity?.fingerprint === fingerprint,
    );
    return peerLinks.length >= this.#settings.maxConnectionsPerPeer;
  }
}

import { isIPv4, isIPv6 } from 'node:net';

export interface ParsedHost {
  /** A lowercase name, a dotted IPv4 address, or a canonical IPv6 address without brackets. */
  readonly name: string;
  readonly kind: 'name' | 'ipv4' | 'ipv6';
  readonly port: number | undefined;
}

// Enough for the longest name (253 characters) with a port.
const MAX_HOST_CHARS = 262;
// Checked before lowercasing, which maps some non-ASCII letters to ASCII.
const PRINTABLE = /^[\x21-\x7e]+$/;
const AUTHORITY = /^(?:\[(?<address>[0-9a-f:.]+)\]|(?<name>[^[\]:]+))(?::(?<digits>[0-9]{1,5}))?$/;
const NAME = /^[a-z0-9_-]+(?:\.[a-z0-9_-]+)*$/;
// Rejected, because resolvers disagree on whether `127.1`, `0177.0.0.1`, `2130706433` and `0x7f.1`
// are addresses or names.
const ENDS_IN_NUMBER = /(?:^|\.)(?:[0-9]+|0x[0-9a-f]*)$/;

/** Returns the shortest form of an IPv6 address (RFC 5952). */
function canonicalIpv6(address: string): string {
  return new URL(`http://[${address}]`).hostname.slice(1, -1);
}

/**
 * Parses a `Host` header or the authority of an origin. Returns undefined for user information, a
 * trailing dot, an empty port, port 0, a zone, several values or non-ASCII characters. Never
 * throws.
 */
export function parseHost(text: string): ParsedHost | undefined {
  if (text.length > MAX_HOST_CHARS || !PRINTABLE.test(text)) return undefined;
  const { address, name = '', digits } = AUTHORITY.exec(text.toLowerCase())?.groups ?? {};
  const port = digits === undefined ? undefined : Number(digits);
  if (port !== undefined && (port === 0 || port > 65_535)) return undefined;
  if (address !== undefined) {
    return isIPv6(address) ? { name: canonicalIpv6(address), kind: 'ipv6', port } : undefined;
  }
  if (isIPv4(name)) return { name, kind: 'ipv4', port };
  return NAME.test(name) && !ENDS_IN_NUMBER.test(name) ? { name, kind: 'name', port } : undefined;
}

/**
 * Parses an address to bind to: a name, an IPv4 address, or an IPv6 address with or without
 * brackets. A port is not allowed.
 */
export function parseAddress(text: string): ParsedHost | undefined {
  // Strip an IPv6 zone, such as `%eth0`.
  const host = parseHost(isIPv6(text) ? `[${text.replace(/%.*$/, '')}]` : text);
  return host?.port === undefined ? host : undefined;
}

// ::ffff:127.0.0.0/104, which is how a dual-stack socket reports IPv4 loopback clients.
const MAPPED_LOOPBACK = /^::ffff:7f[0-9a-f]{2}:[0-9a-f]{1,4}$/;
const UNSPECIFIED: ReadonlySet<string> = new Set(['0.0.0.0', '::', '::ffff:0:0']);

/** Returns whether a host always means this machine. */
export function isLoopback({ kind, name }: ParsedHost): boolean {
  if (kind === 'ipv4') return name.startsWith('127.');
  return name === 'localhost' || name === '::1' || MAPPED_LOOPBACK.test(name);
}

/** Returns whether a bind address means all interfaces. */
export function isUnspecified(host: ParsedHost): boolean {
  return UNSPECIFIED.has(host.name);
}

/**
 * Returns whether a bind or client address is loopback: `localhost`, an IPv4 address in
 * `127.0.0.0/8`, `::1` (with or without brackets) or an IPv4-mapped loopback address.
 * `127.attacker.example`, `localhost.`, `a.localhost`, `127.1`, `0.0.0.0` and `::` are not.
 * @example
 * ```ts
 * isLoopbackHost('127.0.0.1'); // true
 * isLoopbackHost('0.0.0.0');   // false: every interface
 * ```
 */
export function isLoopbackHost(host: string): boolean {
  const parsed = parseAddress(host);
  return parsed !== undefined && isLoopback(parsed);
}

/** An origin whose scheme is not `http` or `https`, such as `chrome-extension://id`. */
const OPAQUE_ORIGIN = /^[a-z][a-z0-9+.-]{0,31}:\/\/[A-Za-z0-9._-]{1,253}$/;

/** Returns the {@link originKey} for an HTTP(S) host. It's only for comparison, and isn't a URL. */
export function webOriginKey(scheme: string, { name, port }: ParsedHost): string {
  const defaultPort = scheme === 'https' ? 443 : 80;
  return `${scheme}://${name} ${port ?? defaultPort}`;
}

/** Normalizes an origin for comparison. Returns undefined for `null`, a path or a list. */
export function originKey(text: string): string | undefined {
  if (!/^https?:/i.test(text)) return OPAQUE_ORIGIN.test(text) ? text : undefined;
  const match = /^(?<scheme>https?):\/\/(?<authority>.*)$/.exec(text);
  const { scheme = '', authority = '' } = match?.groups ?? {};
  const host = parseHost(authority);
  return host === undefined ? undefined : webOriginKey(scheme, host);
}

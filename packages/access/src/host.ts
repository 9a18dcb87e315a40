import { isIPv4, isIPv6 } from 'node:net';

/** Host with an optional port. */
export interface ParsedHost {
  /** Lower-case name, dotted IPv4 address, or shortest form of an IPv6 address, without brackets. */
  readonly name: string;
  readonly kind: 'name' | 'ipv4' | 'ipv6';
  readonly port: number | undefined;
}

// A name has at most 253 characters. Brackets and a port can be added.
const MAX_HOST_CHARS = 262;
// Checked before the conversion to lower case, which turns some non-ASCII letters into ASCII ones.
const PRINTABLE = /^[\x21-\x7e]+$/;
const AUTHORITY = /^(?:\[([0-9a-f:.]+)\]|([^[\]:]+))(?::([0-9]{1,5}))?$/;
const NAME = /^[a-z0-9_-]+(?:\.[a-z0-9_-]+)*$/;

/** Returns the shortest form of an IPv6 address (RFC 5952). */
function shortest(address: string): string {
  return new URL(`http://[${address}]`).hostname.slice(1, -1);
}

function literalOrName(text: string): Omit<ParsedHost, 'port'> | undefined {
  if (isIPv4(text)) return { name: text, kind: 'ipv4' };
  if (!NAME.test(text)) return undefined;
  // Some resolvers read `127.1`, `0177.0.0.1`, `2130706433` and `0x7f.1` as addresses, others as names.
  const last = text.slice(text.lastIndexOf('.') + 1);
  if (/^(?:[0-9]+|0x[0-9a-f]*)$/.test(last)) return undefined;
  return { name: text, kind: 'name' };
}

/**
 * Parses a `Host` header or the authority of an origin. Returns undefined for user information, a trailing dot, an empty port, port 0, a zone,
 * several values or non-ASCII characters. Never throws.
 */
export function parseHost(text: string): ParsedHost | undefined {
  if (text.length > MAX_HOST_CHARS || !PRINTABLE.test(text)) return undefined;
  const match = AUTHORITY.exec(text.toLowerCase());
  if (!match) return undefined;
  const [, address, name, digits] = match;
  const port = digits === undefined ? undefined : Number(digits);
  if (port !== undefined && (port === 0 || port > 65_535)) return undefined;
  if (address !== undefined) return isIPv6(address) ? { name: shortest(address), kind: 'ipv6', port } : undefined;
  const host = name === undefined ? undefined : literalOrName(name);
  return host && { ...host, port };
}

/** Parses an address to bind to: a name, an IPv4 address, or an IPv6 address with or without brackets. A port is not allowed. */
export function parseAddress(text: string): ParsedHost | undefined {
  const host = parseHost(isIPv6(text) ? `[${text.replace(/%.*$/, '')}]` : text);
  return host?.port === undefined ? host : undefined;
}

// ::ffff:127.0.0.0/104: a dual-stack socket shows IPv4 clients like this.
const MAPPED_LOOPBACK = /^::ffff:7f[0-9a-f]{2}:[0-9a-f]{1,4}$/;
const UNSPECIFIED: ReadonlySet<string> = new Set(['0.0.0.0', '::', '::ffff:0:0']);

/** Returns whether a host always means this machine. */
export function isLoopback(host: ParsedHost): boolean {
  switch (host.kind) {
    case 'name':
      return host.name === 'localhost';
    case 'ipv4':
      return host.name.startsWith('127.');
    case 'ipv6':
      return host.name === '::1' || MAPPED_LOOPBACK.test(host.name);
  }
}

/** Returns whether an address to bind to means all network interfaces. */
export function isUnspecified(host: ParsedHost): boolean {
  return UNSPECIFIED.has(host.name);
}

/**
 * Returns whether an address to bind to, or of a client, is loopback. These are: `localhost`, an IPv4 address in `127.0.0.0/8`, `::1` (with
 * or without brackets) or an IPv4-mapped loopback address. `127.attacker.example`, `localhost.`,
 * `a.localhost`, `127.1`, `0.0.0.0` and `::` are not.
 *
 * @example
 * isLoopbackHost('127.0.0.1'); // true
 * isLoopbackHost('0.0.0.0');   // false: every interface
 */
export function isLoopbackHost(host: string): boolean {
  const parsed = parseAddress(host);
  return parsed !== undefined && isLoopback(parsed);
}

/** Origin with the scheme `http` or `https`. */
export interface WebOrigin {
  readonly scheme: 'http' | 'https';
  readonly host: ParsedHost;
  readonly port: number;
}

const DEFAULT_PORTS = { http: 80, https: 443 } as const;
const OPAQUE_ORIGIN = /^[a-z][a-z0-9+.-]{0,31}:\/\/[A-Za-z0-9._-]{1,253}$/;

/** Returns the port of a host, or else the default port of the scheme. */
export function portOf(host: ParsedHost, scheme: 'http' | 'https'): number {
  return host.port ?? DEFAULT_PORTS[scheme];
}

/** Parses an `Origin` header with a web scheme. Returns undefined for `null`, paths, several values and other schemes. */
export function parseWebOrigin(text: string): WebOrigin | undefined {
  const scheme = text.startsWith('http://') ? 'http' : text.startsWith('https://') ? 'https' : undefined;
  if (scheme === undefined) return undefined;
  const host = parseHost(text.slice(scheme.length + 3));
  return host && { scheme, host, port: portOf(host, scheme) };
}

/** Returns a string that is equal for equal origins. Undefined if the header is not an origin. */
export function originKey(text: string): string | undefined {
  const web = parseWebOrigin(text);
  if (web) return `${web.scheme}://${web.host.name} ${web.port}`;
  if (/^https?:/i.test(text)) return undefined;
  return OPAQUE_ORIGIN.test(text) ? text : undefined;
}

import { isLoopback } from '@aepkit/utils/http';

/**
 * Returns the name of the spool folder for a monitor's URL, which the hook command and the
 * monitor must agree on. Loopback URLs with the same port and path share a name, such as
 * `local-8787`. Other names include the scheme and host too, but never credentials or a query.
 */
export function targetName(url: URL): string {
  const port = url.port || (url.protocol === 'https:' ? '443' : '80');
  const path = url.pathname.replace(/\/+$/, '');
  const host = isLoopback(url.hostname)
    ? `local-${port}`
    : `${url.protocol.slice(0, -1)}-${url.hostname}-${port}`;
  const name = `${host}${path}`.replace(
    /[^A-Za-z0-9.-]/g,
    (character) => `_${character.charCodeAt(0).toString(16).padStart(2, '0')}`,
  );
  // Truncation alone could give two endpoints the same name and misroute calls, so add a hash.
  if (name.length <= MAX_NAME_LENGTH) return name;
  const suffix = `_${fnv(name)}`;
  return name.slice(0, MAX_NAME_LENGTH - suffix.length) + suffix;
}

/** File systems allow 255 bytes. */
const MAX_NAME_LENGTH = 240;

/** 64-bit FNV-1a, because `node:crypto` loads too slowly for a hook command. */
function fnv(text: string): string {
  let hash = 0xcbf29ce484222325n;
  for (let index = 0; index < text.length; index += 1) {
    hash = BigInt.asUintN(64, (hash ^ BigInt(text.charCodeAt(index))) * 0x100000001b3n);
  }
  return hash.toString(16).padStart(16, '0');
}

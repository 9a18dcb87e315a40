/**
 * Returns the folder name for the hook calls spooled for a collector at this URL. The hook command
 * and the collector both compute it. All local URLs with the same port and path have the same name,
 * such as `local-8787`. Other names contain scheme, host, port and path. Credentials and queries
 * are left out.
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
  // If a long name were only shortened, two endpoints could have the same one, and calls would go
  // to the wrong endpoint. So its last 17 characters are `_` and a hash.
  if (name.length <= MAX_NAME_LENGTH) return name;
  return `${name.slice(0, MAX_NAME_LENGTH - 17)}_${fnv(name)}`;
}

/** Maximum length of a name. File systems allow 255 bytes. */
const MAX_NAME_LENGTH = 240;

/** FNV-1a with 64 bits. `node:crypto` takes too long to load for a hook command. */
function fnv(text: string): string {
  let hash = 0xcbf29ce484222325n;
  for (let at = 0; at < text.length; at += 1) {
    hash = BigInt.asUintN(64, (hash ^ BigInt(text.charCodeAt(at))) * 0x100000001b3n);
  }
  return hash.toString(16).padStart(16, '0');
}

/** Whether the host of a URL is this machine. */
export function isLoopback(hostname: string): boolean {
  return hostname === 'localhost' || hostname === '[::1]' || /^127\.\d+\.\d+\.\d+$/.test(hostname);
}

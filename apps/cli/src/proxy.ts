import { isLoopback } from '@aepkit/spool/place';

/** Returns the name of a variable that sets a proxy, or undefined if there is none. */
export function proxyVariable(): string | undefined {
  return ['HTTPS_PROXY', 'https_proxy', 'HTTP_PROXY', 'http_proxy'].find((name) => (process.env[name] ?? '') !== '');
}

/**
 * Keeps requests to this machine away from the proxy of the environment, which would get the key of the owner. `fetch` reads `no_proxy` for each
 * request, but does not know ranges of addresses. So each address is added when it is used.
 */
export function bypassProxyForLoopback(): void {
  if (proxyVariable() === undefined) return;
  const { fetch } = globalThis;
  globalThis.fetch = async (input, init) => {
    const { hostname } = new URL(input instanceof Request ? input.url : input);
    const direct = process.env.no_proxy ?? process.env.NO_PROXY ?? '';
    // In a list, `*` no longer means all hosts.
    if (isLoopback(hostname) && direct !== '*' && !direct.split(',').includes(hostname)) process.env.no_proxy = `${hostname},${direct}`;
    return await fetch(input, init);
  };
}

// `NODE_USE_ENV_PROXY` covers `fetch`, but not `ws`, which opens its own connections.
import type { EventEmitter } from 'node:events';
import type { Agent, ClientRequest } from 'node:http';
import type { Duplex } from 'node:stream';

import { isLoopback, parseUrl } from './http-client.js';
import { hideUserInfo } from './text.js';
import { ignoreErrors } from './values.js';

interface ProxyOptions {
  readonly agent?: Agent;
  readonly finishRequest?: (request: ClientRequest, webSocket: EventEmitter) => void;
}

/**
 * Returns the options that send one socket of `ws` through the proxy that `fetch` would use.
 * Loopback stays direct, and so does a connection without TLS, whose token the proxy could read.
 */
export function proxyOptions(url: string | URL): ProxyOptions {
  const proxy = findProxy(parseUrl(url));
  if (proxy === undefined) return {};

  let tunnel: Duplex | null | undefined;
  class TunnelAgent extends process.getBuiltinModule('node:https').Agent {
    override createConnection(...args: Parameters<Agent['createConnection']>) {
      tunnel = super.createConnection(...args);
      return tunnel;
    }
  }
  return {
    agent: new TunnelAgent({ proxyEnv: { https_proxy: proxy } }),
    finishRequest(request, webSocket) {
      // Aborting a request leaves its unfinished tunnel open, which keeps the process alive.
      webSocket.once('close', () => tunnel?.destroy());
      request.prependListener('error', hidePassword).end();
    },
  };
}

/** If a tunnel is refused, Node 24.13 and earlier quote the proxy's whole URL. */
function hidePassword(error: Error): void {
  const { message, stack = '' } = error;
  error.message = hideUserInfo(message);
  error.stack = stack.replace(message, error.message);
}

/**
 * Follows the rules of `fetch` in Node 24. Its global agent has others: it doesn't fall back to
 * `HTTP_PROXY`, and an entry in `NO_PROXY` doesn't cover its subdomains.
 */
function findProxy(url: URL | undefined): string | undefined {
  if (url === undefined || !/^(?:wss|https):$/.test(url.protocol)) return undefined;
  // Node only sets this if it was told to use a proxy.
  const env = ignoreErrors(
    () => process.getBuiltinModule('node:https').globalAgent.options.proxyEnv,
  );
  if (!env || isExempt(url, env.no_proxy ?? env.NO_PROXY)) return undefined;
  return [env.https_proxy ?? env.HTTPS_PROXY, env.http_proxy ?? env.HTTP_PROXY].find(Boolean);
}

function isExempt({ hostname, port }: URL, noProxy = ''): boolean {
  if (isLoopback(hostname) || noProxy === '*') return true;
  const names = [`.${hostname}`, `.${hostname}:${port || 443}`];
  const entries = noProxy.toLowerCase().match(/[^\s,]+/g) ?? [];
  const domains = entries.map((entry) => entry.replace(/^\*?\./, ''));
  return domains.some((domain) => names.some((name) => name.endsWith(`.${domain}`)));
}

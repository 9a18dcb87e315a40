import { isLoopbackHost } from '@aepkit/access/internal';
import { findLocalKey } from '@aepkit/access/internal/local-key';
import type { Values } from '@aepkit/config';
import { stateFolder } from '@aepkit/config/internal/folders';

import { readTokenFile } from '../../endpoint-access.js';
import { EndpointError } from '../../errors.js';
import type { settings } from './settings.js';

/** An endpoint to read from. */
export interface Upstream {
  /** The base URL, with a trailing slash. */
  readonly url: string;
  readonly token: string | undefined;
  /** Set if `token` is a local key: the URL that proved it, as `localhost` can lead elsewhere. */
  readonly provenUrl?: string;
}

const TOKEN = /^[A-Za-z0-9._~+/-]+=*$/;

/**
 * Returns the configured upstreams with their tokens.
 *
 * @throws {@link EndpointError} if a URL, a token or the token file is unusable
 */
export async function loadUpstreams(
  values: Pick<Values<typeof settings>, 'upstream' | 'upstream-token' | 'upstream-token-file'>,
): Promise<readonly Upstream[]> {
  const urls = values.upstream.map(parseBaseUrl);
  const duplicate = urls.find((url, index) => urls.indexOf(url) !== index);
  if (duplicate !== undefined) throw upstreamError(`the upstream ${duplicate} is given twice`);

  const tokens = new Map<string, string>();
  // Errors never quote `token` or `url`, since even the URL may be a misplaced token.
  const assignToken = (location: string, token: string, url?: string): void => {
    if (!TOKEN.test(token)) {
      throw upstreamError(`the token in ${location} has characters that a header cannot contain`);
    }
    if (url === undefined && urls.length !== 1) {
      throw upstreamError(
        `the token in ${location} needs exactly one upstream; for several, add a "URL token" line for each to upstream-token-file`,
      );
    }
    const upstream =
      url === undefined
        ? urls[0]
        : urls.find((candidate) => URL.canParse(url) && parseBaseUrl(url) === candidate);
    if (upstream === undefined) {
      throw upstreamError(`the URL in ${location} is not one of the upstreams`);
    }
    tokens.set(upstream, token);
  };

  const file = values['upstream-token-file'];
  const lines = (await readTokenFile(file)).split(/\r?\n/);
  for (const [index, line] of lines.entries()) {
    const [first = '', second, ...extraFields] = line.trim().split(/[ \t]+/);
    const location = `line ${index + 1} of ${file}`;
    if (first === '' || first.startsWith('#')) continue;
    if (extraFields.length > 0) throw upstreamError(`${location} must be a token, or "URL token"`);
    if (second === undefined) assignToken(location, first);
    else assignToken(location, second, first);
  }
  // Without a token, the link would fall back to the local key.
  if (file !== undefined && tokens.size === 0) throw upstreamError(`${file} contains no token`);
  if (values['upstream-token'] !== undefined) {
    assignToken('upstream-token', values['upstream-token']);
  }
  return urls.map((url) => ({ url, token: tokens.get(url) }));
}

/** Falls back to the local key, if the upstream is one of this user's servers. Never rejects. */
export async function withLocalKey(upstream: Upstream, signal: AbortSignal): Promise<Upstream> {
  if (upstream.token !== undefined) return upstream;
  const key = await findLocalKey(stateFolder(), new URL(upstream.url), (address, init) =>
    fetch(address, { ...init, redirect: 'error', signal: AbortSignal.any([init.signal, signal]) }),
  );
  return key === undefined ? upstream : { ...upstream, token: key.token, provenUrl: key.url };
}

function parseBaseUrl(text: string): string {
  const url = URL.parse(text);
  if (url === null || !/^https?:$/.test(url.protocol)) {
    // `localhost:8787` parses as a scheme and a path. Only echo input of that form, since anything
    // else may contain a password.
    const suggestion = /^[\w.-]+:\d{1,5}\/?$/.test(text)
      ? `; did you mean http://${text}?`
      : ', such as http://127.0.0.1:8787';
    throw upstreamError(`an upstream must be an http or https URL${suggestion}`);
  }
  if (url.username !== '' || url.password !== '') {
    throw upstreamError('put the upstream token in upstream-token-file, not in the URL');
  }
  // AEP-0003 §8.1 requires TLS between machines. Plain HTTP is allowed for loopback, which includes
  // the local end of a tunnel.
  if (url.protocol === 'http:' && !isLoopbackHost(url.hostname)) {
    throw upstreamError(`${url.host} is another machine: use https`);
  }
  return url.origin + url.pathname.replace(/\/?$/, '/');
}

export function upstreamError(message: string): EndpointError {
  return new EndpointError('upstream-unusable', message);
}

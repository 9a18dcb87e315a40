import { isLoopbackHost } from '@aepkit/access';
import { ownerTokenFile, readOwnerToken } from '@aepkit/access/owner-token';
import { dataSettings, loadSomeSettings, type Values } from '@aepkit/config';
import { settingsFile } from '@aepkit/config/folders';
import { EndpointError, readTokenFile } from '@aepkit/endpoint';

import type { settings } from './settings.js';

/** An endpoint to read from. */
export interface Upstream {
  /** The base URL, with a trailing slash. */
  readonly url: string;
  readonly token: string | undefined;
}

const TOKEN = /^[A-Za-z0-9._~+/-]+=*$/;

/**
 * Returns the configured upstreams with their tokens.
 *
 * @throws {@link EndpointError} if a URL, a token or the token file is unusable
 */
export async function loadUpstreams(
  values: Omit<Values<typeof settings>, 'upstream-as-owner'>,
): Promise<readonly Upstream[]> {
  const urls = values.upstream.map(baseUrl);
  const duplicate = urls.find((url, index) => urls.indexOf(url) !== index);
  if (duplicate !== undefined) throw unusable(`the upstream ${duplicate} is given twice`);

  const tokens = new Map<string, string>();
  // Errors never quote `token` or `url`, since even the URL may be a misplaced token.
  const assign = (location: string, token: string, url?: string): void => {
    if (!TOKEN.test(token)) {
      throw unusable(`the token in ${location} has characters that a header cannot contain`);
    }
    if (url === undefined && urls.length !== 1) {
      throw unusable(
        `the token in ${location} needs exactly one upstream; for several, add a "URL token" line for each to upstream-token-file`,
      );
    }
    const upstream =
      url === undefined ? urls[0] : urls.find((each) => URL.canParse(url) && baseUrl(url) === each);
    if (upstream === undefined) {
      throw unusable(`the URL in ${location} is not one of the upstreams`);
    }
    tokens.set(upstream, token);
  };

  const file = values['upstream-token-file'];
  const lines = (await readTokenFile(file)).split(/\r?\n/);
  for (const [index, line] of lines.entries()) {
    const [first = '', second, ...others] = line.trim().split(/[ \t]+/);
    const location = `line ${index + 1} of ${file}`;
    if (first === '' || first.startsWith('#')) continue;
    if (others.length > 0) throw unusable(`${location} must be a token, or "URL token"`);
    if (second === undefined) assign(location, first);
    else assign(location, second, first);
  }
  if (values['upstream-token'] !== undefined) assign('upstream-token', values['upstream-token']);
  return urls.map((url) => ({ url, token: tokens.get(url) }));
}

/**
 * Falls back to the owner token, which changes at each start, if the upstream is this user's own
 * collector. The origin must match exactly, because `localhost` could reach another user's program
 * instead of `127.0.0.1`.
 */
export async function withOwnerToken(upstream: Upstream): Promise<Upstream> {
  if (upstream.token !== undefined) return upstream;
  const { data } = loadSomeSettings(dataSettings, {
    env: process.env,
    userConfig: settingsFile(),
  }).values;
  const owner = await readOwnerToken(ownerTokenFile(data));
  return owner !== undefined && new URL(owner.url).origin === new URL(upstream.url).origin
    ? { ...upstream, token: owner.token }
    : upstream;
}

function baseUrl(text: string): string {
  const url = URL.parse(text);
  if (url === null || !/^https?:$/.test(url.protocol)) {
    // `localhost:8787` parses as a scheme and a path. Only echo input of that form, since anything
    // else may contain a password.
    const suggestion = /^[\w.-]+:\d{1,5}\/?$/.test(text)
      ? `; did you mean http://${text}?`
      : ', such as http://127.0.0.1:8787';
    throw unusable(`an upstream must be an http or https URL${suggestion}`);
  }
  if (url.username !== '' || url.password !== '') {
    throw unusable('put the upstream token in upstream-token-file, not in the URL');
  }
  // AEP-0003 §8.1 requires TLS between machines. Plain HTTP is allowed for loopback, which includes
  // the local end of a tunnel.
  if (url.protocol === 'http:' && !isLoopbackHost(url.hostname)) {
    throw unusable(`${url.host} is another machine: use https`);
  }
  return url.origin + url.pathname.replace(/\/?$/, '/');
}

export function unusable(message: string): EndpointError {
  return new EndpointError('upstream-unusable', message);
}

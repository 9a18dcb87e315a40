// A minimal `fetch` for short-lived programs. Loading Node's own takes longer than starting Node.
import { once } from 'node:events';
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';

import { isLoopbackHost } from '@aepkit/access/internal';
import { countJsonValues, LineBuffer, parseJsonQuotingLongIds } from '@aepkit/utils';

import type { FetchInit, FetchResponse } from './client/client.js';

/** A response with diffs can contain millions of short lines. */
const LIMITS = { maxValues: 4_000_000 };

/** 80 MiB. The largest response is an export page, whose last Event can be 64 MiB. */
const MAX_RESPONSE_BYTES = 83_886_080;
const TIMEOUT_MS = 30_000;

export interface BufferedResponse extends FetchResponse {
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
  json(): Promise<unknown>;
}

export interface NodeFetchInit extends FetchInit {
  /**
   * Timeout for the whole response, in milliseconds.
   *
   * @defaultValue 30_000
   */
  readonly timeoutMs?: number | undefined;
  /**
   * Set for the user's own server, which its data folder has named. At a loopback address, its
   * certificate may then be for any host.
   */
  readonly isOwnServer?: boolean | undefined;
}

/**
 * Sends a request with `node:http` or `node:https`, and buffers up to 80 MiB of response. It
 * doesn't follow redirects, and bypasses proxies for loopback addresses.
 */
export async function nodeFetch(address: string, init: NodeFetchInit): Promise<BufferedResponse> {
  const { method, headers, signal, timeoutMs = TIMEOUT_MS } = init;
  const url = new URL(address);
  const http = process.getBuiltinModule(url.protocol === 'https:' ? 'node:https' : 'node:http');
  // The default agent may use a proxy, which must not get the owner token.
  const options = init.isOwnServer === true ? { checkServerIdentity: () => undefined } : {};
  const agent = isLoopbackHost(url.hostname)
    ? new http.Agent({ keepAlive: false, ...options })
    : undefined;
  const request = http.request(url, { method, headers, agent, signal });

  const timer = setTimeout(() => {
    request.destroy(new Error(`no response within ${timeoutMs / 1000}s`));
  }, timeoutMs);
  request.on('close', () => clearTimeout(timer));
  // Once the headers have arrived, errors surface in `readBody`.
  request.on('error', () => undefined);

  request.end(init.body);
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  const body = await readBody(response);
  // Whoever reads the text is about to parse it.
  const text = () =>
    Promise.resolve(body.toString()).then((json) => {
      countJsonValues(json, LIMITS);
      return json;
    });
  const json = () => text().then(parseJsonQuotingLongIds);
  return { status: response.statusCode ?? 500, headers: response.headers, body, text, json };
}

async function readBody(response: AsyncIterable<Buffer>): Promise<Buffer> {
  const body = new LineBuffer(MAX_RESPONSE_BYTES);
  for await (const chunk of response) {
    body.append(chunk);
    if (body.size > MAX_RESPONSE_BYTES) throw new Error('the response is too long');
  }
  return Buffer.from(body.finish().bytes);
}

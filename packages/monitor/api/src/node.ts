// A `fetch` for short-lived programs. That of Node takes longer to load than Node itself.
import { once } from 'node:events';
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';

import { isLoopbackHost } from '@aepkit/access';
import { parseBoundedJson } from '@aepkit/utils';

import type { FetchInit, FetchResponse } from './client/client.js';

/** A response with diffs can have a value for each of millions of short lines. */
const LIMITS = { maxValues: 4_000_000 };

/** 80 MiB. The largest response is a page of an export, whose last Event can have 64 MiB. */
const MAX_RESPONSE_BYTES = 83_886_080;
const TIMEOUT_MS = 30_000;

/** A response that was read completely. */
export interface BufferedResponse extends FetchResponse {
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

/** Options for {@link nodeFetch}. */
export interface NodeFetchInit extends FetchInit {
  /** Time for the whole response in milliseconds. Default: 30 s. */
  readonly timeoutMs?: number | undefined;
}

/**
 * Sends a request with `node:http` or `node:https`, and reads its response of up to 80 MiB. It
 * follows no redirect, and uses no proxy for this machine.
 */
export async function nodeFetch(address: string, init: NodeFetchInit): Promise<BufferedResponse> {
  const { method, headers, signal, timeoutMs = TIMEOUT_MS } = init;
  const url = new URL(address);
  const http = process.getBuiltinModule(url.protocol === 'https:' ? 'node:https' : 'node:http');
  // The default agent may use a proxy, which must not get the owner token.
  const agent = isLoopbackHost(url.hostname) ? new http.Agent() : undefined;
  const request = http.request(url, { method, headers, agent, signal });

  const timer = setTimeout(() => {
    request.destroy(new Error(`no response within ${timeoutMs / 1000}s`));
  }, timeoutMs);
  request.on('close', () => clearTimeout(timer));
  // After the headers, `readBody` gets the errors.
  request.on('error', () => undefined);

  request.end(init.body);
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  const body = await readBody(response);
  return {
    status: response.statusCode ?? 500,
    headers: response.headers,
    body,
    json: () => Promise.resolve(body.toString()).then((text) => parseBoundedJson(text, LIMITS)),
  };
}

async function readBody(response: AsyncIterable<Buffer>): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response) {
    bytes += chunk.length;
    if (bytes > MAX_RESPONSE_BYTES) throw new Error('the response is too long');
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

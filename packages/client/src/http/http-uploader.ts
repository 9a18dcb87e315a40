import { AEP_VERSION } from '@aepkit/envelope';
import { type FetchLike, isWebPage, parseRetryAfter, responseObject } from '@aepkit/utils/http';

import type { AddressLookup } from '../address.js';
import type { ClientOptions } from '../client.js';
import { Diagnosis } from '../diagnosis.js';
import { ClientError } from '../errors.js';
import {
  type BatchOptions,
  BatchUploader,
  type EndpointResponse,
  type PostBatch,
} from '../resume/batch-uploader.js';
import { type HttpTarget, httpTarget } from './http-target.js';

export interface UploadOptions extends BatchOptions {
  /** @defaultValue the global `fetch` */
  readonly fetch?: FetchLike;
}

/** `url` is the endpoint's base URL. */
export type HttpUploaderOptions = UploadOptions &
  ClientOptions & { readonly url: string | URL | AddressLookup };

/** Sends Events by POST (AEP-0003 §3.2). */
export class HttpUploader extends BatchUploader {
  /** @throws RangeError or TypeError if an option is invalid, without quoting the URL or token */
  constructor(options: HttpUploaderOptions) {
    super(options, createPost(options));
  }
}

function createPost(options: HttpUploaderOptions): PostBatch {
  const target = httpTarget(options, 'events');
  const diagnosis = new Diagnosis(options.fetch);
  return async (lines, signal) => {
    const resolvedTarget = typeof target === 'function' ? await target(signal) : target;
    try {
      const response = await post(options, resolvedTarget, lines, signal);
      diagnosis.connected();
      return response;
    } catch (cause) {
      if (signal.aborted || cause instanceof ClientError) throw cause;
      const { detail, rejection: reason } = await diagnosis.explain(cause, resolvedTarget.url);
      throw new ClientError(reason === undefined ? 'network' : 'rejected', detail, {
        cause,
        reason,
      });
    }
  };
}

async function post(
  { fetch = globalThis.fetch }: UploadOptions,
  { url, headers }: HttpTarget,
  lines: readonly string[],
  signal: AbortSignal,
): Promise<EndpointResponse> {
  const isSingle = lines.length === 1;
  // A redirected POST becomes a GET, and its 200 would look like success.
  const response = await fetch(url, {
    method: 'POST',
    headers: {
      ...headers,
      'content-type': isSingle ? 'application/json' : 'application/x-ndjson',
      'aep-version': AEP_VERSION,
    },
    body: lines.join('\n') + (isSingle ? '' : '\n'),
    signal,
    redirect: 'manual',
    credentials: 'omit',
  });
  if (response.ok && (await isWebPage(response))) {
    throw new ClientError(
      'unexpected-response',
      `the response is a web page with status ${response.status}, such as a proxy login page. Check the URL, and that the proxy lets requests through`,
      { status: response.status },
    );
  }
  return {
    status: response.status,
    // Read the body of a 202 as well, so that the connection can be reused.
    body: await responseObject(response),
    retryAfterMs: parseRetryAfter(response.headers.get('retry-after')),
  };
}

import type { PostBatch } from '@aepkit/binding';
import { ResponseError } from '@aepkit/binding/internal';
import { postLines } from '@aepkit/binding-http/internal/client';
import type { FetchLike } from '@aepkit/utils/http';

import type { AddressLookup } from '../address.js';
import type { ClientOptions } from '../client.js';
import { Diagnosis } from '../diagnosis.js';
import { ClientError } from '../errors.js';
import type { BatchOptions } from '../resume/batch-uploader.js';
import { httpTarget } from './http-target.js';

export interface UploadOptions extends BatchOptions {
  /** @defaultValue the global `fetch` */
  readonly fetch?: FetchLike | undefined;
}

/** `url` is the endpoint's base URL. */
export type PostTransportOptions = UploadOptions &
  ClientOptions & { readonly url: string | URL | AddressLookup };

/**
 * Sends Events by POST (AEP-0003 §3.2), and explains why a request got no response.
 *
 * @throws TypeError if an option is invalid, without quoting the URL or token
 */
export function postTransport(options: PostTransportOptions): PostBatch {
  const { fetch } = options;
  const target = httpTarget(options, 'events');
  const diagnosis = new Diagnosis(fetch);
  return async (lines, signal) => {
    const { url, headers } = typeof target === 'function' ? await target(signal) : target;
    try {
      const response = await postLines(url, lines, { headers, fetch, signal });
      diagnosis.connected();
      return response;
    } catch (cause) {
      if (cause instanceof ResponseError) {
        throw new ClientError('unexpected-response', cause.message, { status: cause.status });
      }
      if (signal.aborted) throw cause;
      throw await diagnosis.toError(cause, url);
    }
  };
}

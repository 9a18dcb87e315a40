import { CodedError, ownString, sanitizeLine } from '@aepkit/utils';
import { refusalCode, withGatewayAdvice } from '@aepkit/utils/http';

import type { EndpointResponse } from './transport.js';

/** The endpoint's `error` and `detail` are cut to this length. */
const MAX_QUOTED_CHARS = 1_000;

/**
 * Thrown by a binding's client half if the endpoint refuses. `code` is `unauthorized` for a 401,
 * and otherwise the response's `error`, or `rejected` if it has none. `code` and `message` are
 * safe to print in a terminal, but `body` is not sanitized.
 */
export class ResponseError extends CodedError<string> implements EndpointResponse {
  override readonly name = 'ResponseError';
  /** The HTTP status. 408, 425, 429 and 5xx are worth retrying. */
  readonly status: number;
  readonly body: Readonly<Record<string, unknown>>;
  readonly retryAfterMs: number | undefined;

  constructor({ status, body, retryAfterMs }: EndpointResponse) {
    super(
      refusalCode(status, quote(body, 'error')),
      quote(body, 'detail') ?? withGatewayAdvice(`the endpoint responded with ${status}`, status),
    );
    this.status = status;
    this.body = body;
    this.retryAfterMs = retryAfterMs;
  }
}

function quote(body: EndpointResponse['body'], name: string): string | undefined {
  const text = ownString(body, name);
  return text === undefined ? undefined : sanitizeLine(text, MAX_QUOTED_CHARS);
}

import { AccessError } from '@aepkit/access';
import { EnvelopeError } from '@aepkit/envelope';
import { defined } from '@aepkit/utils';
import { RouteError } from '@aepkit/utils/http';

import { HubError } from '../errors.js';

/** Where an Event is in its request. `index` is zero-based, and `line` is one-based. */
export interface EventLocation {
  readonly index: number;
  readonly line: number;
}

/**
 * Maps an error to an HTTP rejection, whose body is `{ error: code, detail: message, ...members }`.
 * Unknown errors become a 500 without details.
 */
export function toRejection(error: unknown, location?: EventLocation): RouteError {
  if (error instanceof RouteError) return error;
  if (error instanceof EnvelopeError) {
    const { status, code, message, path } = error;
    return new RouteError(
      status,
      status === 413 ? 'too-large' : 'invalid-event',
      message,
      {},
      { ...location, path, code },
    );
  }
  if (error instanceof HubError) {
    const { status, code, detail, index } = error;
    // The hub sees only accepted tokens, so its `unauthorized` means a missing permission.
    return new RouteError(
      status,
      code === 'unauthorized' ? 'forbidden' : code,
      detail,
      {},
      { ...defined({ index }), ...location, code },
    );
  }
  if (error instanceof AccessError) {
    const { status, code, message, wwwAuthenticate } = error;
    if (status === 401) {
      return new RouteError(
        status,
        'unauthorized',
        message,
        defined({ 'www-authenticate': wwwAuthenticate }),
        { code },
      );
    }
    return new RouteError(
      status,
      code === 'insufficient-scope' ? 'forbidden' : code,
      message,
      {},
      { code },
    );
  }
  return new RouteError(500, 'internal-error', 'the request could not be handled');
}

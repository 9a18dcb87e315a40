// Tells the operator who was refused, in the log and in a metric, whatever the binding or route.
import type { IncomingMessage } from 'node:http';

import type { Principal } from '@aepkit/access';
import { MAX_TOKENS } from '@aepkit/access/internal';
import { ANONYMOUS } from '@aepkit/access/internal/principal';
import type { Logger, RejectedRequest } from '@aepkit/plugin';
import { PATHS, rejectionLogger } from '@aepkit/server/internal/wiring';
import { BoundedMap } from '@aepkit/utils';

import { admissionOf } from './endpoint-access.js';
import { errorCodeOf } from './http-statuses.js';
import { pathOf } from './ignored.js';
import { tokenNameOf } from './limits.js';

/** Tokens come and go, so beyond this many series, the one that's been quiet longest is dropped. */
const MAX_SERIES = 2 * MAX_TOKENS;
/** A route's other errors, such as 404, are ordinary answers, unless they cost a sender Events. */
const LOGGED_STATUSES: readonly number[] = [403, 413, 429];
const LOGGED_ERRORS: readonly string[] = ['limit-exceeded', 'too-many-consumers'];
const BINDING_PATHS: readonly string[] = [PATHS.events, PATHS.stream];

interface Series {
  readonly labels: { readonly token: string; readonly status: number };
  readonly count: number;
}

export class Refusals {
  readonly #series = new BoundedMap<Series>(MAX_SERIES);
  readonly #log: ReturnType<typeof rejectionLogger>;

  constructor(logger: Logger) {
    this.#log = rejectionLogger(logger);
  }

  list(): Iterable<Series> {
    return this.#series.values();
  }

  /** Logs and counts what a binding has rejected or put off. */
  add(binding: string, rejection: RejectedRequest, principal?: Principal): void {
    this.#log(binding, rejection, principal);
    if (isAnsweredByListener(binding)) return;
    const token = principal === undefined ? rejection.knownCaller : tokenNameOf(principal);
    this.#count(token, rejection.status);
  }

  /** Counts an error response, and logs it unless a binding or the router has. */
  addResponse(request: IncomingMessage, status: number): void {
    const { token, scope } = admissionOf(request);
    this.#count(token, status);
    const isLogged = status === 401 || status === 500 || BINDING_PATHS.includes(pathOf(request));
    if (token === undefined || isLogged) return;
    const code = errorCodeOf(request) ?? 'rejected';
    if (scope === 'emit' || LOGGED_STATUSES.includes(status) || LOGGED_ERRORS.includes(code)) {
      this.#log('http', { status, error: code, detail: '', caller: token, knownCaller: token });
    }
  }

  #count(token: string | undefined, status: number): void {
    if (token === undefined || token === ANONYMOUS) return;
    const key = `${status} ${token}`;
    const count = (this.#series.get(key)?.count ?? 0) + 1;
    this.#series.set(key, { labels: { token, status }, count });
  }
}

/** The listener sees the responses of these two, and counts them itself. */
export function isAnsweredByListener(binding: string): boolean {
  return binding === 'http' || binding === 'sse';
}

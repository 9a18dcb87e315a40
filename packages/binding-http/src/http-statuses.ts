import { RouteError } from '@aepkit/binding';

/** A backend's errors aren't listed: they carry their own status (AEP-0003 §3.2). */
const STATUSES = {
  'invalid-event': 400,
  'command-refused': 403,
  'method-not-allowed': 405,
  timeout: 408,
  'too-large': 413,
  'unsupported-media-type': 415,
  'unsupported-content-encoding': 415,
  'unsupported-version': 426,
  'body-consumed': 500,
  overloaded: 503,
} as const;

interface RejectionDetails {
  /** Zero-based index of the Event that is to blame. */
  readonly index?: number;
  /** A more specific code, sent alongside `error`. */
  readonly code?: string;
  readonly versions?: readonly string[];
  readonly headers?: Readonly<Record<string, string>>;
}

/** Creates an error for the client. All details except `headers` go into the response body. */
export function rejection(
  error: keyof typeof STATUSES,
  message: string,
  { headers, ...members }: RejectionDetails = {},
): RouteError {
  return new RouteError(STATUSES[error], error, message, { headers, members });
}

/** A body that middleware has already read is rejected, since its bytes may have been altered. */
export function bodyConsumed(): RouteError {
  return rejection(
    'body-consumed',
    'server middleware has already read the body. Mount this route before body parsers such as express.json(). In Fastify, use an onRequest hook, or a scope without parsers',
  );
}

export function methodNotAllowed(allow: string): RouteError {
  return rejection('method-not-allowed', `allowed methods: ${allow}`, { headers: { allow } });
}

export function bodyTooLarge(maxBytes: number, stage: 'sent' | 'inflated' = 'sent'): RouteError {
  const suffix = stage === 'inflated' ? ' when inflated' : '';
  const detail = `the body is larger than ${maxBytes} bytes${suffix}`;
  return rejection('too-large', detail, { code: 'body-too-large' });
}

export function overloaded(): RouteError {
  return rejection('overloaded', 'too many bodies are being read', { code: 'bodies-pending' });
}

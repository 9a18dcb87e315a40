import { EnvelopeError, issueAt } from './errors.js';

/**
 * Returns the identity of an Event, `(source, id)`, as one string (AEP-0001 §7.4). Different pairs
 * always have different keys.
 *
 * @example
 * ```ts
 * dedupeKey(a) === dedupeKey(b)   // the same Event, sent again
 * ```
 */
export function dedupeKey(event: { readonly source: string; readonly id: string }): string {
  // Use a length prefix, because any separator could also occur in either string.
  return `${String(event.source.length)}:${event.source}${event.id}`;
}

/**
 * Returns the identity of a session, `(source, session)`, as one string (AEP-0001 §5.2). Different
 * pairs always have different keys.
 *
 * Do not use it for a command, such as `control.cancel`, or for `attention.routed`. Their `source`
 * is the author, not the owner of the session.
 */
export function sessionKey({
  source,
  session,
}: {
  readonly source: string;
  readonly session: string;
}): string {
  return dedupeKey({ source, id: session });
}

/** The components of a {@link sourceUri}. Each can be any non-empty string. */
export interface SourceParts {
  readonly host: string;
  readonly agent: string;
  /** Omit it for agent-scoped Events. */
  readonly session?: string;
}

/**
 * Returns the recommended `source`: `aep://{host}/agent/{agent}/session/{session}` (AEP-0001 §5.1,
 * §12). Each part is percent-encoded, so any session id yields a valid, distinct URI.
 *
 * @throws {@link EnvelopeError} `invalid-attribute` if a part is empty, or `lone-surrogate` if it
 * isn't well-formed Unicode
 *
 * @example
 * ```ts
 * sourceUri({ host: 'laptop', agent: 'claude-code', session: 'a/b' });
 * // aep://laptop/agent/claude-code/session/a%2Fb
 * ```
 */
export function sourceUri({ host, agent, session }: SourceParts): string {
  const root = `aep://${encode('host', host)}/agent/${encode('agent', agent)}`;
  return session === undefined ? root : `${root}/session/${encode('session', session)}`;
}

function encode(name: string, part: string): string {
  if (part === '') {
    throw new EnvelopeError(
      issueAt('invalid-attribute', '$.source', 'AEP-0001 §5.1', `the ${name} is empty`),
    );
  }
  if (!part.isWellFormed()) {
    throw new EnvelopeError(
      issueAt('lone-surrogate', '$.source', 'AEP-0001 §5', `the ${name} contains a lone surrogate`),
    );
  }
  return encodeURIComponent(part);
}

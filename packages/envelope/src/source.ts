import { EnvelopeError, issueAt } from './errors.js';

/** A fast path for the common case of {@link SOURCE}. */
const ASCII_SOURCE = /^[A-Za-z][A-Za-z0-9+.-]*:[!-~]*$/;
/** A scheme, then anything except whitespace and control characters (AEP-0001 §5.1). */
const SOURCE = /^[A-Za-z][A-Za-z0-9+.-]*:[^\s\u0000-\u001f\u007f-\u009f]*$/;

/**
 * The last valid source (so the initial value must be valid too). Consecutive Events often share
 * their source, which is the longest string to check.
 */
let lastSource = 'aep:';
const MAX_CACHED_SOURCE_LENGTH = 512;

/** Whether a string is a valid `source`. */
export function isSource(source: string): boolean {
  if (source === lastSource) return true;
  if (!ASCII_SOURCE.test(source) && !SOURCE.test(source)) return false;
  if (source.length <= MAX_CACHED_SOURCE_LENGTH) lastSource = source;
  return true;
}

/** The components of a {@link sourceUri}. Each can be any non-empty string. */
export interface SourceParts {
  readonly host: string;
  readonly agent: string;
  /** Omit it for agent-scoped Events. */
  readonly session?: string | undefined;
}

/**
 * Returns the recommended `source`: `aep://{host}/agent/{agent}/session/{session}` (AEP-0001 §5.1,
 * §12). Each part is percent-encoded, so any session id yields a valid, distinct URI.
 *
 * @throws {@link EnvelopeError} `invalid-attribute` if a part is empty, or `lone-surrogate` if it
 * isn't well-formed Unicode
 * @throws TypeError if a part isn't a string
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
  if (typeof part !== 'string') throw new TypeError(`${name} must be a string`);
  if (part === '') {
    throw new EnvelopeError(
      issueAt('$.source', {
        code: 'invalid-attribute',
        section: 'AEP-0001 §5.1',
        detail: `the ${name} is empty`,
      }),
    );
  }
  if (!part.isWellFormed()) {
    throw new EnvelopeError(
      issueAt('$.source', {
        code: 'lone-surrogate',
        section: 'AEP-0001 §5',
        detail: `the ${name} contains a lone surrogate`,
      }),
    );
  }
  return encodeURIComponent(part);
}

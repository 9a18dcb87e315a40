// Which prefixes a token or a login can be limited to.
import { prefixRoot } from '@aepkit/envelope/internal';

/**
 * A stray slash is most likely an empty variable. A database can't store a NUL or half a surrogate
 * pair.
 */
const ROOT = /^(?!\/)[^\p{Cc}\p{Cs}]{1,512}(?<!\/)$/u;

/** What {@link isGrantablePrefix} accepts, for error messages. */
export const PREFIX_RULE =
  '1 to 512 characters, with no control character, no slash at the start and at most one at the end';

export function isGrantablePrefix(prefix: string): boolean {
  return ROOT.test(prefixRoot(prefix));
}

// The flags that aepkit adds to a permission prompt's `attention.requested`. They carry no content,
// so they're kept at `metadata`.
import type { ShownIn } from '@aepkit/taxonomy/internal';
import { own } from '@aepkit/utils';

/** True if the call can run outside the agent's sandbox. */
export const LEAVES_SANDBOX = 'aepkit.leaves_sandbox';

/** True if the call names a file or folder outside the session's project. */
export const LEAVES_PROJECT = 'aepkit.leaves_project';

/** True if the call's preview has `detours`. */
export const HAS_DETOURS = 'aepkit.has_detours';

/** True if the agent's own dialog probably shows a warning that it doesn't pass on. */
export const MAY_HAVE_WARNING = 'aepkit.may_have_warning';

const WARNINGS = [
  [LEAVES_SANDBOX, 'Can run outside the sandbox'],
  [LEAVES_PROJECT, 'Outside this project'],
  [MAY_HAVE_WARNING, 'The terminal may show a warning about this'],
] as const;

/** Returns the warnings that every client shows with a request, given its payload. */
export function listWarnings(payload: unknown): string[] {
  return WARNINGS.filter(([member]) => own(payload, member) === true).map(([, text]) => text);
}

/**
 * Explains why a request can't be allowed from a client and where to allow it instead, or returns
 * undefined if it can be.
 *
 * @param hasPreview whether the client can show the request's preview
 */
export function findAllowProblem(
  shownIn: ShownIn | undefined,
  hasPreview: boolean,
): string | undefined {
  if (shownIn === 'nowhere') {
    return 'part of this request is hidden, so it can only be denied. To show email addresses and phone numbers, set piiInQuestions: true in the program that asks';
  }
  if (shownIn === 'terminal') {
    return "part of this tool call is hidden. Allow it in the agent's terminal, which shows all of it";
  }
  if (shownIn === 'preview' && !hasPreview) {
    return "only part of this tool call is shown here. Allow it in the agent's terminal, or in aepkit on the agent's machine";
  }
  return undefined;
}

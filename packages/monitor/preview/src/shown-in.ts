// The members that aepkit adds to the payload of a permission prompt. They contain no content, so
// they stay at the capture level `metadata`.
import type { ShownIn } from '@aepkit/taxonomy';
import { own } from '@aepkit/utils';

/** Member of `attention.requested` that is true if the call can run outside the agent's sandbox. */
export const LEAVES_SANDBOX = 'aepkit.leaves_sandbox';

/** The same if the call names a file or folder outside the session's project. */
export const LEAVES_PROJECT = 'aepkit.leaves_project';

/** The same if the call's preview has `detours`. */
export const HAS_DETOURS = 'aepkit.has_detours';

/** The same if the agent's own dialog probably has a warning that it doesn't pass on. */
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
 * Returns why a person may not allow a request from a client, and where to allow it. Undefined if
 * they may.
 *
 * @param hasPreview whether the client can show the preview of the request
 */
export function findAllowProblem(
  place: ShownIn | undefined,
  hasPreview: boolean,
): string | undefined {
  if (place === 'nowhere') {
    return 'part of this request is hidden, so it can only be denied. To show email addresses and phone numbers, set piiInQuestions: true in the program that asks';
  }
  if (place === 'terminal') {
    return "part of this tool call is hidden. Allow it in the agent's terminal, which shows all of it";
  }
  if (place === 'preview' && !hasPreview) {
    return "only part of this tool call is shown here. Allow it in the agent's terminal, or in aepkit on the agent's machine";
  }
  return undefined;
}

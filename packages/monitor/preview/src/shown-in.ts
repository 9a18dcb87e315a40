// The members that aepkit adds to the payload of a permission prompt. They contain no content, so
// they stay at the capture level `metadata`.
import type { ShownIn } from '@aepkit/taxonomy';
import { own } from '@aepkit/utils';

/** Member of `attention.requested` that is true if the call can run outside the agent's sandbox. */
export const LEAVES_SANDBOX = 'aepkit.leaves_sandbox';

/** Returns whether the payload of a request says that its call can run outside the sandbox. */
export function leavesSandbox(payload: unknown): boolean {
  return own(payload, LEAVES_SANDBOX) === true;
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

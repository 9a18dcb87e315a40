// Who may allow a request. Nobody may allow what they can't see.
import type { Principal } from '@aepkit/access';
import { mayReadContent } from '@aepkit/api/server';
import type { AepEvent } from '@aepkit/envelope';
import { findAllowProblem, findRule } from '@aepkit/preview';
import { shownIn } from '@aepkit/taxonomy';

/** Returns why a sender may not allow a request, and where to allow it. Undefined if it may. */
export function checkAllow(request: AepEvent, sender: Principal): string | undefined {
  // A request says nothing at the level `none`, or if an older hook command has reduced it.
  return findAllowProblem(shownIn(request.data) ?? 'terminal', mayPreview(sender));
}

/** Returns why a sender may not choose "Always allow". Undefined if it may. */
export function checkRule(request: AepEvent, sender: Principal): string | undefined {
  // A notification and a central collector may have shown the option without its label.
  if (findRule(request.data) !== undefined && mayPreview(sender)) {
    return checkAllow(request, sender);
  }
  return "the rule isn't shown here. Choose it in the agent's terminal, or in aepkit on the agent's machine";
}

/** A token for some agents or sessions cannot use the API, so it sees only stored Events. */
export function mayPreview(caller: Principal): boolean {
  const { agent, session } = caller.only ?? {};
  return mayReadContent(caller) && agent === undefined && session === undefined;
}

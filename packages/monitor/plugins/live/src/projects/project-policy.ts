import { vendorName } from '@aepkit/activity';
import { HubError, type Policy } from '@aepkit/hub';

/**
 * A session's project decides which agents may read it. Agents can send Events with the token in
 * the owner's file, so that token must not state one.
 */
export const PROJECT_POLICY: Policy = {
  check(events, { principal }) {
    if (principal.needsProof !== true) return;
    const index = events.findIndex(({ event }) => vendorName(event.type) === 'session.project');
    if (index < 0) return;
    const advice = 'this token cannot state a project. Send cwd in session.started instead';
    throw new HubError('unauthorized', advice, { index });
  },
};

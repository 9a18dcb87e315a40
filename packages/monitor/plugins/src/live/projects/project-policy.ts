import { headOf } from '@aepkit/envelope/internal';
import { HubError, type Policy } from '@aepkit/hub';
import { vendorName } from '@aepkit/model/activity';

/**
 * A session's project determines which agents may read it. Agents can get at the owner's token
 * file, so that token must not be able to set a project.
 */
export const PROJECT_POLICY: Policy = {
  check(events, { principal }) {
    if (principal.needsProof !== true) return;
    const index = events.findIndex((wire) => vendorName(headOf(wire).type) === 'session.project');
    if (index < 0) return;
    const advice = 'this token cannot set a project. Send cwd in session.started instead';
    throw new HubError('unauthorized', advice, { index });
  },
};

import { OWNER, senderOf } from '@aepkit/access';
import { AGENTS } from '@aepkit/agents';
import { findAddOns } from '@aepkit/agents/hooks';
import { REDACTION } from '@aepkit/endpoint/plugins';
import { HISTORY } from '@aepkit/history/storage';
import { ROUTES } from '@aepkit/model/api';
import { definePlugin, RouteError } from '@aepkit/plugin';

import { API, readRecap } from '../../core/index.js';
import { tryLoadAgent } from '../shared/agents.js';
import { formatHandoff, hasConversation } from './text.js';

/** Writes the prompt that hands a session off to another agent. */
export const handoffPlugin = definePlugin({
  name: 'handoff',
  needs: { api: API, history: HISTORY, redaction: REDACTION },
  setup(_host, _values, { api, history, redaction }) {
    api(ROUTES['GET /api/sessions/{sessionId}/handoff'], async ({ sessionId, agent }, caller) => {
      if (senderOf(caller) !== OWNER) {
        throw new RouteError(403, 'not-owner', "only this computer's owner can hand off a session");
      }
      const [summary] = await history.sessions({ sessionId });
      // Another sender's prompts must never be passed off as the owner's.
      if (summary?.sender !== OWNER) {
        throw new RouteError(404, 'unknown-session', 'you have no such session on this machine');
      }
      const recap = await readRecap(history, sessionId, caller);
      const text = formatHandoff(recap, {
        // Senders choose their agent names, so only names that we know may appear unquoted.
        from: (await tryLoadAgent(summary.agent))?.hookSettings.title ?? 'another agent',
        searchableId: (await hasHistorySearch(agent)) ? sessionId : undefined,
        hideSecrets: (each) => redaction.hideSecrets(each, summary),
      });
      return { text, hasConversation: hasConversation(recap) };
    });
  },
});

async function hasHistorySearch(agent = ''): Promise<boolean> {
  if (!AGENTS.has(agent)) return false;
  return (await findAddOns(agent)).some(({ name, installed }) => name === 'mcp' && installed);
}

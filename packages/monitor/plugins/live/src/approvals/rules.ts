import { mayAccessSender, OWNER } from '@aepkit/access';
import { AGENTS } from '@aepkit/agents';
import { allowCommand, createRule, findAllowRules, textDiff } from '@aepkit/agents/hooks';
import { type OftenAllowed, ROUTES } from '@aepkit/api';
import { mayReadContent } from '@aepkit/api/server';
import { definePlugin } from '@aepkit/plugin';
import { API } from '@aepkit/plugin-core';
import { HISTORY } from '@aepkit/storage';

import { tryLoadAgent } from '../shared/agents.js';
import { mapHookError } from '../shared/errors.js';
import { findRepeatedApprovals, type RepeatedApproval } from './often-allowed.js';

const MAX_ROWS = 10;

/** Serves `GET /api/allowed`, and the routes under `/api/rules` that change an agent's settings. */
export const rulesPlugin = definePlugin({
  name: 'rules',
  needs: { api: API, history: HISTORY },
  setup(host, _values, { api, history }) {
    host.mapErrors(mapHookError);
    api(
      ROUTES['GET /api/allowed'],
      async (selection, caller) => {
        // Even the counts would reveal something about commands and folders.
        const maySee = mayReadContent(caller) && mayAccessSender(caller, OWNER);
        const approvals = maySee ? await findRepeatedApprovals(history, selection) : [];
        const rows: OftenAllowed[] = [];
        for (const approval of approvals) {
          if (rows.length === MAX_ROWS) break;
          if (!(await hasAllowRule(approval))) rows.push(await toRow(approval));
        }
        return { rows };
      },
      { obeysSenders: true },
    );

    api(ROUTES['GET /api/rules/{agent}'], async ({ agent, command = '' }) => {
      const change = await allowCommand(agent, command, { dryRun: true });
      return { file: change.file, diff: textDiff(change) };
    });

    api(ROUTES['POST /api/rules/{agent}'], async ({ agent, body }) => {
      const { file } = await allowCommand(agent, body.command);
      return { file };
    });
  },
});

/** Returns whether the agent already has a rule for this command. */
async function hasAllowRule({ agent, text, hasRule }: RepeatedApproval): Promise<boolean> {
  const rules = AGENTS.has(agent) ? await findAllowRules(agent) : [];
  return hasRule || rules.some(({ command }) => command === text);
}

async function toRow({ hasRule: _hasRule, ...approval }: RepeatedApproval): Promise<OftenAllowed> {
  const agent = await tryLoadAgent(approval.agent);
  const allow = agent?.hookSettings.permissions?.allow;
  if (agent === undefined || allow?.tool !== approval.tool) return { ...approval, offer: null };
  const rule = createRule(agent, approval.text);
  return { ...approval, offer: rule === undefined ? null : { rule, effect: allow.effect } };
}

import { OWNER } from '@aepkit/access';
import { GUARDRAIL_SUBJECT, toOverview } from '@aepkit/activity';
import type { HistoryReader } from '@aepkit/history';

import type { HookControl, SessionName } from '../hooks/index.js';
import { closeRequest, createTurn, reportPhase } from './steered-turn.js';

/**
 * Reports that an agent continues, if a collector has crashed while it steered that agent. The hook
 * that waited has ended with its connection.
 */
export async function reportRelease(
  name: SessionName,
  history: Pick<HistoryReader, 'sessions'>,
  control: Pick<HookControl, 'addEvents'>,
): Promise<void> {
  const summaries = await history.sessions({ session: name.session, senders: [OWNER] });
  const activity = summaries.find(({ agent }) => agent === name.agent)?.activity;
  if (activity === undefined || toOverview(activity, Date.now()).phase === undefined) return;

  await control.addEvents(name, (adapter) => {
    const turn = createTurn(name, adapter.openRun(name.session) ?? '');
    turn.request = adapter
      .requests(name.session)
      .find(({ subject }) => subject === GUARDRAIL_SUBJECT)?.id;
    return [...closeRequest(adapter, turn), ...reportPhase(adapter, turn)];
  });
}

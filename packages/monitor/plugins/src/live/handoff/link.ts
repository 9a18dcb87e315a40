import { nameEvent } from '@aepkit/adapters/kit';
import type { History, SessionSummary } from '@aepkit/history';
import { vendorEvent } from '@aepkit/model/activity';

import type { LiveSession } from '../session/live-session.js';
import { markSeen } from '../shared/summaries.js';

/**
 * Records that a session has taken over from another one. It's an Event, so that the link survives
 * backups and exports. The title carries over too, or the handoff's first line would become it.
 * The old session counts as seen.
 */
export async function recordHandoff(
  history: Pick<History, 'mark'>,
  successor: LiveSession,
  from: SessionSummary,
): Promise<void> {
  const { agent, session } = successor.name;
  const title = from.marks.name ?? from.activity?.label ?? from.activity?.firstPrompt?.text;
  const events = [
    { ...vendorEvent(agent, 'session.handoff', {}), subject: from.session, outsideRun: true },
    ...(title === undefined ? [] : [nameEvent(agent, title)]),
  ];
  const payload = { session_id: session, hook_event_name: 'Handoff' };
  const levels = successor.tracker?.saved.levels ?? { ceiling: 'metadata' };
  await successor.store((adapter) => adapter.handle(payload, { ...levels, events }));
  await markSeen(history, from);
}

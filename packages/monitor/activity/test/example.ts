import { buildActivity, computeStatus } from '@aepkit/activity';
import type { AepEvent } from '@aepkit/envelope';

export function report(source: string, session: string, events: readonly AepEvent[]): void {
  const activity = buildActivity(source, session, events, ({ kind, row }) => {
    if (kind === 'call' && row.outcome === 'failed') {
      console.log(`${row.tool} failed: ${row.text ?? ''}`);
    }
  });
  console.log(computeStatus(activity, Date.now()).state, activity.turns, activity.calls);
}

import type { HookAdapter } from '@aepkit/adapter-kit';
import type { WireEvent } from '@aepkit/envelope';
import type { History } from '@aepkit/history';

import type { HookIngest } from '../hooks/ingest.js';
import { FROM_TRANSCRIPTS } from '../transcripts/import-file.js';
import type { ControlTargets } from './control-targets.js';
import type { SessionName } from './session-name.js';

/** Dependencies of {@link claimWorkingSessions}. */
export interface ClaimDeps {
  readonly history: Pick<History, 'events'>;
  readonly hookIngest: Pick<HookIngest, 'add'>;
  readonly targets: Pick<ControlTargets, 'find'>;
}

/**
 * Claims the sessions that have an open turn from before the start. A long command makes no hook
 * call, and must be stoppable nevertheless. Only an Event can claim, so this sends the start of the
 * turn again. The history drops it as a duplicate.
 */
export async function claimWorkingSessions(
  names: readonly SessionName[],
  { history, hookIngest, targets }: ClaimDeps,
): Promise<void> {
  for (const name of names) {
    const connection = targets.find(name.agent);
    if (connection === undefined) continue;
    const findStart = async (adapter: HookAdapter): Promise<readonly WireEvent[]> => {
      const { session } = name;
      const run = adapter.openRun(session);
      if (run === undefined) return [];
      const starts = history.events({ session, types: ['run.started'], order: 'descending' });
      for await (const start of starts) {
        if (start.event.run === run && start.event.agent === name.agent) return [start];
      }
      return [];
    };
    await hookIngest.add(name, findStart, { ...FROM_TRANSCRIPTS, connection });
  }
}

// Stores what the files of a live session say, and its hooks do not.
import { branchEvent, type HookAdapter, type TranscriptStep } from '@aepkit/adapter-kit';
import { type AepEvent, timeMs, type WireEvent } from '@aepkit/envelope';

import { FROM_TRANSCRIPTS, toEvents, type TranscriptParts } from '../transcripts/import-file.js';
import type { SavedSession } from './saved-sessions.js';

/** Types that no hook reports: tokens, earlier answers, failures, the branch and the name. */
const UNREPORTED = /\.(?:run\.(?:usage|answer|error)|tool\.status|session\.(?:branch|named))$/;

/**
 * Stores the steps that no hook reports. Skips those that are older than the first stored Event of
 * the session: people import the past if they want it.
 */
export async function storeUnreported(
  parts: TranscriptParts,
  { agent, session, run, levels }: SavedSession,
  steps: readonly TranscriptStep[],
): Promise<void> {
  const unreported = steps.filter(({ events = [] }) =>
    events.some(({ type = '' }) => UNREPORTED.test(type)),
  );
  const adapter = unreported.length === 0 ? undefined : parts.createAdapter(agent);
  if (adapter === undefined) return;
  const summaries = await parts.history.sessions({ session });
  const known = summaries.find((summary) => summary.agent === agent);
  if (known === undefined) return;

  const fresh: AepEvent[] = [];
  for (const { event } of toEvents(adapter, unreported, levels) ?? []) {
    // A resumed session keeps its name.
    const isPast = timeMs(event.time) < known.firstTime && !event.type.endsWith('.session.named');
    if (event.session !== session || isPast) continue;
    if (await parts.history.has(undefined, event.id)) continue;
    fresh.push(run === undefined ? await assignRunByTime(parts.history, event) : event);
  }
  if (fresh.length === 0) return;
  const append = (live: HookAdapter): readonly WireEvent[] => live.append(session, fresh);
  await parts.hookIngest.add({ agent, session }, append, FROM_TRANSCRIPTS);
}

/** Stores steps in place of hook calls that the agent has not made, if they are of the open run. */
export async function storeMissedCalls(
  parts: TranscriptParts,
  live: SavedSession,
  steps: readonly TranscriptStep[],
): Promise<void> {
  if (steps.length === 0) return;
  const { agent, session, levels } = live;
  const handle = (adapter: HookAdapter, step: TranscriptStep): readonly WireEvent[] => {
    const { payload, time, events } = step;
    const isLater = time > (adapter.runStartedAt(session) ?? Infinity);
    // Agents name the member with the run differently, so any member counts.
    const isSameRun = live.run === undefined || Object.values(payload).includes(live.run);
    if (!isLater || !isSameRun) return [];
    return adapter.handle({ ...payload, session_id: session }, { ...levels, time, events });
  };

  await parts.flushSpools();
  await parts.hookIngest.add(
    { agent, session },
    (adapter) => steps.flatMap((step) => handle(adapter, step)),
    FROM_TRANSCRIPTS,
  );
}

/** Stores the Git branch of a session, unless the history has it. */
export async function storeBranch(
  parts: TranscriptParts,
  { agent, session, levels }: SavedSession,
  branch: string,
): Promise<void> {
  const summaries = await parts.history.sessions({ session });
  const activity = summaries.find((summary) => summary.agent === agent)?.activity;
  // A capture level that leaves out the folder would leave out the branch, too.
  if (typeof activity?.folder !== 'string' || activity.branch === branch) return;

  // A person can change the branch beside an idle agent. That is no sign of life of the agent.
  const options = { ...levels, time: activity.lastAt, events: [branchEvent(agent, branch)] };
  const payload = { session_id: session, hook_event_name: 'Branch' };
  const handle = (adapter: HookAdapter): readonly WireEvent[] => adapter.handle(payload, options);
  await parts.hookIngest.add({ agent, session }, handle, FROM_TRANSCRIPTS);
}

/**
 * Returns an Event with the stored run that started last before it. For agents whose hooks and
 * transcripts do not name runs alike.
 */
async function assignRunByTime(
  history: TranscriptParts['history'],
  event: AepEvent,
): Promise<AepEvent> {
  const starts = history.events({
    session: event.session,
    types: ['run.started'],
    order: 'descending',
  });
  for await (const { event: start } of starts) {
    if (start.run !== undefined && timeMs(start.time) <= timeMs(event.time)) {
      return { ...event, run: start.run };
    }
  }
  return event;
}

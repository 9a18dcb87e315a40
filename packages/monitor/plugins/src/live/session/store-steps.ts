// Stores what a live session's files show but its hooks don't report.
import {
  AdapterError,
  branchEvent,
  type HookAdapter,
  type HookRecord,
  type ReadOptions,
  type TranscriptStep,
} from '@aepkit/adapters/kit';
import { type AepEvent, timeMs, type WireEvent } from '@aepkit/envelope';
import type { History } from '@aepkit/history';
import { type VendorName, vendorName } from '@aepkit/model/activity';
import { Slices } from '@aepkit/utils/slices';

import { FROM_HOOKS } from '../ingest/hook-principal.js';
import type { HookIngest } from '../ingest/ingest.js';
import { isImported, toStepIdempotencyKey } from '../ingest/step-ids.js';
import { findSummary } from '../shared/summaries.js';
import type { SavedSession } from './saved-sessions.js';

export interface TranscriptDeps {
  /** Creates an adapter that assigns each call to the turn that the transcript names. */
  readonly createAdapter: (agent: string) => HookAdapter | undefined;
  /** Like `adapter.read`, but reads large steps in a worker thread. */
  readonly readStep: (
    step: TranscriptStep,
    adapter: HookAdapter,
    options: ReadOptions,
  ) => Promise<HookRecord>;
  readonly hookIngest: Pick<HookIngest, 'add'>;
  readonly history: Pick<History, 'event' | 'events' | 'has' | 'sessions' | 'deletedPosition'>;
  readonly flushSpools: () => Promise<void>;
}

/** The types that some or all agents have no hook for. */
const UNREPORTED = new Set<VendorName | undefined>([
  'run.usage',
  'run.answer',
  'run.error',
  'tool.status',
  'tool.diffs',
  'tool.exited',
  'message.submitted',
  'message.replied',
  'session.branch',
  'session.model',
  'session.named',
  'session.rewound',
]);

/**
 * Stores the steps that no hook reports. Steps from before the session's first stored Event are
 * skipped, because importing the past is opt-in.
 */
export async function storeUnreported(
  deps: TranscriptDeps,
  { agent, session, run, levels }: SavedSession,
  steps: readonly TranscriptStep[],
): Promise<void> {
  const unreported = steps.filter(({ events = [] }) =>
    events.some(({ type }) => UNREPORTED.has(vendorName(type))),
  );
  const adapter = steps.length === 0 ? undefined : deps.createAdapter(agent);
  if (adapter === undefined) return;
  await learnSecrets(adapter, session, steps);
  if (unreported.length === 0) return;
  const summary = await findSummary(deps.history, { agent, session });
  if (summary === undefined) return;

  // A resumed session keeps its name.
  const currentSteps = unreported.filter(
    ({ time, events = [] }) =>
      time >= summary.firstTime || events.some(({ type }) => vendorName(type) === 'session.named'),
  );
  const newEvents: AepEvent[] = [];
  const seenIds = new Set<string>();
  for await (const event of toEvents(deps, adapter, { steps: currentSteps, session, levels })) {
    if (event.session !== session) continue;
    if (seenIds.has(event.id) || (await deps.history.has(undefined, event.id))) continue;
    seenIds.add(event.id);
    if (await isReportedPrompt(deps.history, event)) continue;
    const assigned = run === undefined ? await assignRunByTime(deps.history, event) : event;
    if (!(await isStoredAnswer(deps.history, assigned))) newEvents.push(assigned);
  }
  if (newEvents.length === 0) return;
  const append = (live: HookAdapter): readonly WireEvent[] => live.append(session, newEvents);
  await deps.hookIngest.add({ agent, session }, append, FROM_HOOKS);
}

/**
 * Known secrets are only kept in memory, so those from before a restart or from a spooled call have
 * to be relearned from the transcript.
 */
async function learnSecrets(
  adapter: HookAdapter,
  session: string,
  steps: readonly TranscriptStep[],
): Promise<void> {
  const slices = new Slices();
  for (const { payload, events } of steps) {
    await slices.next();
    adapter.learn(session, events ?? payload);
  }
}

/** Skips steps that the adapter rejects. */
async function* toEvents(
  { readStep, hookIngest }: TranscriptDeps,
  adapter: HookAdapter,
  {
    steps,
    session,
    levels,
  }: { readonly steps: readonly TranscriptStep[] } & Pick<SavedSession, 'session' | 'levels'>,
): AsyncGenerator<AepEvent> {
  const slices = new Slices();
  for (const step of steps) {
    await slices.next();
    const idempotencyKey = toStepIdempotencyKey(adapter.agent, step.id);
    try {
      let record = await readStep(step, adapter, { ...levels, idempotencyKey });
      // Only the live adapter has seen the calls, so only it can tell apart those that share an id.
      if (
        record.session === session &&
        record.events.some(({ data }) => (data?.tool ?? data?.task) !== undefined)
      ) {
        await hookIngest.add(record, (live) => {
          record = live.withStoredCallIds(record);
          return [];
        });
      }
      for (const { event } of adapter.place(record)) yield event;
    } catch (error) {
      if (!(error instanceof AdapterError)) throw error;
    }
  }
}

/** Returns whether an Event is a mid-turn prompt that a hook has already reported. */
async function isReportedPrompt(
  history: TranscriptDeps['history'],
  { session, type, data }: AepEvent,
): Promise<boolean> {
  if (vendorName(type) !== 'message.submitted') return false;
  for await (const { event } of history.events({ session, types: [type] })) {
    if (!isImported(event) && event.data?.text === data?.text) return true;
  }
  return false;
}

/** Returns whether an Event repeats a final message that's already in `run.finished`. */
async function isStoredAnswer(
  history: TranscriptDeps['history'],
  { session, run, type, data }: AepEvent,
): Promise<boolean> {
  if (vendorName(type) !== 'run.answer' || data?.is_answer !== true) return false;
  const ends = history.events({ session, types: ['run.finished'], order: 'descending' });
  for await (const { event } of ends) {
    if (event.run === run) return event.data?.summary !== undefined;
  }
  return false;
}

/** Stores the steps that stand in for missing hook calls, unless they're stale. */
export async function storeMissedCalls(
  deps: TranscriptDeps,
  live: SavedSession,
  steps: readonly TranscriptStep[],
): Promise<void> {
  if (steps.length === 0) return;
  const { agent, session, levels } = live;
  const create = async (adapter: HookAdapter): Promise<readonly WireEvent[]> => {
    const events: WireEvent[] = [];
    for (const step of steps) {
      if (isOutdated(step, live.run, adapter.runStartedAt(session))) continue;
      if (await isFromOtherSession(deps.history, step, session)) continue;
      const payload = { ...step.payload, session_id: session };
      const stepEvents = adapter.place(await deps.readStep({ ...step, payload }, adapter, levels));
      live.run =
        stepEvents.find(({ event }) => event.type === 'run.started')?.event.run ?? live.run;
      events.push(...stepEvents);
    }
    return events;
  };

  await deps.flushSpools();
  await deps.hookIngest.add({ agent, session }, create, FROM_HOOKS);
}

/** An agent that poses as its hook can name the transcript of a session in another project. */
async function isFromOtherSession(
  history: TranscriptDeps['history'],
  { payload: { session_id: session } }: TranscriptStep,
  currentSession: string,
): Promise<boolean> {
  if (typeof session !== 'string' || session === currentSession) return false;
  return (await history.sessions({ session })).length > 0;
}

/**
 * @param run the agent's id for its latest run
 * @param startedAt when the open run started, if there is one
 */
function isOutdated(step: TranscriptStep, run: string | undefined, startedAt = Infinity): boolean {
  const type = step.events?.[0]?.type;
  // The adapter knows which runs have started already.
  if (type === 'run.started') return false;
  if (run === undefined) return step.time <= startedAt;
  // The field that holds the run id differs between agents, so check all of them.
  if (!Object.values(step.payload).includes(run)) return true;
  // A denial can be written after its run has ended.
  return type !== 'attention.answered' && step.time <= startedAt;
}

/** Records that a session continues, even though its agent has reported its end. */
export async function storeResume(
  deps: TranscriptDeps,
  { agent, session, levels }: SavedSession,
): Promise<void> {
  const payload = { session_id: session, hook_event_name: 'SessionStart' };
  const handle = (adapter: HookAdapter): readonly WireEvent[] => adapter.handle(payload, levels);
  await deps.hookIngest.add({ agent, session }, handle, FROM_HOOKS);
}

/** Stores a session's Git branch if it has changed. */
export async function storeBranch(
  deps: TranscriptDeps,
  { agent, session, levels }: SavedSession,
  branch: string,
): Promise<void> {
  const activity = (await findSummary(deps.history, { agent, session }))?.activity;
  // A capture level that leaves out the project would leave out the branch, too.
  if (typeof activity?.project !== 'string' || activity.branch === branch) return;

  // Backdated, since the user can switch branches while the agent is idle.
  const options = { ...levels, time: activity.lastAt, events: [branchEvent(agent, branch)] };
  const payload = { session_id: session, hook_event_name: 'Branch' };
  const handle = (adapter: HookAdapter): readonly WireEvent[] => adapter.handle(payload, options);
  await deps.hookIngest.add({ agent, session }, handle, FROM_HOOKS);
}

/**
 * Assigns an Event to the last stored run that started before it. This is for agents whose hooks
 * and transcripts use different run ids.
 */
async function assignRunByTime(
  history: TranscriptDeps['history'],
  event: AepEvent,
): Promise<AepEvent> {
  const { session } = event;
  const starts = history.events({ session, types: ['run.started'], order: 'descending' });
  for await (const { event: start } of starts) {
    if (start.run !== undefined && timeMs(start.time) <= timeMs(event.time)) {
      return { ...event, run: start.run };
    }
  }
  return event;
}

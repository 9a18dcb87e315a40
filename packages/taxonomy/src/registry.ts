import { isCommand } from '@aepkit/envelope';

import type { CoreType } from './generated/payloads.js';

/** Whether consumers and emitters have to support a type (AEP-0002 §1). */
export type TypeStatus = 'mandatory' | 'optional' | 'reserved';

/** Whether a type describes a session, describes the agent, or is a command (AEP-0002 §3). */
export type TypeScope = 'session' | 'agent' | 'command';

/** One row of the {@link registry}. */
export interface TypeEntry {
  readonly type: CoreType;
  /** First segment of the type. */
  readonly category: string;
  readonly status: TypeStatus;
  readonly scope: TypeScope;
  /**
   * Whether the type may still change. Endpoints announce such types in `capabilities.experimental`
   * (AEP-0003 §4).
   */
  readonly experimental: boolean;
  /** A short description of what the Event means. */
  readonly summary: string;
  /** Whether AEP 0.1 has a payload schema for the type. The two reserved types have none. */
  readonly hasSchema: boolean;
}

/**
 * In a summary, "terminal" means that the Event ends its session, run or request. An "ack" is the
 * answer to a command.
 */
type Row = readonly [type: CoreType, summary: string];

const MANDATORY: readonly Row[] = [
  ['session.started', 'session began'],
  ['session.ended', 'the session has ended; terminal'],
  ['run.started', 'a run began'],
  ['run.finished', 'run succeeded; terminal'],
  ['run.failed', 'run failed or was rejected; terminal'],
  ['run.cancelled', 'run was stopped by user, control, policy or shutdown; terminal'],
  ['tool.requested', 'a tool is about to run'],
  ['tool.completed', 'tool succeeded'],
  ['tool.failed', 'tool ended with an error'],
  ['tool.denied', 'a policy or the runtime blocked a tool before it ran'],
  ['attention.requested', 'a person or a policy has to decide'],
  ['attention.answered', 'an answer was given and applied'],
  ['attention.resolved', 'request is closed; terminal'],
  ['attention.timeout', 'request expired without an answer; terminal'],
];

const OPTIONAL: readonly Row[] = [
  ['session.compacted', 'context was compacted'],
  ['run.step.started', 'a phase of a run began'],
  ['run.step.finished', 'a phase of a run ended'],
  ['progress.status', 'progress report'],
  ['progress.task.planned', 'an item was added to the plan'],
  ['progress.task.completed', 'a plan item is done'],
  ['progress.artifact.produced', 'an output was produced'],
  ['delegation.subagent.started', 'subagent started'],
  ['delegation.subagent.stopped', 'subagent stopped'],
  ['attention.routed', 'a consumer showed the request to a person'],
  ['agent.presence', 'emitter presence changed'],
  ['agent.idle', 'agent is waiting for work'],
  ['agent.health', 'health report'],
  ['agent.heartbeat', 'liveness signal'],
  ['error.raised', 'an error outside of tools and runs'],
  ['state.snapshot', 'complete state of the agent'],
  ['state.delta', 'change to the agent state'],
  ['resource.retrieval.requested', 'a retrieval is about to run'],
  ['resource.retrieval.returned', 'a retrieval delivered documents'],
  ['resource.retrieval.reranked', 'documents were reranked'],
  ['resource.citation.recorded', 'an answer cites its sources'],
  ['assessment.evaluation.recorded', 'result of an evaluation'],
  ['assessment.feedback.received', 'user feedback'],
  ['assessment.guardrail.recorded', 'verdict of a content check'],
  ['control.attention.respond', 'command: answer a request'],
  ['control.cancel', 'command: cancel a run or the session'],
  ['control.pause', 'command: pause'],
  ['control.resume', 'command: continue'],
  ['control.accepted', 'ack: the target will try'],
  ['control.rejected', 'ack: the target will not do it'],
];

const RESERVED: readonly Row[] = [
  ['message.user.submitted', 'reserved for user messages'],
  ['message.agent.replied', 'reserved for agent messages'],
];

/** Categories whose types may still change. */
const EXPERIMENTAL_CATEGORIES = ['resource', 'assessment', 'control'];

function toEntry([type, summary]: Row, status: TypeStatus): TypeEntry {
  const category = type.slice(0, type.indexOf('.'));
  const experimental = EXPERIMENTAL_CATEGORIES.includes(category);
  const eventScope = category === 'agent' ? 'agent' : 'session';
  return {
    type,
    category,
    status,
    scope: isCommand(type) ? 'command' : eventScope,
    experimental,
    summary,
    hasSchema: status !== 'reserved',
  };
}

/**
 * The 46 types of AEP 0.1: 14 mandatory, 30 optional, 2 reserved (AEP-0002 §6). `typeEntry` finds
 * one by name.
 */
export const registry: readonly TypeEntry[] = /* @__PURE__ */ Object.freeze([
  ...MANDATORY.map((row) => toEntry(row, 'mandatory')),
  ...OPTIONAL.map((row) => toEntry(row, 'optional')),
  ...RESERVED.map((row) => toEntry(row, 'reserved')),
]);

const byType: ReadonlyMap<string, TypeEntry> = /* @__PURE__ */ new Map(
  registry.map((entry) => [entry.type, entry]),
);

/**
 * Returns the entry of a registered type, or `undefined` for vendor types and unknown names.
 * Consumers have to accept those as well (AEP-0002 §1).
 *
 * @example
 * ```ts
 * typeEntry('tool.denied')?.status; // 'mandatory'
 * ```
 */
export function typeEntry(type: string): TypeEntry | undefined {
  return byType.get(type);
}

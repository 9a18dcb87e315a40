// The state of a turn that's being stopped or paused, and the Events that report it.
import { type HookAdapter, STEERING } from '@aepkit/adapters/kit';
import type { JsonObject, WireEvent } from '@aepkit/envelope';
import { nameGuardrailOption, type PhaseName, readGuardrailReason } from '@aepkit/model/activity';
import { defined } from '@aepkit/utils';

import type { SessionName } from '../shared/session-name.js';

/** Asks whether to continue while an agent is paused. */
export interface PauseRequest {
  /** The `subject` of the `attention.requested` Event. */
  readonly subject: string;
  /** Stored at every capture level, so it must not include any session content. */
  readonly prompt: string;
  /** Extra payload fields, which must not include content either. */
  readonly data: JsonObject;
  /** How long to wait for a decision before stopping the turn, in milliseconds. */
  readonly waitMs: number;
  readonly onContinue: () => void;
  /** Called if a person denies the call, and tells the agent what to do instead. */
  readonly onNote?: (() => void) | undefined;
}

/** What happens to a held call. After `deny`, the turn continues without it. */
export type PauseVerdict = 'go' | 'deny' | 'stop';

/** The command that caused a change of phase. */
export interface Cause {
  readonly id: string;
  /** The sender's name. */
  readonly by: string;
}

/** A call that's held at a pause point. */
export interface Waiter {
  /** Whether a `stop` verdict ends the whole turn, rather than just this call. */
  readonly canEndTurn: boolean;
  readonly release: (verdict: PauseVerdict) => void;
}

/** A turn that's being stopped or paused. Its phase returns to `working` when that's over. */
export interface SteeredTurn {
  readonly name: SessionName;
  /** Changes when a stop carries over to a turn that the agent starts by itself. */
  run: string;
  /** Whether `run` has ended even though the agent is still busy. */
  isOver: boolean;
  phase: PhaseName | 'working';
  cause: Cause | undefined;
  readonly waiters: Set<Waiter>;
  /** When the pause expires, in milliseconds since 1970. */
  expiresAt: number;
  cancelTimer: () => void;
  /** When the agent was last interrupted, in milliseconds since 1970. */
  interruptedAt: number;
  request: PauseRequest | undefined;
  /** Event id of `request`, once it has been emitted. */
  requestId: string | undefined;
  /** The chosen option or `timeout`. Undefined if the request simply went away. */
  answer: string | undefined;
  /** What the person wrote with `deny`. */
  note?: string | undefined;
}

export function createTurn(name: SessionName, run: string, request?: PauseRequest): SteeredTurn {
  return {
    name: { agent: name.agent, session: name.session },
    run,
    isOver: false,
    phase: 'working',
    cause: undefined,
    waiters: new Set(),
    expiresAt: 0,
    cancelTimer: () => undefined,
    interruptedAt: 0,
    request,
    requestId: undefined,
    answer: undefined,
  };
}

/** Returns what the agent's terminal says while it's paused. */
export function describePause({ name, request }: Readonly<SteeredTurn>): string {
  if (request === undefined) return `Paused from aepkit. Run: aep resume ${name.session}`;
  return `Paused by aepkit: ${request.prompt} Run: aep inbox`;
}

/** Returns the message that the model gets for a denied call. */
export function describeDenial({ request, note }: Readonly<SteeredTurn>): string {
  const parts = ['Denied from aepkit.', request?.prompt, note && `The user says: ${note}`];
  return parts.filter(Boolean).join(' ');
}

/** Returns an Event with the turn's phase, unless the turn has ended. */
export function reportPhase(adapter: HookAdapter, turn: SteeredTurn): WireEvent[] {
  const { name, run, phase, cause } = turn;
  if (adapter.openRun(name.session) !== run) return [];
  const draft = { type: 'progress.status', subject: STEERING, cause: cause?.id, data: { phase } };
  return [adapter.createEvent(name.session, draft)];
}

function isAsking(adapter: HookAdapter, { name, requestId }: SteeredTurn): boolean {
  return adapter.requests(name.session).some(({ id }) => id === requestId);
}

/** Returns the Event for the request of a paused turn, unless it's open already. */
export function openRequest(
  adapter: HookAdapter,
  turn: SteeredTurn,
  options: readonly string[],
): WireEvent[] {
  const { name, run, request, expiresAt } = turn;
  if (request === undefined || isAsking(adapter, turn) || turn.phase !== 'paused') return [];
  if (adapter.openRun(name.session) !== run) return [];

  const { subject, prompt } = request;
  const reason = readGuardrailReason(request.data);
  const data = {
    ...request.data,
    kind: 'other',
    prompt,
    options: options.map((id) => ({ id, label: nameGuardrailOption(id, reason) })),
    expires_at: new Date(expiresAt).toISOString(),
    respond_via: ['control'],
  };
  const draft = { type: 'attention.requested', subject, prompt, data };
  const wire = adapter.createEvent(name.session, draft);
  turn.requestId = wire.event.id;
  return [wire];
}

/** Returns the Events that close the request of a turn that is no longer paused. */
export function closeRequest(adapter: HookAdapter, turn: SteeredTurn): WireEvent[] {
  const { name, run, requestId, answer, note, cause } = turn;
  if (!isAsking(adapter, turn) || turn.phase === 'paused') return [];

  const create = (type: string, causeId: string | undefined, data?: JsonObject): WireEvent =>
    adapter.createEvent(name.session, { type, subject: requestId, run, cause: causeId, data });
  if (answer === 'timeout') return [create('attention.timeout', requestId)];
  if (answer === undefined) {
    return [create('attention.resolved', requestId, { resolution: 'auto' })];
  }
  const choice = defined({ option: answer, text: note });
  const data = defined({ answer: choice, by: cause?.by, via: 'control' });
  const answered = create('attention.answered', cause?.id, data);
  return [answered, create('attention.resolved', answered.event.id, { resolution: 'answered' })];
}

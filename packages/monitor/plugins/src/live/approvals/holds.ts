// A held request goes through these states:
//
//     waiting → decided → gone, once the ack is stored
//     waiting → detached, when its hook command disconnects or the monitor restarts
//     detached → waiting, if the command reconnects in time. Otherwise the request is closed
import { type Decision, findRequestEnd, type Observation } from '@aepkit/adapters/kit';
import { STOPPING } from '@aepkit/agents/hook-client/protocol';
import { type AepEvent, timeMs } from '@aepkit/envelope';
import type { Logger } from '@aepkit/plugin';
import { after, backgroundTimers, ownString } from '@aepkit/utils';

import { type LiveSession, RECONNECT_AFTER_START_MS } from '../session/live-session.js';
import {
  type CloseReason,
  type CommandVerdict,
  type ReceivedCommand,
  rejectCommand,
  type SessionPart,
} from '../session/part.js';
import {
  askInTerminal,
  closeAsAnsweredInTerminal,
  type CloseRequest,
  expire,
} from './approval-events.js';
import { checkDecision } from './decisions.js';
import { readOpenRequests, type RequestHistory } from './held-requests.js';
import type { HeldPreview } from './previews.js';

/** How long a hook command has to reconnect after losing its connection. */
const RECONNECT_MS = 1000;

export interface ApprovalResult {
  /**
   * `expired`: the agent asks in its own terminal. `released`: it has continued without our
   * decision. `stopping`: the hook command can reconnect to the next monitor.
   */
  readonly outcome: 'answered' | 'expired' | 'released' | typeof STOPPING;
  readonly decision?: Decision;
}

export interface PendingApproval {
  readonly request: AepEvent;
  /** Never rejects. */
  readonly result: Promise<ApprovalResult>;
  /**
   * Call this when the hook command disconnects. Unless it reconnects, the user has either answered
   * in the terminal or is now being asked there.
   */
  readonly abandon: () => void;
}

/** A hook call that is willing to wait for the answer to its request. */
export interface HeldCall {
  readonly request: AepEvent;
  /** A digest of the call's input. After a restart, it's undefined until the hook reconnects. */
  readonly input?: string | undefined;
  /** Whether the call matches the stored request. Later calls are compared by `input`. */
  readonly fits?: boolean;
  readonly preview?: HeldPreview | undefined;
}

interface Hold extends HeldCall {
  state: 'waiting' | 'decided' | 'detached';
  /** In milliseconds since 1970. */
  readonly deadline: number;
  readonly cancelTimer: () => void;
  readonly result: PromiseWithResolvers<ApprovalResult>;
}

export interface HoldsDeps {
  readonly history: RequestHistory;
  /** This monitor's id. */
  readonly instance: string;
  readonly logger: Logger;
}

/** A session's permission prompts that are waiting for a remote decision. */
export class Holds implements SessionPart {
  readonly #session: LiveSession;
  readonly #deps: HoldsDeps;
  /** By request id. */
  readonly #holds = new Map<string, Hold>();

  constructor(session: LiveSession, deps: HoldsDeps) {
    this.#session = session;
    this.#deps = deps;
  }

  get isBusy(): boolean {
    return this.#holds.size > 0;
  }

  /** Holds a call until `deadline`. Returns undefined if the request belongs to another call. */
  wait(call: HeldCall, deadline: number): PendingApproval | undefined {
    const { request, input } = call;
    // Anyone who can read Events knows a call's idempotency key. While a hook is reconnecting, an
    // agent could reuse that key for a harmless input, and get the real call approved.
    const firstInput = this.#holds.get(request.id)?.input;
    if (firstInput === undefined ? !call.fits : input !== firstInput) return undefined;

    const hold = this.#add(call, 'waiting', Math.min(deadline, readExpiry(request)), expire);
    const abandon = (): void => {
      if (!this.#isWaiting(hold)) return;
      this.#add({ request, input }, 'detached', Date.now() + RECONNECT_MS, this.#closeAbandoned);
    };
    return { request, result: hold.result.promise, abandon };
  }

  findPreview(request: string): HeldPreview | undefined {
    const hold = this.#holds.get(request);
    return hold?.state === 'detached' ? undefined : hold?.preview;
  }

  /** Delays a decision that arrives while its hook command is reconnecting. */
  awaitReconnect({ subject = '' }: AepEvent): Promise<unknown> | undefined {
    const hold = this.#holds.get(subject);
    return hold?.state === 'detached' ? hold.result.promise : undefined;
  }

  /** Passes the decision to the hook command once the ack is stored. The agent confirms later. */
  decide(received: ReceivedCommand): CommandVerdict | undefined {
    const { command, sender, adapter } = received;
    const hold = this.#holds.get(command.subject ?? '');
    if (hold?.state !== 'waiting') return undefined;
    // A hook can outlive its dialog, and even its agent.
    const result = mayStillWait(hold.request, this.#session.observe())
      ? checkDecision(hold.request, command.data?.answer, sender)
      : "this request is no longer open. Check the agent's terminal";
    if (typeof result === 'string') return rejectCommand(received, 'invalid', result);

    const { decision, answer } = result;
    const accepted = { request: hold.request.id, command: command.id, answer, by: command.agent };
    const ack = adapter.acceptAnswer(this.#session.name.session, accepted);
    hold.state = 'decided';
    return {
      events: [ack],
      onStored: () => this.#remove(hold, { outcome: 'answered', decision }),
      onFailed: () => {
        hold.state = 'waiting';
        if (Date.now() >= hold.deadline) void this.#giveUp(hold, expire);
      },
    };
  }

  /** If a later call closes a request, the agent has moved on without us. */
  onEvent({ type, subject = '' }: AepEvent): void {
    if (type !== 'attention.resolved' && type !== 'attention.timeout') return;
    const hold = this.#holds.get(subject);
    if (hold !== undefined && hold.state !== 'decided') this.#remove(hold, { outcome: 'released' });
  }

  /** Gives the hook commands that were waiting before a restart some time to reconnect. */
  async recover(): Promise<void> {
    const { history, instance } = this.#deps;
    await this.#session.store(async (adapter) => {
      for await (const request of readOpenRequests(history, adapter, this.#session.name.session)) {
        // Without data, there's no telling which monitor held the request.
        const mayBeOurs = request.data === undefined || request.data.held_by === instance;
        if (!mayBeOurs || this.#holds.has(request.id)) continue;
        this.#add({ request }, 'detached', Date.now() + RECONNECT_AFTER_START_MS, closeLeftOver);
      }
      return [];
    });
  }

  /** Leaves requests open for the next monitor, or to the terminal if the session is dropped. */
  async close(reason: CloseReason): Promise<void> {
    const holds = [...this.#holds.values()];
    if (reason === 'stopping') for (const hold of holds) this.#remove(hold, { outcome: STOPPING });
    else await Promise.all(holds.map((hold) => this.#giveUp(hold, askInTerminal)));
  }

  /** Replaces any earlier hold, since a hook can reconnect before we notice that it was gone. */
  #add(call: HeldCall, state: Hold['state'], deadline: number, close: CloseRequest): Hold {
    const previous = this.#holds.get(call.request.id);
    if (previous !== undefined) this.#remove(previous, { outcome: 'released' });
    const ms = Math.max(0, deadline - Date.now());
    const cancelTimer = after(backgroundTimers, ms, () => void this.#giveUp(hold, close));
    const hold: Hold = { ...call, state, deadline, cancelTimer, result: Promise.withResolvers() };
    this.#holds.set(call.request.id, hold);
    if (this.#session.isClosed) this.#remove(hold, { outcome: STOPPING });
    return hold;
  }

  #remove(hold: Hold, result: ApprovalResult): void {
    hold.cancelTimer();
    hold.result.resolve(result);
    if (this.#isCurrent(hold)) this.#holds.delete(hold.request.id);
  }

  #isCurrent(hold: Hold): boolean {
    return this.#holds.get(hold.request.id) === hold;
  }

  #isWaiting(hold: Hold): boolean {
    return this.#isCurrent(hold) && hold.state === 'waiting';
  }

  /** Closes a request, unless it's closed, answered or held again by then. Never rejects. */
  async #giveUp(hold: Hold, close: CloseRequest): Promise<void> {
    if (hold.state === 'decided') return;
    const { agent, session } = this.#session.name;
    hold.state = 'detached';
    // Release the agent first, so that it doesn't wait for the disk.
    hold.result.resolve({ outcome: 'expired' });
    try {
      await this.#session.store((adapter) => {
        const openRequest = adapter.requests(session).find(({ id }) => id === hold.request.id);
        const isOrphan =
          openRequest !== undefined && openRequest.sent === undefined && this.#isCurrent(hold);
        return isOrphan ? close(adapter, hold.request) : [];
      });
    } catch (error) {
      const message = 'cannot record that a request is no longer waiting for an answer';
      this.#deps.logger.error({ agent, err: error }, message);
    }
    this.#remove(hold, { outcome: 'expired' });
  }

  /**
   * A request without `expires_at` is also shown in the terminal, and the agent kills the hook when
   * the user answers there. A lost hook therefore implies an answer, unless the only dialog is
   * still open or the agent is exiting, which kills hooks before the exit is reported.
   */
  readonly #closeAbandoned: CloseRequest = (adapter, request) => {
    const { name, tracker } = this.#session;
    const observation = this.#session.observe();
    const isOnlyRequest = adapter.requests(name.session).length === 1;
    const isAnswered =
      !isHeldBack(request) &&
      tracker?.mayBeExiting(observation) !== true &&
      !(isOnlyRequest && observation.state === 'waiting');
    return (isAnswered ? closeAsAnsweredInTerminal : askInTerminal)(adapter, request);
  };
}

/** Returns false only if the agent has definitely stopped waiting for a decision. */
export function mayStillWait(request: AepEvent, observation: Observation): boolean {
  const timing = { askedAt: timeMs(request.time), isHeldBack: isHeldBack(request) };
  return findRequestEnd(observation, timing) === undefined;
}

/** Returns whether the agent may be holding back its own dialog until the hook exits. */
function isHeldBack({ data }: AepEvent): boolean {
  return data === undefined || data.expires_at !== undefined;
}

const closeLeftOver: CloseRequest = (adapter, request) => {
  if (request.data === undefined) return [];
  return (readExpiry(request) <= Date.now() ? expire : askInTerminal)(adapter, request);
};

/** Returns when a request expires in milliseconds since 1970, or `Infinity` for never. */
function readExpiry({ data }: AepEvent): number {
  return Date.parse(ownString(data, 'expires_at') ?? '') || Infinity;
}

import type { Principal } from '@aepkit/access';
import { FairBudget } from '@aepkit/access/fair-budget';
import type { Decision, HookAdapter, HookRecord } from '@aepkit/adapter-kit';
import { acceptsRespond, checkAnswer, RESPOND } from '@aepkit/client/control';
import { type AepEvent, type JsonObject, type WireEvent } from '@aepkit/envelope';
import { STOPPING } from '@aepkit/hook-client/protocol';
import { callbackSink, type Hub, type Ingress } from '@aepkit/hub';
import type { Log } from '@aepkit/plugin';
import { ALWAYS_ALLOW } from '@aepkit/preview';
import { after, backgroundTimers, defined, delay, ownString } from '@aepkit/utils';

import type { HookIngest } from '../hooks/ingest.js';
import {
  ADAPTER,
  type CommandVerdict,
  type ControlTargets,
  type ReceivedCommand,
  rejectCommand,
} from '../session/control-targets.js';
import { checkAllow, checkRule } from './allow-rights.js';
import {
  askInTerminal,
  closeAsAnsweredInTerminal,
  type CloseRequest,
  expire,
} from './approval-events.js';
import {
  findRequestOfCall,
  HeldInputs,
  markAsHeld,
  readHeldRequests,
  type RequestHistory,
  requestKey,
} from './held-requests.js';

/**
 * Maximum number of permission prompts that wait at a time, as callers share it. Agents ask further
 * ones in their own terminal.
 */
const MAX_PENDING_APPROVALS = 64;
/** Time in which a hook command can reconnect after its connection broke, in milliseconds. */
const RECONNECT_MS = 1000;
/** The same after a start of the collector, when the machine is often busy. */
const RECONNECT_AFTER_START_MS = 5000;

/** Poll interval while waiting for a hook to reconnect, in milliseconds. */
const RECONNECT_POLL_INTERVAL_MS = 100;

/**
 * The options that every agent offers. They are assumed if a request has no data that lists its
 * options.
 */
const OPTIONS = ['allow', 'deny'].map((id) => ({ id, label: id }));

/** Dependencies of {@link Approvals}. */
export interface ApprovalsDeps {
  readonly hub: Pick<Hub, 'connect'>;
  readonly hookIngest: Pick<HookIngest, 'take' | 'add'>;
  readonly history: RequestHistory;
  readonly targets: Pick<ControlTargets, 'addHandler' | 'find'>;
  /**
   * Longest wait of each agent in milliseconds. Prompts of an agent that is missing here never
   * wait.
   */
  readonly times: ReadonlyMap<string, number>;
  /** Identity of this collector. */
  readonly instance: string;
  /**
   * Looks at the agent just before an answer is accepted. Default: it waits as long as its hook.
   */
  readonly mayStillWait?: (request: AepEvent) => boolean;
  /** Looks whether the terminal of a request shows a dialog. Default: not once its hook is gone. */
  readonly showsDialog?: (request: AepEvent) => boolean;
  /** Looks whether the agent of a request may be exiting. Default: it is not. */
  readonly mayBeExiting?: (request: AepEvent) => boolean;
  readonly log: Log;
}

/** Result of a pending approval. */
export interface ApprovalResult {
  /**
   * `expired`: the agent asks in its own terminal. `released`: it has continued without our
   * decision. `stopping`: the hook command can reconnect to the next collector.
   */
  readonly outcome: 'answered' | 'expired' | 'released' | typeof STOPPING;
  readonly decision?: Decision;
}

/** A permission prompt that waits for a decision. */
export interface PendingApproval {
  readonly request: AepEvent;
  /** Never rejects. */
  readonly result: Promise<ApprovalResult>;
  /**
   * Call this when the connection of the hook command has ended. Unless it reconnects, the person
   * has answered in the terminal, or the agent asks there now.
   */
  readonly abandon: () => void;
}

/**
 * Permission prompts that wait for a decision from elsewhere. With the first prompt that waits
 * in a session, the control target of its agent claims that session.
 */
export type Approvals = ReturnType<typeof createApprovals>;

interface Pending {
  readonly agent: string;
  readonly request: AepEvent;
  readonly deadline: number;
  readonly cancelTimer: () => void;
  readonly settle: (result: ApprovalResult) => void;
  /** Whether there is a decision, which is not stored yet. */
  isDecided: boolean;
}

/** A command that decides a pending approval. */
interface Accepted {
  readonly type: 'accepted';
  readonly pending: Pending;
  /** For the hook command. */
  readonly decision: Decision;
  /** For the Event `attention.answered`. */
  readonly answer: JsonObject;
}

interface Rejected {
  readonly type: 'rejected';
  readonly detail: string;
}

/** Result of storing a hook call. */
export interface StoredCall {
  readonly events: readonly WireEvent[];
  /** Undefined if there is nothing to wait for. */
  readonly pending?: PendingApproval;
}

/** Creates {@link Approvals}. */
export function createApprovals({
  hub,
  hookIngest,
  history,
  targets,
  times,
  instance,
  mayStillWait,
  showsDialog,
  mayBeExiting,
  log,
}: ApprovalsDeps) {
  /** By {@link requestKey}. */
  const open = new Map<string, Pending>();
  const inputs = new HeldInputs();
  /** Keys of requests whose connection has just ended. `release` decides how they close. */
  const reconnecting = new Set<string>();
  /** A prompt takes its place before it is stored. */
  const places = new FairBudget(MAX_PENDING_APPROVALS);
  const closing = new AbortController();
  /** Start of the time in which hook commands reconnect, while it lasts. In ms since 1970. */
  let recoveringSince: number | undefined;

  const end = (pending: Pending, result: ApprovalResult): void => {
    pending.cancelTimer();
    const key = requestKey(pending.request);
    if (open.get(key) === pending) open.delete(key);
    pending.settle(result);
  };

  const endAll = (): void => {
    for (const pending of [...open.values()]) end(pending, { outcome: STOPPING });
  };

  /** Closes a request, unless it is closed, has an answer, or waits again. Never rejects. */
  const closeUnlessWaiting = async (request: AepEvent, closeRequest: CloseRequest) => {
    const { id, agent, session = '' } = request;
    const createEvents = (adapter: HookAdapter): readonly WireEvent[] => {
      const state = adapter.requests(session).find((each) => each.id === id);
      const isOrphan =
        state !== undefined && state.sent === undefined && !open.has(requestKey(request));
      return isOrphan && !closing.signal.aborted ? closeRequest(adapter, request) : [];
    };
    try {
      await hookIngest.add({ agent, session }, createEvents);
    } catch (error) {
      log.error(
        { agent, err: error },
        'cannot store that a question no longer waits for an answer',
      );
    }
  };

  const isWaiting = (pending: Pending): boolean =>
    !pending.isDecided && open.get(requestKey(pending.request)) === pending;

  const expireWait = (pending: Pending): void => {
    if (!isWaiting(pending)) return;
    // The agent continues first: it must not wait for the disk.
    end(pending, { outcome: 'expired' });
    void closeUnlessWaiting(pending.request, expire);
  };

  /**
   * A request without `expires_at` is shown in the terminal as well. The agent ends the hook
   * command when the person answers there. So if the only dialog is still there, something else has
   * ended it. An agent also ends the command when it exits, before it reports that.
   */
  const closeAbandoned: CloseRequest = (adapter, request) => {
    if (mayBeExiting?.(request) === true) return askInTerminal(adapter, request);
    const isInTerminal = request.data !== undefined && request.data.expires_at === undefined;
    const isOnlyRequest = adapter.requests(request.session ?? '').length === 1;
    const isAnswered = isInTerminal && !(isOnlyRequest && showsDialog?.(request) === true);
    return (isAnswered ? closeAsAnsweredInTerminal : askInTerminal)(adapter, request);
  };

  /** Ends a wait whose connection has ended. */
  const release = (pending: Pending): void => {
    if (!isWaiting(pending)) return;
    end(pending, { outcome: 'released' });
    reconnecting.add(requestKey(pending.request));
    void delay(backgroundTimers, RECONNECT_MS, closing.signal).then(async (hasPassed) => {
      if (hasPassed) await closeUnlessWaiting(pending.request, closeAbandoned);
      reconnecting.delete(requestKey(pending.request));
    });
  };

  /** Closes a request whose hook command has not come back after a start. */
  const closeLeftOver: CloseRequest = (adapter, request) => {
    if (reconnecting.has(requestKey(request))) return [];
    return (readExpiry(request) <= Date.now() ? expire : askInTerminal)(adapter, request);
  };

  /** Returns the prompt that a command decides, and how; or why the command is rejected. */
  const decide = (
    agent: string,
    { subject, session, data }: AepEvent,
    sender: Principal,
  ): Accepted | Rejected => {
    const pending = open.get(requestKey({ session, id: subject ?? '' }));
    if (pending?.agent !== agent || pending.isDecided) {
      return reject('the agent does not wait for this answer. Answer in its terminal');
    }
    // A hook can outlive its dialog, and even its agent.
    if (mayStillWait?.(pending.request) === false) {
      return reject('the agent no longer asks this. Look at its terminal');
    }
    return checkDecision(pending, data?.answer, sender);
  };

  /**
   * After a start, a session is claimed before the hook command of its question has reconnected. An
   * answer in between waits for that, and is not rejected.
   */
  const awaitReconnect = async ({ type, session = '', subject = '' }: AepEvent): Promise<void> => {
    if (type !== RESPOND || recoveringSince === undefined) return;
    const since = recoveringSince;
    const summaries = await history.sessions({ session }).catch(() => []);
    const requests = summaries.flatMap(({ activity }) => activity?.openRequests ?? []);
    const isLeftOver = requests.some(
      ({ event, outcome, askedAt }) => event === subject && outcome === 'open' && askedAt < since,
    );
    const isMissing = (): boolean =>
      recoveringSince !== undefined && !open.has(requestKey({ session, id: subject }));
    while (isLeftOver && isMissing()) await delay(backgroundTimers, RECONNECT_POLL_INTERVAL_MS);
  };

  /** Tells the hook command once the ack is stored. The agent confirms later. */
  const receive = (received: ReceivedCommand): CommandVerdict => {
    const { command, sender, adapter } = received;
    const verdict = decide(adapter.agent, command, sender);
    if (verdict.type === 'rejected') return rejectCommand(received, 'invalid', verdict.detail);

    const { pending, decision } = verdict;
    pending.isDecided = true;
    return {
      events: [createAck(adapter, command, verdict)],
      onStored: () => end(pending, { outcome: 'answered', decision }),
      onFailed() {
        pending.isDecided = false;
        if (Date.now() >= pending.deadline) expireWait(pending);
      },
    };
  };

  /** Lets a stored request wait until `deadline`. */
  const startWaiting = (agent: string, request: AepEvent, deadline: number): PendingApproval => {
    const { promise: result, resolve: settle } = Promise.withResolvers<ApprovalResult>();
    const cancelTimer = after(backgroundTimers, Math.max(0, deadline - Date.now()), () =>
      expireWait(pending),
    );
    const pending: Pending = { agent, request, deadline, cancelTimer, settle, isDecided: false };
    // A hook command can reconnect before we notice that its old connection is dead.
    const previous = open.get(requestKey(request));
    if (previous !== undefined) end(previous, { outcome: 'released' });
    open.set(requestKey(request), pending);
    return { request, result, abandon: () => release(pending) };
  };

  /** Returns the request of a call that comes again, and claims its session with it. */
  const resume = async (record: HookRecord, from: Ingress): Promise<AepEvent | undefined> => {
    let request: WireEvent | undefined;
    const findRequest = async (adapter: HookAdapter): Promise<readonly WireEvent[]> => {
      request = await findRequestOfCall(history, adapter, record);
      return request === undefined ? [] : [request];
    };
    await hookIngest.add(record, findRequest, from);
    return request?.event;
  };

  /** Ends waits whose request was closed by a later call: the agent has continued. */
  const sink = callbackSink(({ subject = '', session, agent }) => {
    const pending = open.get(requestKey({ session, id: subject }));
    if (pending?.agent === agent && !pending.isDecided) end(pending, { outcome: 'released' });
  });

  const subscriber = hub.connect({ sink, principal: ADAPTER, positions: false });
  subscriber.subscribe({
    id: 'closed',
    filter: { value: { type: ['attention.resolved', 'attention.timeout'] } },
  });
  targets.addHandler({
    accepts: (agent) => (times.has(agent) ? [RESPOND] : []),
    prepare: awaitReconnect,
    decide: receive,
  });

  return {
    /**
     * Returns until when a prompt of an agent may wait, in milliseconds since 1970; undefined if it
     * may not, or its caller has no room.
     */
    deadline(agent: string, waitMs: number, caller: Principal): number | undefined {
      const limit = times.get(agent);
      // `waitMs` is NaN if the hook command did not offer to wait.
      const canWait = waitMs >= 1;
      const hasRoom = places.hasRoom(caller);
      if (closing.signal.aborted || limit === undefined || !canWait || !hasRoom) return undefined;
      return Date.now() + Math.min(limit, waitMs);
    },

    /**
     * Stores a call that may wait until `deadline`. Rejects as {@link HookIngest.take} does.
     */
    async take(record: HookRecord, deadline: number, principal: Principal): Promise<StoredCall> {
      const { agent } = record;
      const connection = targets.find(agent);
      const hasPlace = places.take(principal);
      const leavePlace = (): void => {
        if (hasPlace) places.release(principal);
      };
      let pending: PendingApproval | undefined;
      try {
        const from: Ingress =
          connection === undefined
            ? { principal, via: 'adapter' }
            : { principal, via: 'connection', connection };
        const events = await hookIngest.take(markAsHeld(record, instance), from);
        const request =
          events.length === 0
            ? await resume(record, from)
            : events.find((wire) => acceptsRespond(wire))?.event;
        if (request === undefined || connection === undefined) return { events };
        if (!inputs.admit(request, record)) return { events };

        pending = startWaiting(agent, request, Math.min(deadline, readExpiry(request)));
        if (closing.signal.aborted) endAll();
        return { events, pending };
      } finally {
        if (pending === undefined) leavePlace();
        else void pending.result.then(leavePlace);
      }
    },

    /**
     * Call it when hook commands can reach the collector. Requests from before the start then stop
     * offering an answer, unless their hook command reconnects. Never rejects.
     */
    async recover(): Promise<void> {
      const startedAt = Date.now();
      recoveringSince = startedAt;
      const hasPassed = await delay(backgroundTimers, RECONNECT_AFTER_START_MS, closing.signal);
      recoveringSince = undefined;
      if (!hasPassed) return;
      try {
        // A new request is in the history before it waits. It must not count as left over then.
        for await (const request of readHeldRequests(history, instance, startedAt)) {
          await closeUnlessWaiting(request, closeLeftOver);
        }
      } catch (error) {
        if (!closing.signal.aborted) log.error({ err: error }, 'cannot read the open questions');
      }
    },

    /** Ends all waits, but leaves their requests open. */
    close(): void {
      closing.abort();
      endAll();
      subscriber.close();
    },
  };
}

/** Checks the answer in a command against the request that it is for. */
function checkDecision(pending: Pending, given: unknown, sender: Principal): Accepted | Rejected {
  // At the level `none` the request has no data.
  const request =
    pending.request.data === undefined
      ? { data: { kind: 'permission', options: OPTIONS } }
      : pending.request;
  // `refusing`: text that matches no option counts as `deny`, with the text as its reason.
  const checked = checkAnswer(request, given, { refusing: 'deny' });
  if (checked.type === 'invalid') return reject(checked.detail);

  const { option, text, values } = checked.answer;
  if (values !== undefined) {
    return {
      type: 'accepted',
      pending,
      decision: { behavior: 'allow', values },
      answer: { values },
    };
  }

  if (option === ALWAYS_ALLOW) {
    const problem = checkRule(pending.request, sender);
    if (problem !== undefined) return reject(problem);
    const decision = { behavior: 'allow', keepsRule: true } as const;
    return { type: 'accepted', pending, decision, answer: { option } };
  }

  // Besides, only this very word allows anything.
  if (option !== 'allow' && option !== 'deny') {
    return reject('this option cannot be carried out here');
  }
  const problem = option === 'allow' ? checkAllow(pending.request, sender) : undefined;
  if (problem !== undefined) return reject(problem);

  const message = option === 'deny' ? text : undefined;
  return {
    type: 'accepted',
    pending,
    decision: { behavior: option, ...defined({ message }) },
    answer: { option, ...defined({ text }) },
  };
}

function reject(detail: string): Rejected {
  return { type: 'rejected', detail };
}

function createAck(
  adapter: HookAdapter,
  command: AepEvent,
  { pending, answer }: Accepted,
): WireEvent {
  const { id, session = '', agent } = command;
  return adapter.acceptAnswer(session, {
    request: pending.request.id,
    command: id,
    answer,
    by: agent,
  });
}

/** Returns when a request expires, in milliseconds since 1970; `Infinity` if it does not. */
function readExpiry({ data }: AepEvent): number {
  return Date.parse(ownString(data, 'expires_at') ?? '') || Infinity;
}

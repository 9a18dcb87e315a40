import type { Principal } from '@aepkit/access';
import type { Decision, EventDraft, HookAdapter, HookRecord } from '@aepkit/adapter-kit';
import { acceptsRespond, checkAnswer, DEFAULT_ACK_WINDOW_MS, RESPOND } from '@aepkit/control';
import { type AepEvent, dedupeKey, type JsonObject, type WireEvent } from '@aepkit/envelope';
import { callbackSink, type Connection, type Hub, type PeerConnection } from '@aepkit/hub';
import type { Log } from '@aepkit/plugin';
import { after, backgroundTimers, BoundedMap, defined } from '@aepkit/utils';

import {
  askInTerminal,
  closeAsAnsweredByCommand,
  closeAsAnsweredInTerminal,
  type CloseRequest,
} from './approval-events.js';
import type { HookIngest } from './ingest.js';
import { checkAllow } from './previews.js';

/**
 * Maximum number of permission prompts that wait at a time. Agents ask further ones in their own
 * terminal.
 */
const MAX_PENDING_APPROVALS = 64;
/** Commands whose ack is remembered, so that a retry gets the same one. */
const MAX_REMEMBERED_ACKS = 10_000;

/**
 * The options that every agent offers. They are assumed if a request has no data that lists its
 * options.
 */
const OPTIONS = ['allow', 'deny'].map((id) => ({ id, label: id }));

/** The collector itself, as the target of commands. */
const ADAPTER: Principal = {
  name: 'adapter',
  scopes: new Set(['emit', 'observe']),
  authenticated: true,
};

/** Parts of {@link Approvals}. */
export interface ApprovalsParts {
  readonly hub: Pick<Hub, 'connect'>;
  readonly hookIngest: Pick<HookIngest, 'take' | 'add'>;
  /**
   * Longest wait of each agent in milliseconds. Prompts of an agent that is missing here never
   * wait.
   */
  readonly times: ReadonlyMap<string, number>;
  /** Identity of this collector, for the list of programs that accept commands. */
  readonly instance: string;
  /**
   * Looks at the agent just before an answer is accepted. Default: it waits as long as its hook.
   */
  readonly mayStillWait?: (request: AepEvent) => boolean;
  readonly log: Log;
}

/**
 * Result of a pending approval. With anything but `answered` the agent asks in its own
 * terminal.
 */
export interface ApprovalResult {
  /** `released`: the agent has continued without our decision, or the collector stops. */
  readonly outcome: 'answered' | 'expired' | 'released';
  readonly decision?: Decision;
}

/** A permission prompt that waits for a decision. */
export interface PendingApproval {
  readonly request: AepEvent;
  /** Never rejects. */
  readonly result: Promise<ApprovalResult>;
  /**
   * Call this when the hook command is gone: the person has answered in the terminal, or the agent
   * asks there now.
   */
  readonly abandon: () => void;
}

/**
 * Permission prompts that wait for a decision from elsewhere. For each agent there is one control
 * target (AEP-0004 §7). With the first prompt that waits in a session, the target claims that
 * session: the hub then sends it the commands for the session.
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
  times,
  instance,
  mayStillWait,
  log,
}: ApprovalsParts) {
  /** By id of the request. */
  const open = new Map<string, Pending>();
  /** The Event that has accepted or rejected a command, by its dedupe key. */
  const acks = new BoundedMap<WireEvent>(MAX_REMEMBERED_ACKS);
  const connections: Connection[] = [];
  /** Prompts that are not in `open` yet. They count for the limit, too. */
  let beingStored = 0;
  let isClosed = false;

  const end = (pending: Pending, result: ApprovalResult): void => {
    pending.cancelTimer();
    open.delete(pending.request.id);
    pending.settle(result);
  };

  /**
   * Ends a wait without a decision, and stores Events that say so. It stores none if a hook call
   * has closed the request meanwhile.
   */
  const giveUp = (
    pending: Pending,
    outcome: 'expired' | 'released',
    closeRequest: CloseRequest,
  ): void => {
    const { agent, request } = pending;
    const { id, session = '' } = request;
    if (pending.isDecided || !open.has(id)) return;
    // The agent continues first: it must not wait for the disk.
    end(pending, { outcome });

    const isOpen = (adapter: HookAdapter): boolean =>
      adapter.requests(session).some((request) => request.id === id);
    hookIngest
      .add({ agent, session }, (adapter) => (isOpen(adapter) ? closeRequest(adapter, request) : []))
      .catch((error: unknown) => {
        log.error(
          { agent, err: error },
          'cannot store that a question no longer waits for an answer',
        );
      });
  };

  /** Returns the prompt that a command decides, and how; or why the command is rejected. */
  const decide = (
    agent: string,
    { subject, session, data }: AepEvent,
    sender: Principal,
  ): Accepted | Rejected => {
    const pending = open.get(subject ?? '');
    if (pending?.agent !== agent || pending.request.session !== session || pending.isDecided) {
      return reject('the agent does not wait for this answer. Answer in its terminal');
    }
    // A hook can outlive its dialog, and even its agent.
    if (mayStillWait?.(pending.request) === false) {
      return reject('the agent no longer asks this. Look at its terminal');
    }
    return checkDecision(pending, data?.answer, sender);
  };

  /** Stores ack and outcome of a command in one batch, and then tells the hook command. */
  const receive = async (agent: string, command: AepEvent, sender: Principal): Promise<void> => {
    const { session = '' } = command;
    const commandKey = dedupeKey(command);
    /** Set for a new command. Its effects have to be undone if the commit fails. */
    let verdict: Accepted | Rejected | undefined;

    const createEvents = (adapter: HookAdapter): readonly WireEvent[] => {
      const known = acks.get(commandKey);
      if (known !== undefined) return [known];

      verdict = decide(agent, command, sender);
      const ack = adapter.createEvent(session, { ...toAckDraft(verdict), cause: command.id });
      acks.set(commandKey, ack);
      if (verdict.type === 'rejected') return [ack];

      const { pending, answer } = verdict;
      pending.isDecided = true;
      return [ack, ...closeAsAnsweredByCommand(adapter, pending.request, { command, answer })];
    };

    try {
      // `add` calls `createEvents` after earlier calls of the session, and resolves when its Events
      // are stored.
      await hookIngest.add({ agent, session }, createEvents);
      if (verdict?.type === 'accepted') {
        end(verdict.pending, { outcome: 'answered', decision: verdict.decision });
      }
    } catch (error) {
      log.error({ agent, err: error }, 'cannot store the answer to a command');
      // Nobody has seen the ack, so the next delivery of the command is a new one.
      if (verdict !== undefined) acks.delete(commandKey);
      if (verdict?.type !== 'accepted') return;

      const { pending } = verdict;
      pending.isDecided = false;
      if (Date.now() >= pending.deadline) giveUp(pending, 'expired', askInTerminal);
    }
  };

  /** Lets a stored request wait until `deadline`. */
  const startWaiting = (agent: string, request: AepEvent, deadline: number): PendingApproval => {
    const { promise: result, resolve: settle } = Promise.withResolvers<ApprovalResult>();
    const cancelTimer = after(backgroundTimers, Math.max(0, deadline - Date.now()), () =>
      giveUp(pending, 'expired', askInTerminal),
    );
    const pending: Pending = { agent, request, deadline, cancelTimer, settle, isDecided: false };
    open.set(request.id, pending);

    // A request without `expires_at` is shown in the terminal as well. The agent ends the hook
    // command when the person answers there.
    const isInTerminal = request.data !== undefined && request.data.expires_at === undefined;
    const closeRequest = isInTerminal ? closeAsAnsweredInTerminal : askInTerminal;
    return { request, result, abandon: () => giveUp(pending, 'released', closeRequest) };
  };

  /** Ends waits whose request was closed by a later call: the agent has continued. */
  const sink = callbackSink(({ subject = '', session }) => {
    const pending = open.get(subject);
    // Any sender can name the request in a session of its own.
    if (pending === undefined || pending.request.session !== session) return;
    if (!pending.isDecided) end(pending, { outcome: 'released' });
  });

  const peers = new Map<string, PeerConnection>();
  for (const agent of times.keys()) {
    const peer: PeerConnection = {
      id: `adapter-${agent}`,
      principal: ADAPTER,
      role: 'both',
      agent,
      instance,
      capabilities: { control: { accepts: [RESPOND], ack_window_ms: DEFAULT_ACK_WINDOW_MS } },
      send(command, from) {
        if (isClosed || from === undefined) return false;
        // The hub appends the command to the log after `send` returns, in the same tick. The ack
        // has to come after the command.
        queueMicrotask(() => void receive(agent, command.event, from.principal));
        return true;
      },
    };
    peers.set(agent, peer);
    const connection = hub.connect({ sink, principal: peer.principal, peer, positions: false });
    connection.subscribe({
      id: 'closed',
      filter: { value: { agent, type: ['attention.resolved', 'attention.timeout'] } },
    });
    connections.push(connection);
  }

  return {
    /**
     * Returns until when a prompt of an agent may wait, in milliseconds since 1970; undefined if it
     * may not, or there is no room.
     */
    deadline(agent: string, waitMs: number): number | undefined {
      const limit = times.get(agent);
      // `waitMs` is NaN if the hook command did not offer to wait.
      const canWait = waitMs >= 1;
      const hasRoom = open.size + beingStored < MAX_PENDING_APPROVALS;
      if (isClosed || limit === undefined || !canWait || !hasRoom) return undefined;
      return Date.now() + Math.min(limit, waitMs);
    },

    /**
     * Stores a call that may wait until `deadline`. Rejects as {@link HookIngest.take} does.
     */
    async take(record: HookRecord, deadline: number, principal: Principal): Promise<StoredCall> {
      const { agent } = record;
      const connection = peers.get(agent);
      beingStored++;
      try {
        const events = await hookIngest.take(record, {
          principal,
          ...(connection === undefined ? { via: 'adapter' } : { via: 'connection', connection }),
        });
        const request = events.find((wire) => acceptsRespond(wire))?.event;
        if (request === undefined || connection === undefined || isClosed) return { events };
        return { events, pending: startWaiting(agent, request, deadline) };
      } finally {
        beingStored--;
      }
    },

    /** Ends all waits without a decision. Commands reach nobody afterwards. */
    close(): void {
      isClosed = true;
      for (const pending of [...open.values()]) end(pending, { outcome: 'released' });
      for (const connection of connections) connection.close();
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

  // Only this very word allows anything.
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

function toAckDraft(verdict: Accepted | Rejected): EventDraft {
  if (verdict.type === 'accepted') return { type: 'control.accepted' };
  return { type: 'control.rejected', data: { reason: 'invalid', detail: verdict.detail } };
}

import type { Principal } from '@aepkit/access';
import type { Decision, EventDraft, HookAdapter, HookRecord } from '@aepkit/adapter-kit';
import { acceptsRespond, checkAnswer, DEFAULT_ACK_WINDOW_MS, RESPOND } from '@aepkit/control';
import { type AepEvent, dedupeKey, type JsonObject, type WireEvent } from '@aepkit/envelope';
import { callbackSink, type Connection, type Hub, type PeerConnection } from '@aepkit/hub';
import type { Log } from '@aepkit/plugin';
import { after, backgroundTimers, BoundedMap } from '@aepkit/utils';

import type { HookIngest } from './ingest.js';

/**
 * Maximum number of permission prompts that wait at a time. Agents ask further ones in their own
 * terminal.
 */
const MAX_PENDING_APPROVALS = 64;
/** Commands whose answer is remembered, so that a retry gets the same one. */
const MAX_ANSWERED_COMMANDS = 10_000;

/**
 * The options that every agent offers. They are assumed if a request has no data that lists its
 * options.
 */
const OPTIONS = ['allow', 'deny'].map((id) => ({ id, label: id }));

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
  readonly log: Log;
}

/**
 * Result of a question that waited. With anything but `answered` the agent asks in its own
 * terminal.
 */
export interface ApprovalResult {
  /** `released`: the agent has continued without our answer, or the collector stops. */
  readonly outcome: 'answered' | 'expired' | 'released';
  readonly decision?: Decision;
}

/** A permission prompt that waits for an answer. */
export interface PendingApproval {
  /** Never rejects. */
  readonly result: Promise<ApprovalResult>;
  /**
   * Call this when the hook command is gone: the person has answered in the terminal, or the agent
   * asks there now.
   */
  readonly abandon: () => void;
}

/**
 * Permission prompts that wait for an answer from elsewhere. For each agent there is one control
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
  /** Whether there is an answer, which is not stored yet. */
  isAnswered: boolean;
}

/** Creates {@link Approvals}. */
export function createApprovals({ hub, hookIngest, times, instance, log }: ApprovalsParts) {
  /** By id of the request. */
  const open = new Map<string, Pending>();
  /** The Event that has accepted or rejected a command, by the key of that command. */
  const acks = new BoundedMap<WireEvent>(MAX_ANSWERED_COMMANDS);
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
   * Ends a wait without an answer, and stores Events that say so. It stores none if a hook call has
   * closed the request meanwhile.
   */
  const giveUp = (
    pending: Pending,
    outcome: 'expired' | 'released',
    eventsOf: (adapter: HookAdapter, request: AepEvent) => readonly WireEvent[],
  ): void => {
    const { agent, request } = pending;
    const { id, session = '' } = request;
    if (pending.isAnswered || !open.has(id)) return;
    // The agent continues first: it must not wait for the disk.
    end(pending, { outcome });
    const isOpen = (adapter: HookAdapter): boolean =>
      adapter.requests(session).some((request) => request.id === id);
    hookIngest
      .add(
        { agent, session },
        (adapter) => (isOpen(adapter) ? eventsOf(adapter, request) : []),
        ADAPTER,
      )
      .catch((error: unknown) => {
        log.error(
          { agent, err: error },
          'cannot store that a question no longer waits for an answer',
        );
      });
  };

  /** Returns the prompt that a command answers, and how; or why the command is rejected. */
  const decide = (agent: string, { subject, session, data }: AepEvent): Answer | string => {
    const pending = open.get(subject ?? '');
    if (pending?.agent !== agent || pending.request.session !== session || pending.isAnswered) {
      return 'the agent does not wait for this answer. Answer in its terminal';
    }
    // At the level `none` the request has no data.
    const request =
      pending.request.data === undefined
        ? { data: { kind: 'permission', options: OPTIONS } }
        : pending.request;
    // `refusing`: text that matches no option counts as `deny`, with the text as its reason.
    const verdict = checkAnswer(request, data?.answer, { refusing: 'deny' });
    if (verdict.type === 'invalid') return verdict.detail;
    const { option, text, values } = verdict.answer;
    if (values !== undefined) {
      return { pending, decision: { behavior: 'allow', values }, answer: { values } };
    }
    // Only this very word allows anything.
    if (option !== 'allow' && option !== 'deny') return 'this option cannot be carried out here';
    const decision: Decision = {
      behavior: option,
      ...(option === 'deny' && text !== undefined ? { message: text } : {}),
    };
    return { pending, decision, answer: { option, ...(text === undefined ? {} : { text }) } };
  };

  /** Stores ack and outcome of a command in one batch, and then tells the hook command. */
  const receive = async (agent: string, command: AepEvent): Promise<void> => {
    const { session = '' } = command;
    const key = dedupeKey(command);
    /** Changes that have to be undone if the commit fails. */
    const made: { isNew?: true; answer?: Answer } = {};
    try {
      // `add` runs this function after earlier calls of the session, and resolves when its Events
      // are stored.
      await hookIngest.add(
        { agent, session },
        (adapter) => {
          const known = acks.get(key);
          if (known !== undefined) return [known];
          const verdict = decide(agent, command);
          const draft =
            typeof verdict === 'string'
              ? { type: 'control.rejected', data: { reason: 'invalid', detail: verdict } }
              : { type: 'control.accepted' };
          const ack = adapter.createEvent(session, { ...draft, cause: command.id });
          acks.set(key, ack);
          made.isNew = true;
          if (typeof verdict === 'string') return [ack];
          made.answer = verdict;
          verdict.pending.isAnswered = true;
          const { request } = verdict.pending;
          const latency_ms = Math.max(0, Math.round(Date.now() - Date.parse(request.time)));
          const answer = {
            cause: command.id,
            data: { answer: verdict.answer, by: command.agent, via: 'control' },
          };
          return [ack, ...answered(adapter, request, answer, { latency_ms })];
        },
        ADAPTER,
      );
      if (made.answer !== undefined) {
        end(made.answer.pending, { outcome: 'answered', decision: made.answer.decision });
      }
    } catch (error) {
      log.error({ agent, err: error }, 'cannot store the answer to a command');
      // Nobody has seen the ack, so the next delivery of the command is a new one.
      if (made.isNew === true) acks.delete(key);
      if (made.answer === undefined) return;
      const { pending } = made.answer;
      pending.isAnswered = false;
      if (Date.now() >= pending.deadline) giveUp(pending, 'expired', askInTerminal);
    }
  };

  /** Ends waits whose request was closed by a later call: the agent has continued. */
  const sink = callbackSink(({ subject = '' }) => {
    const pending = open.get(subject);
    if (pending !== undefined && !pending.isAnswered) end(pending, { outcome: 'released' });
  });

  const peers = new Map<string, PeerConnection>();
  for (const agent of times.keys()) {
    const peer: PeerConnection = {
      id: `adapter-${agent}`,
      principal: ADAPTER.principal,
      role: 'both',
      agent,
      instance,
      capabilities: { control: { accepts: [RESPOND], ack_window_ms: DEFAULT_ACK_WINDOW_MS } },
      send(command) {
        if (isClosed) return false;
        // The hub appends the command to the log after `send` returns, in the same tick. The ack
        // has to come after the command.
        queueMicrotask(() => void receive(agent, command.event));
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
      return isClosed ||
        limit === undefined ||
        !(waitMs >= 1) ||
        open.size + beingStored >= MAX_PENDING_APPROVALS
        ? undefined
        : Date.now() + Math.min(limit, waitMs);
    },

    /**
     * Stores a call that may wait until `deadline`. Without `pending` there is nothing to wait for.
     * Rejects as {@link HookIngest.take} does.
     */
    async take(
      record: HookRecord,
      deadline: number,
      principal: Principal,
    ): Promise<{ readonly events: readonly WireEvent[]; readonly pending?: PendingApproval }> {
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
        const { promise: result, resolve: settle } = Promise.withResolvers<ApprovalResult>();
        const cancelTimer = after(backgroundTimers, Math.max(0, deadline - Date.now()), () =>
          giveUp(pending, 'expired', askInTerminal),
        );
        const pending: Pending = {
          agent,
          request,
          deadline,
          cancelTimer,
          settle,
          isAnswered: false,
        };
        open.set(request.id, pending);
        // A request without `expires_at` is shown in the terminal as well. The agent ends the hook
        // command when the person answers there.
        const isInTerminal = request.data !== undefined && request.data.expires_at === undefined;
        const abandon = (): void => {
          giveUp(pending, 'released', isInTerminal ? answered : askInTerminal);
        };
        return { events, pending: { result, abandon } };
      } finally {
        beingStored--;
      }
    },

    /** Ends all waits without an answer. Commands reach nobody afterwards. */
    close(): void {
      isClosed = true;
      for (const pending of [...open.values()]) end(pending, { outcome: 'released' });
      for (const connection of connections) connection.close();
    },
  };
}

interface Answer {
  readonly pending: Pending;
  readonly decision: Decision;
  /** Answer for the Event. */
  readonly answer: JsonObject;
}

/** Events of the collector itself. */
const ADAPTER = {
  principal: {
    name: 'adapter',
    scopes: new Set(['emit', 'observe'] as const),
    authenticated: true,
  },
  via: 'adapter',
} as const;

/**
 * The agent asks in its terminal now, so there is a new request. Its `oob` (out of band) says that
 * aepkit cannot answer it.
 */
function askInTerminal(
  adapter: HookAdapter,
  { id, session = '', subject, run, cause, data }: AepEvent,
): readonly WireEvent[] {
  const { expires_at: _, ...question } = data ?? {};
  return [
    adapter.createEvent(session, { type: 'attention.timeout', subject: id, run, cause: id }),
    adapter.createEvent(session, {
      type: 'attention.requested',
      subject,
      run,
      cause,
      ...(data === undefined ? {} : { data: { ...question, respond_via: ['oob'] } }),
    }),
  ];
}

/**
 * Returns the Events that close a request with an answer. By default, the person has answered in
 * the terminal.
 */
function answered(
  adapter: HookAdapter,
  { id, session = '', run }: AepEvent,
  answer?: Partial<EventDraft>,
  resolved?: JsonObject,
): readonly WireEvent[] {
  const first = adapter.createEvent(session, {
    type: 'attention.answered',
    subject: id,
    run,
    cause: id,
    data: { answer: {}, via: 'oob' },
    ...answer,
  });
  const data = { resolution: 'answered', ...resolved };
  return [
    first,
    adapter.createEvent(session, {
      type: 'attention.resolved',
      subject: id,
      run,
      cause: first.event.id,
      data,
    }),
  ];
}

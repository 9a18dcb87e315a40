import { OWNER, type Principal, senderOf } from '@aepkit/access';
import { emitsAs } from '@aepkit/access/internal/principal';
import type { HookAdapter, HookRecord } from '@aepkit/adapters/kit';
import { locateRequest } from '@aepkit/agents/locate';
import { FairBudget } from '@aepkit/binding';
import { acceptsRespond, RESPOND } from '@aepkit/client/internal/control';
import type { AepEvent, WireEvent } from '@aepkit/envelope';
import type { Ingress } from '@aepkit/hub';

import type { HookIngest } from '../ingest/ingest.js';
import type { PartDefinition } from '../session/live-session.js';
import type { Sessions } from '../session/sessions.js';
import {
  digestInput,
  findHoldingSessions,
  findRequestOfCall,
  fitsRequest,
  markAsHeld,
} from './held-requests.js';
import { Holds, type HoldsDeps, type PendingApproval } from './holds.js';
import type { HeldPreview } from './previews.js';

/** Shared fairly among callers. Beyond this, agents ask in their own terminal. */
const MAX_PENDING_APPROVALS = 64;

export interface ApprovalsDeps extends HoldsDeps {
  readonly sessions: Sessions;
  readonly hookIngest: Pick<HookIngest, 'take' | 'add'>;
  /** Each agent's maximum wait in milliseconds. Agents that aren't listed never wait. */
  readonly times: ReadonlyMap<string, number>;
}

export interface StoredCall {
  readonly events: readonly WireEvent[];
  /** Undefined if there is nothing to wait for. */
  readonly pending?: PendingApproval | undefined;
}

/**
 * Admits permission prompts that offer to wait for a remote decision, and passes them to their
 * session's {@link Holds}. The first prompt claims the session for its agent's control target.
 */
export class Approvals {
  readonly #deps: ApprovalsDeps;
  readonly #holds: PartDefinition<Holds>;
  /** A prompt reserves its slot before it's stored. */
  readonly #slots = new FairBudget(MAX_PENDING_APPROVALS);

  constructor(deps: ApprovalsDeps) {
    this.#deps = deps;
    this.#holds = deps.sessions.addPart<Holds>({
      create: (session) => new Holds(session, deps),
      commands: {
        accepts: (agent) => (deps.times.has(agent) ? [RESPOND] : []),
        prepare: (holds, command) => holds.awaitReconnect(command),
        decide: (holds, received) => holds.decide(received),
      },
      findUnfinished: () => findHoldingSessions(deps.history, deps.instance),
    });
  }

  /**
   * Returns the time until which a prompt may wait, in milliseconds since 1970. Returns undefined
   * if it may not wait, or if the caller has no free slot.
   */
  deadline(agent: string, waitMs: number, caller: Principal): number | undefined {
    const { times, sessions } = this.#deps;
    const limit = times.get(agent);
    // `waitMs` is NaN if the hook command did not offer to wait.
    const canWait = waitMs >= 1 && !sessions.isClosed && this.#slots.hasRoom(senderOf(caller));
    return limit !== undefined && canWait ? Date.now() + Math.min(limit, waitMs) : undefined;
  }

  /** Stores a call that may wait until `deadline`. Rejects as {@link HookIngest.take} does. */
  async take(record: HookRecord, deadline: number, principal: Principal): Promise<StoredCall> {
    const hasSlot = this.#slots.take(senderOf(principal));
    const releaseSlot = (): void => {
      if (hasSlot) this.#slots.release(senderOf(principal));
    };
    let stored: StoredCall | undefined;
    try {
      stored = await this.#store(await this.#locate(record, principal), deadline, principal);
      return stored;
    } finally {
      if (stored?.pending === undefined) releaseSlot();
      else void stored.pending.result.then(releaseSlot);
    }
  }

  findPreview(session: string, request: string): HeldPreview | undefined {
    for (const live of this.#deps.sessions.all()) {
      const held = live.name.session === session && live.part(this.#holds).findPreview(request);
      if (held) return { ...held, folder: live.tracker?.saved.startFolder };
    }
    return undefined;
  }

  /** Other senders' paths aren't local, and must not be used to probe this machine's files. */
  async #locate(record: HookRecord, principal: Principal): Promise<HookRecord> {
    if (emitsAs(principal) !== OWNER) return record;
    return await locateRequest(record, this.#deps.sessions.get(record)?.tracker?.saved.startFolder);
  }

  async #store(record: HookRecord, deadline: number, principal: Principal): Promise<StoredCall> {
    const { sessions, hookIngest, instance } = this.#deps;
    const connection = sessions.targets.find(record.agent);
    const from: Ingress =
      connection === undefined
        ? { principal, via: 'adapter' }
        : { principal, via: 'connection', connection };
    const events = await hookIngest.take(markAsHeld(record, instance), from);
    const request =
      events.length === 0
        ? await this.#resume(record, from)
        : events.find((wire) => acceptsRespond(wire))?.event;
    if (request === undefined || connection === undefined) return { events };

    const preview = record.preview && { preview: record.preview, sender: emitsAs(principal) };
    const call = {
      request,
      input: digestInput(record),
      fits: fitsRequest(record, request),
      preview,
    };
    return { events, pending: sessions.open(record).part(this.#holds).wait(call, deadline) };
  }

  /** Finds the request of a retried call, and resends it to claim the session. */
  async #resume(record: HookRecord, from: Ingress): Promise<AepEvent | undefined> {
    const { hookIngest, history } = this.#deps;
    let request: WireEvent | undefined;
    const findRequest = async (adapter: HookAdapter): Promise<readonly WireEvent[]> => {
      request = await findRequestOfCall(history, adapter, record);
      return request === undefined ? [] : [request];
    };
    await hookIngest.add(record, findRequest, from);
    return request?.event;
  }
}

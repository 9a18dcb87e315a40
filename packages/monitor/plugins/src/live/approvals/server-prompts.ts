// An agent's permission hook can fire before the agent has decided whether to ask anyone, and can
// only answer by blocking the terminal. So if the agent's server runs the session, the hook call is
// just a hint, and our connection to the server waits for the decision instead.
//
// A prompt goes through these states:
//
//     hinted → held, once the server lists it, or listed if there's no way to hold it
//     hinted → unlisted, if the server is waiting on it but doesn't list it
//     hinted → gone, if the agent decides without asking
//     held → gone, once the server drops it. `Holds` then closes its request
//     listed → unlisted, once the server drops it
//     unlisted → gone, once the server stops waiting, which means the terminal has answered
import { senderOf } from '@aepkit/access';
import {
  deriveIdempotencyKey,
  type HookAdapter,
  type HookRecord,
  type PromptState,
  type ReadOptions,
  type ServerPrompt,
} from '@aepkit/adapters/kit';
import type { Agent } from '@aepkit/agents';
import type { AepEvent, WireEvent } from '@aepkit/envelope';
import { createIdFactory } from '@aepkit/envelope/internal';
import type { Host } from '@aepkit/plugin';
import { after, backgroundTimers } from '@aepkit/utils';

import { FROM_HOOKS, HOOKS } from '../ingest/hook-principal.js';
import type { HookIngest } from '../ingest/ingest.js';
import { connectToServer, type OpenConnection, serverPath } from '../session/agent-server.js';
import type { LiveSession } from '../session/live-session.js';
import type { SessionPart } from '../session/part.js';
import type { Reconciler } from '../session/reconciler.js';
import { askInTerminal, closeAsAnsweredInTerminal, type CloseRequest } from './approval-events.js';
import type { Approvals } from './approvals.js';
import type { PendingApproval } from './holds.js';

/** The server sends a prompt and the matching status within this time of each other. */
const SETTLE_MS = 1000;
/** A hint that gets this old was decided without asking the user. */
const MAX_HINT_MS = 15_000;
const MAX_HINTS = 20;
const ULID_TIME_DIGITS = 10;

export interface ServerPromptsDeps extends Pick<Host, 'ignored' | 'logger'> {
  readonly agents: readonly Agent[];
  readonly adapters: ReadonlyMap<string, HookAdapter>;
  readonly approvals: Pick<Approvals, 'deadline' | 'take'>;
  readonly hookIngest: Pick<HookIngest, 'take'>;
  readonly reconciler: Pick<Reconciler, 'catchUp'>;
}

/** A hook call that announces a permission prompt. */
export interface Hint {
  readonly hook: string;
  /** Undefined if the call is too large to read here. */
  readonly payload: unknown;
  /** Whether the hook offers to keep the terminal waiting for an answer. */
  readonly isHeld: boolean;
}

/**
 * Strips the request from a hook call that was taken over. The call must still be stored, so that
 * its idempotency key is recognized if the hook command times out and retries.
 */
export function withoutRequest({ preview: _preview, ...record }: HookRecord): HookRecord {
  const type = `x.${record.agent}.session.permission_request`;
  return { ...record, events: [{ type, capture: 'none' }] };
}

/** `id` is the server's id for the prompt. */
type Prompt =
  | { readonly state: 'hinted'; readonly hint: Hint; readonly time: number }
  | { readonly state: 'held'; readonly id: string; readonly pending: PendingApproval }
  | { readonly state: 'listed'; readonly id: string; readonly request: AepEvent | undefined }
  | { readonly state: 'unlisted'; readonly request: AepEvent };

type PromptIn<State> = Extract<Prompt, { state: State }>;

/** A session's permission prompts, as reported by the agent's server. */
export class ServerPrompts implements SessionPart {
  readonly #session: LiveSession;
  readonly #deps: ServerPromptsDeps;
  readonly #agent: Agent | undefined;
  readonly #prompts = new Set<Prompt>();
  /** Whether the server last said that it's waiting for the user. */
  #serverState: 'working' | 'waiting' = 'working';
  /** Set while connecting or connected. Resolves to whether the server runs the session. */
  #watching: Promise<boolean> | undefined;
  #connection: OpenConnection | undefined;
  #cancelTimer: (() => void) | undefined;

  constructor(session: LiveSession, deps: ServerPromptsDeps) {
    this.#session = session;
    this.#deps = deps;
    this.#agent = deps.agents.find(({ adapter }) => adapter.agent === session.name.agent);
  }

  get isBusy(): boolean {
    return this.#inState('held', 'listed').length > 0;
  }

  /**
   * Returns true if a hook call should neither open a request nor wait, either because the server
   * will say whether the user is asked, or because the agent's own reviewer decides. Never rejects.
   */
  async takeOver(hint: Hint): Promise<boolean> {
    const { steering, adapter } = this.#agent ?? {};
    if (steering?.server?.prompts === undefined) return false;
    if (!Object.hasOwn(adapter?.requestHooks ?? {}, hint.hook)) return false;

    // With `--hold`, the hook can still answer the kinds of prompt that the server can't.
    const staysWithHook = hint.payload === undefined || (hint.isHeld && !this.#canAnswer(hint));
    if (!staysWithHook && (await this.#watch())) {
      this.#prompts.add({ state: 'hinted', hint, time: Date.now() });
      this.#remove(this.#inState('hinted').slice(0, -MAX_HINTS));
      this.#settleLater();
      return true;
    }
    await this.#deps.reconciler.catchUp(this.#session);
    return this.#session.observe().isReviewed === true;
  }

  /** Reconnects to the server, which then resends its open prompts. */
  async recover(): Promise<void> {
    if (this.#agent?.steering?.server?.prompts === undefined) return;
    await this.#session.store((adapter) => {
      if (adapter.openRun(this.#session.name.session) !== undefined) void this.#watch();
      return [];
    });
  }

  close(): void {
    this.#cancelTimer?.();
    this.#connection?.close();
  }

  #watch(): Promise<boolean> {
    this.#watching ??= new Promise((resolve) => {
      void this.#follow(() => resolve(true))
        .catch((error: unknown) => this.#fallBackToHooks(error))
        .catch((error: unknown) => this.#logError(error))
        .finally(() => {
          this.#connection?.close();
          this.#watching = undefined;
          resolve(false);
        });
    });
    return this.#watching;
  }

  async #follow(onState: () => void): Promise<void> {
    const { name, tracker } = this.#session;
    const agent = this.#agent;
    const server = agent?.steering?.server;
    if (agent === undefined || server?.prompts === undefined || tracker === undefined) return;
    const socket = serverPath(agent, server.socket, tracker.transcript?.account);
    // Without a server, the agent runs its turns in the terminal.
    const connection = await connectToServer(socket).catch(() => undefined);
    this.#connection = connection;
    if (connection === undefined || this.#session.isClosed) return;
    if (!(await server.runs(connection.call, name.session))) return;
    for await (const state of server.prompts.watch(connection, name.session)) {
      onState();
      await this.#update(state);
    }
    this.#remove(this.#inState('hinted'));
  }

  async #update({ isWaiting, prompts }: PromptState): Promise<void> {
    const serverState = isWaiting ? 'waiting' : 'working';
    if (serverState !== this.#serverState) this.#settleLater();
    this.#serverState = serverState;

    for (const prompt of this.#inState('held', 'listed')) {
      if (!prompts.some(({ id }) => id === prompt.id)) this.#unlist(prompt);
    }
    if (prompts.length > 0) {
      // These hints either announced the listed prompts, or were decided without the user.
      this.#remove(this.#inState('hinted').filter(({ hint }) => this.#canAnswer(hint)));
    }
    for (const prompt of prompts) {
      const isKnown = this.#inState('held', 'listed').some(({ id }) => id === prompt.id);
      if (!isKnown) this.#prompts.add(await this.#open(prompt));
    }
  }

  #unlist(prompt: PromptIn<'held' | 'listed'>): void {
    this.#prompts.delete(prompt);
    if (prompt.state === 'held') prompt.pending.abandon();
    else if (prompt.request) this.#prompts.add({ state: 'unlisted', request: prompt.request });
    this.#settleLater();
  }

  async #open({ id, time, payload, answer }: ServerPrompt): Promise<Prompt> {
    const { approvals } = this.#deps;
    // The key is deterministic, so that a restarted monitor finds the same request.
    const idempotencyKey =
      createIdFactory()(time).slice(0, ULID_TIME_DIGITS) +
      deriveIdempotencyKey(id).slice(ULID_TIME_DIGITS);
    const deadline = approvals.deadline(this.#session.name.agent, Infinity, HOOKS);
    if (deadline === undefined) {
      return { state: 'listed', id, request: await this.#store(payload, { idempotencyKey }) };
    }

    const record = this.#toRecord(payload, { idempotencyKey, isWaiting: true });
    const { pending } = await approvals.take(record, deadline, HOOKS);
    if (pending === undefined) return { state: 'listed', id, request: undefined };
    void pending.result
      .then(async ({ decision }) => decision && (await answer(decision)))
      .catch((error: unknown) => this.#logError(error));
    return { state: 'held', id, pending };
  }

  #settleLater(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = after(backgroundTimers, SETTLE_MS, () => {
      this.#settle().catch((error: unknown) => this.#logError(error));
    });
  }

  /** Handles the prompts that the server waits on but doesn't list. */
  async #settle(): Promise<void> {
    if (this.#serverState === 'waiting') {
      await this.#promoteHints((hint) => !this.isBusy || !this.#canAnswer(hint));
    } else {
      const requests = this.#remove(this.#inState('unlisted')).map(({ request }) => request);
      await this.#closeAll(requests, closeAsAnsweredInTerminal);
    }
  }

  /** Turns hints into requests that only the terminal can answer. */
  async #promoteHints(isAsked: (hint: Hint) => boolean): Promise<void> {
    this.#remove(this.#inState('hinted').filter(({ time }) => Date.now() - time >= MAX_HINT_MS));
    const hints = this.#remove(this.#inState('hinted').filter(({ hint }) => isAsked(hint)));
    for (const { hint } of hints) {
      const request = await this.#store(hint.payload);
      if (request !== undefined) this.#prompts.add({ state: 'unlisted', request });
    }
  }

  /** Without the server, hints become requests, and only the terminal can answer. */
  async #fallBackToHooks(error: unknown): Promise<void> {
    if (this.#session.isClosed) return;
    this.#deps.ignored.add({
      sender: senderOf(HOOKS),
      origin: this.#session.name.agent,
      unit: 'connection',
      reason: "lost: the agent's server has failed, or has a format that aepkit doesn't know",
      example: error instanceof Error ? error.message : undefined,
      remedy: 'Answer permission prompts in the terminal. If this keeps happening, update aepkit.',
    });
    const heldRequests = this.#inState('held').map(({ pending }) => pending.request);
    this.#remove(this.#inState('held', 'listed'));
    this.#cancelTimer?.();
    await this.#closeAll(heldRequests, askInTerminal);
    if (this.#session.observe().isReviewed !== true) await this.#promoteHints(() => true);
    this.#remove(this.#inState('unlisted'));
    this.#serverState = 'working';
  }

  #inState<State extends Prompt['state']>(...states: State[]): PromptIn<State>[] {
    return [...this.#prompts].filter((prompt): prompt is PromptIn<State> =>
      states.some((state) => state === prompt.state),
    );
  }

  #remove<T extends Prompt>(prompts: readonly T[]): readonly T[] {
    for (const prompt of prompts) this.#prompts.delete(prompt);
    return prompts;
  }

  async #closeAll(requests: readonly AepEvent[], close: CloseRequest): Promise<void> {
    if (requests.length === 0) return;
    await this.#session.store((adapter): readonly WireEvent[] => {
      const openRequests = adapter.requests(this.#session.name.session);
      return requests
        .filter((request) =>
          openRequests.some(({ id, sent }) => id === request.id && sent === undefined),
        )
        .flatMap((request) => close(adapter, request));
    });
  }

  /** Stores a prompt that only the terminal can answer. */
  async #store(payload: unknown, options: ReadOptions = {}): Promise<AepEvent | undefined> {
    const events = await this.#deps.hookIngest.take(this.#toRecord(payload, options), FROM_HOOKS);
    return events.find(({ event }) => event.type === 'attention.requested')?.event;
  }

  #toRecord(payload: unknown, options: ReadOptions): HookRecord {
    const { name, tracker } = this.#session;
    const adapter = this.#deps.adapters.get(name.agent);
    if (adapter === undefined || tracker === undefined) throw new Error('the session is gone');
    return adapter.read(payload, { ...options, ...tracker.saved.levels });
  }

  #canAnswer({ payload }: Hint): boolean {
    return this.#agent?.steering?.server?.prompts?.canAnswer(payload) === true;
  }

  #logError(err: unknown): void {
    const { agent } = this.#session.name;
    this.#deps.logger.warn({ agent, err }, "cannot follow a prompt on the agent's server");
  }
}

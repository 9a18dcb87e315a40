// An agent's hook for a permission prompt can come before the agent has decided whether to ask
// anybody, and can only answer by keeping the terminal waiting. If the agent's server runs the
// session, that hook call is just a hint. The request is stored when the server shows the prompt,
// and our connection to the server waits for the decision in place of the hook.
import { join } from 'node:path';

import { senderOf } from '@aepkit/access';
import {
  deriveIdempotencyKey,
  type HookAdapter,
  type HookRecord,
  type PromptState,
  type ReadOptions,
  type ServerPrompt,
} from '@aepkit/adapter-kit';
import { type Agent, agentFolder } from '@aepkit/agents';
import type { AepEvent, WireEvent } from '@aepkit/envelope';
import { createIdFactory } from '@aepkit/envelope/internal';
import type { Host } from '@aepkit/plugin';
import { after, backgroundTimers } from '@aepkit/utils';

import { HOOKS } from '../ingest/hook-principal.js';
import type { HookIngest } from '../ingest/ingest.js';
import { connectToServer, type OpenConnection } from '../session/agent-server.js';
import type { LiveSession } from '../session/live-session.js';
import type { SessionPart } from '../session/part.js';
import type { Reconciler } from '../session/reconciler.js';
import { askInTerminal, closeAsAnsweredInTerminal, type CloseRequest } from './approval-events.js';
import type { Approvals } from './approvals.js';

/** The server sends a prompt and the matching status within this time of each other. */
const SETTLE_MS = 1000;
/** A hint that gets this old was decided without asking the user. */
const MAX_HINT_MS = 15_000;
const MAX_HINTS = 20;
const ULID_TIME_DIGITS = 10;

export interface ServerPromptsDeps extends Pick<Host, 'ignored' | 'log'> {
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

/** A stored request. */
interface Shown {
  readonly request: AepEvent | undefined;
  /** Set if it waits for a decision. */
  readonly abandon?: (() => void) | undefined;
}

/** A session's permission prompts, as reported by the agent's server. */
export class ServerPrompts implements SessionPart {
  readonly #session: LiveSession;
  readonly #deps: ServerPromptsDeps;
  readonly #agent: Agent | undefined;
  /** By the server's id of the prompt. */
  readonly #shown = new Map<string, Shown>();
  /** Requests that only the terminal can answer. Each closes when the server stops waiting. */
  #inTerminal: AepEvent[] = [];
  /** Hook calls whose prompt the server hasn't shown. */
  #hints: (Hint & { readonly time: number })[] = [];
  #isWaiting = false;
  /** Whether the server runs the session, while it's being watched. */
  #watching: Promise<boolean> | undefined;
  #connection: OpenConnection | undefined;
  #cancelTimer: (() => void) | undefined;

  constructor(session: LiveSession, deps: ServerPromptsDeps) {
    this.#session = session;
    this.#deps = deps;
    this.#agent = deps.agents.find(({ adapter }) => adapter.agent === session.name.agent);
  }

  get isBusy(): boolean {
    return this.#shown.size > 0;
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
      this.#hints = [...this.#hints, { ...hint, time: Date.now() }].slice(-MAX_HINTS);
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
        .catch((error: unknown) => this.#giveUp(error))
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
    const socket = join(
      tracker.transcript?.account ?? agentFolder(agent.hookSettings),
      server.socket,
    );
    // Without a server, the agent runs its turns in the terminal.
    const connection = await connectToServer(socket).catch(() => undefined);
    this.#connection = connection;
    if (connection === undefined || this.#session.isClosed) return;
    if (!(await server.runs(connection.call, name.session))) return;
    for await (const state of server.prompts.watch(connection, name.session)) {
      onState();
      await this.#update(state);
    }
    this.#hints = [];
  }

  async #update({ isWaiting, prompts }: PromptState): Promise<void> {
    if (isWaiting !== this.#isWaiting) this.#settleLater();
    this.#isWaiting = isWaiting;
    for (const [id, { request, abandon }] of this.#shown) {
      if (prompts.some((prompt) => prompt.id === id)) continue;
      this.#shown.delete(id);
      if (abandon !== undefined) abandon();
      else if (request !== undefined) this.#inTerminal.push(request);
      this.#settleLater();
    }
    // These hints either announced the listed prompts, or were decided without the user.
    if (prompts.length > 0) this.#hints = this.#hints.filter((hint) => !this.#canAnswer(hint));
    for (const prompt of prompts) {
      if (!this.#shown.has(prompt.id)) this.#shown.set(prompt.id, await this.#show(prompt));
    }
  }

  async #show({ id, time, payload, answer }: ServerPrompt): Promise<Shown> {
    const { approvals } = this.#deps;
    // The key is deterministic, so that a restarted collector finds the same request.
    const idempotencyKey =
      createIdFactory()(time).slice(0, ULID_TIME_DIGITS) +
      deriveIdempotencyKey(id).slice(ULID_TIME_DIGITS);
    const deadline = approvals.deadline(this.#session.name.agent, Infinity, HOOKS);
    if (deadline === undefined) return { request: await this.#store(payload, { idempotencyKey }) };

    const record = this.#read(payload, { idempotencyKey, isWaiting: true });
    const { pending } = await approvals.take(record, deadline, HOOKS);
    void pending?.result
      .then(async ({ decision }) => decision && (await answer(decision)))
      .catch((error: unknown) => this.#logError(error));
    return { request: pending?.request, abandon: pending?.abandon };
  }

  #settleLater(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = after(backgroundTimers, SETTLE_MS, () => {
      this.#settle().catch((error: unknown) => this.#logError(error));
    });
  }

  /** Handles the prompts that the server waits on but doesn't list. */
  async #settle(): Promise<void> {
    if (!this.#isWaiting) {
      await this.#closeAll(this.#inTerminal.splice(0), closeAsAnsweredInTerminal);
      return;
    }
    await this.#showHints((hint) => this.#shown.size === 0 || !this.#canAnswer(hint));
  }

  async #showHints(isAsked: (hint: Hint) => boolean): Promise<void> {
    const fresh = this.#hints.filter(({ time }) => Date.now() - time < MAX_HINT_MS);
    this.#hints = fresh.filter((hint) => !isAsked(hint));
    for (const { payload } of fresh.filter(isAsked)) {
      const request = await this.#store(payload);
      if (request !== undefined) this.#inTerminal.push(request);
    }
  }

  /** Without the server, hints become requests, and only the terminal can answer. */
  async #giveUp(error: unknown): Promise<void> {
    if (this.#session.isClosed) return;
    this.#deps.ignored.add({
      sender: senderOf(HOOKS),
      origin: this.#session.name.agent,
      unit: 'connection',
      reason: "lost: the agent's server has failed, or has a format that aepkit doesn't know",
      example: error instanceof Error ? error.message : undefined,
      remedy: 'Answer permission prompts in the terminal. If this keeps happening, update aepkit.',
    });
    const waiting = [...this.#shown.values()].filter(({ abandon }) => abandon !== undefined);
    this.#shown.clear();
    this.#cancelTimer?.();
    await this.#closeAll(
      waiting.flatMap(({ request }) => request ?? []),
      askInTerminal,
    );
    if (this.#session.observe().isReviewed !== true) await this.#showHints(() => true);
    this.#inTerminal = [];
    this.#isWaiting = false;
  }

  async #closeAll(requests: readonly AepEvent[], close: CloseRequest): Promise<void> {
    if (requests.length === 0) return;
    await this.#session.store((adapter): readonly WireEvent[] => {
      const open = adapter.requests(this.#session.name.session);
      return requests
        .filter((request) => open.some(({ id, sent }) => id === request.id && sent === undefined))
        .flatMap((request) => close(adapter, request));
    });
  }

  /** Stores a prompt that only the terminal can answer. */
  async #store(payload: unknown, options: ReadOptions = {}): Promise<AepEvent | undefined> {
    const from = { principal: HOOKS, via: 'adapter' } as const;
    const events = await this.#deps.hookIngest.take(this.#read(payload, options), from);
    return events.find(({ event }) => event.type === 'attention.requested')?.event;
  }

  #read(payload: unknown, options: ReadOptions): HookRecord {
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
    this.#deps.log.warn({ agent, err }, "cannot follow a prompt of the agent's server");
  }
}

// By default, Codex runs its turns in a shared server, and the terminal is just one client. Every
// client that joins a thread receives its permission prompts, and the first answer wins.
//
// If the server fails or has an unknown format, the `PermissionRequest` hook counts again. That
// hook alone doesn't mean that a person is asked, since it also precedes the automatic review.
// Spooled and remote hook calls always open a request.
import { elementsOf } from '@aepkit/utils';

import {
  type AgentServer,
  type CallServer,
  type Decision,
  own,
  ownString,
  type PromptState,
  type ServerConnection,
  type ServerPrompt,
} from '../kit/index.js';
import { DENIAL_PREFIX, readPrompt } from './server-prompts.js';

/** How many threads, and how many prompts, to track per session. */
const MAX_TRACKED = 256;
const STATUSES: readonly unknown[] = ['notLoaded', 'idle', 'systemError', 'active'];

export const server: AgentServer = {
  socket: 'app-server-control/app-server-control.sock',
  async runs(call, session) {
    // Without the experimental API, joining a thread returns either no turn or all of them.
    const capabilities = { experimentalApi: true };
    await call('initialize', { clientInfo: { name: 'aepkit', version: '1' }, capabilities });
    return (await listThreads(call)).includes(session);
  },
  async stop(call, session, run) {
    // Subagents can still be working after the turn is over.
    await Promise.allSettled([
      call('turn/interrupt', { threadId: session, turnId: run }),
      stopSubagents(call, session),
    ]);
  },
  startTurn: (call, threadId, text) =>
    call('turn/start', { threadId, input: [{ type: 'text', text }] }),
  prompts: {
    canAnswer: (payload) => ['Bash', 'apply_patch'].includes(ownString(payload, 'tool_name') ?? ''),
    watch: (connection, session) => new PromptWatcher(connection, session).run(),
  },
};

async function listThreads(call: CallServer): Promise<readonly string[]> {
  const ids = elementsOf(own(await call('thread/loaded/list', {}), 'data'));
  return ids.filter((id) => typeof id === 'string');
}

/** Returns a thread's status, if it's this session or one of its subagents. */
async function readStatus(call: CallServer, threadId: string, session: string): Promise<unknown> {
  // Another session's thread may be gone by now.
  const result = await call('thread/read', { threadId }).catch((error: unknown) => {
    if (threadId === session) throw error;
  });
  const thread = own(result, 'thread');
  if (own(thread, 'sessionId') === session) return own(thread, 'status') ?? null;
  // Without `sessionId`, we'd miss the prompts of subagents.
  if (threadId === session) throw new TypeError('Codex returned a thread in an unknown format');
  return undefined;
}

async function stopSubagents(call: CallServer, session: string): Promise<void> {
  const otherThreads = (await listThreads(call))
    .filter((id) => id !== session)
    .slice(0, MAX_TRACKED);
  const stop = async (threadId: string): Promise<void> => {
    if (own(await readStatus(call, threadId, session), 'type') !== 'active') return;
    const page = await call('thread/turns/list', { threadId, limit: 1, itemsView: 'notLoaded' });
    const turnId = ownString(elementsOf(own(page, 'data'))[0], 'id');
    if (turnId !== undefined) await call('turn/interrupt', { threadId, turnId });
  };
  await Promise.allSettled(otherThreads.map(stop));
}

/** Follows the permission prompts of a session and its subagents. */
class PromptWatcher {
  readonly #connection: ServerConnection;
  readonly #session: string;
  /** Whether each active thread is waiting for permission. */
  readonly #activeThreads = new Map<string, boolean>();
  /** Keyed by JSON-RPC request id. */
  readonly #prompts = new Map<unknown, ServerPrompt & { readonly thread: string }>();
  /** The ids of open requests, which the server resends whenever we join their thread. */
  readonly #openRequestIds = new Set<unknown>();

  constructor(connection: ServerConnection, session: string) {
    this.#connection = connection;
    this.#session = session;
  }

  async *run(): AsyncGenerator<PromptState> {
    const { call, messages } = this.#connection;
    const threads = (await listThreads(call)).slice(0, MAX_TRACKED);
    await Promise.all([...new Set([this.#session, ...threads])].map((id) => this.#addThread(id)));
    if (this.#activeThreads.size === 0) return;
    yield this.#state();
    for await (const message of messages) {
      if (await this.#handleMessage(message)) yield this.#state();
      if (this.#activeThreads.size === 0) return;
    }
  }

  #state(): PromptState {
    const isWaiting = [...this.#activeThreads.values()].includes(true);
    return { isWaiting, prompts: [...this.#prompts.values()] };
  }

  /** Returns whether a message may have changed the state. */
  async #handleMessage(message: unknown): Promise<boolean> {
    const params = own(message, 'params');
    const thread = ownString(params, 'threadId') ?? '';
    switch (own(message, 'method')) {
      case 'thread/status/changed':
        // Status changes are broadcast to every client.
        if (this.#activeThreads.has(thread)) await this.#setStatus(thread, own(params, 'status'));
        else await this.#addThread(thread);
        return true;
      case 'item/commandExecution/requestApproval':
      case 'item/fileChange/requestApproval':
        await this.#addPrompt(thread, message);
        return true;
      case 'serverRequest/resolved':
        this.#openRequestIds.delete(own(params, 'requestId'));
        return this.#prompts.delete(own(params, 'requestId'));
      default:
        return false;
    }
  }

  async #addThread(thread: string): Promise<void> {
    const status = await readStatus(this.#connection.call, thread, this.#session);
    if (status !== undefined) await this.#setStatus(thread, status);
  }

  async #setStatus(thread: string, status: unknown): Promise<void> {
    const type = own(status, 'type');
    const flags = own(status, 'activeFlags');
    if (!STATUSES.includes(type) || (type === 'active' && !Array.isArray(flags))) {
      throw new TypeError('Codex returned a thread status in an unknown format');
    }
    const isWaiting = elementsOf(flags).includes('waitingOnApproval');
    if (type === 'active') this.#activeThreads.set(thread, isWaiting);
    else this.#activeThreads.delete(thread);

    // Joining a thread makes the server send its open prompts.
    if (isWaiting) {
      await this.#connection.call('thread/resume', { threadId: thread, excludeTurns: true });
    }
    if (type === 'active') return;
    for (const [id, prompt] of this.#prompts) {
      if (prompt.thread === thread) this.#prompts.delete(id);
    }
  }

  async #addPrompt(thread: string, request: unknown): Promise<void> {
    const id = own(request, 'id');
    if (typeof id !== 'number' && typeof id !== 'string') return;
    if (this.#openRequestIds.has(id) || this.#openRequestIds.size >= MAX_TRACKED) return;
    this.#openRequestIds.add(id);
    const { call, respond } = this.#connection;
    const prompt = await readPrompt(request, this.#session, call);
    if (prompt === undefined) return;

    const answer = async ({ behavior, message = '' }: Decision): Promise<void> => {
      if (behavior === 'deny' && message !== '') await explainDenial(call, request, message);
      respond(id, { decision: behavior === 'allow' ? 'accept' : 'decline' });
    };
    this.#prompts.set(id, { ...prompt, thread, answer });
  }
}

/** A decision can't carry a reason, so send it first as input for the model. */
async function explainDenial(call: CallServer, request: unknown, reason: string): Promise<void> {
  const params = own(request, 'params');
  const steer = {
    threadId: ownString(params, 'threadId') ?? '',
    expectedTurnId: ownString(params, 'turnId') ?? '',
    input: [{ type: 'text', text: DENIAL_PREFIX + reason }],
  };
  // Subagents may not accept input, but the denial still applies.
  await call('turn/steer', steer).catch(() => undefined);
}

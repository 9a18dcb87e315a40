// Plugin state shared by both versions of OpenCode: sessions, subagents and open requests.
import type { JsonValue } from '@aepkit/envelope';
import { BoundedMap } from '@aepkit/utils';

import type { PluginHost, SessionCalls } from '../kit/index.js';

export const MAX_ITEMS = 1000;

/** An OpenCode session. Subagents have their own sessions, but report to the root session. */
export interface Session<State> {
  readonly id: string;
  readonly calls: SessionCalls;
  /** The id of the session that it reports to. */
  readonly root: string;
  /** Equal to `id` if this is a subagent's session. */
  readonly subagent: string | undefined;
  /** Version-specific state. */
  readonly state: State;
}

/** An unanswered permission prompt or question. */
export interface Request {
  readonly id: string;
  readonly kind: 'permission' | 'question';
  /** The tool call's id. Some requests have none, such as the warning that the agent is looping. */
  readonly call: string | undefined;
  /** Used as the tool name if there's no call. */
  readonly name: string;
}

type Members = Readonly<Record<string, JsonValue | undefined>>;

export class Sessions<State> {
  readonly #host: PluginHost;
  readonly #folder: string;
  readonly #createState: (calls: SessionCalls) => State;
  readonly #sessions = new BoundedMap<Session<State>>(MAX_ITEMS);
  readonly #requests = new BoundedMap<Request & { readonly session: string }>(MAX_ITEMS);
  /** The last reported model, by session id. */
  readonly #models = new BoundedMap<string>(MAX_ITEMS);
  readonly #unknownTypes = new BoundedMap<true>(MAX_ITEMS);

  constructor(host: PluginHost, folder: string, createState: (calls: SessionCalls) => State) {
    this.#host = host;
    this.#folder = folder;
    this.#createState = createState;
  }

  /**
   * Looks up a started session. Subagents share `calls` with their parent, so this also sets the
   * time and subagent for the next report.
   */
  find(id: string | undefined): Session<State> | undefined {
    const session = this.#sessions.get(id ?? '');
    session?.calls.at(this.#host.now(), session.subagent);
    return session;
  }

  /** There's no event for resuming, so a session starts with its first work in this process. */
  findOrStart(id: string, model?: string): Session<State> {
    const existingSession = this.find(id);
    if (existingSession !== undefined) return existingSession;
    const calls = this.#host.session(id).at(this.#host.now());
    calls.report('SessionStart', { cwd: this.#folder, model });
    if (model !== undefined) this.#models.set(id, model);
    return this.#add(id, { calls, root: id });
  }

  /** Reports a session's model if it changed. Ignored for subagents. */
  reportModel({ id, calls, subagent }: Session<State>, model: string | undefined): void {
    if (subagent !== undefined || model === undefined || model === this.#models.get(id)) return;
    this.#models.set(id, model);
    calls.report('Model', { model }, model);
  }

  /** Registers a new session as a subagent, provided that its parent is known. */
  addSubagent(id: string | undefined, parent: string | undefined): void {
    const parentSession = this.find(parent);
    if (id !== undefined && parentSession !== undefined && !this.#sessions.has(id)) {
      this.#add(id, parentSession);
    }
  }

  /** Reports a new request, with `members` as its payload. */
  ask({ id: session, calls }: Session<State>, request: Request, members: Members): void {
    this.#requests.set(request.id, { ...request, session });
    const hook = request.kind === 'permission' ? 'PermissionRequest' : 'Question';
    reportRequest(calls, request, hook, { cwd: this.#folder, ...members });
  }

  findRequest(id: string | undefined): (Request & { readonly session: string }) | undefined {
    return this.#requests.get(id ?? '');
  }

  /** Returns the open permission prompts of a session and its subagents. */
  listPermissions(root: string): (Request & { readonly session: string })[] {
    return [...this.#requests.values()].filter(
      ({ kind, session }) => kind === 'permission' && this.find(session)?.root === root,
    );
  }

  /** Reports the answer that OpenCode applied, whether from its terminal or from aepkit. */
  settle(id: string | undefined, answer: { readonly allowed: boolean }): void {
    const request = this.findRequest(id);
    const calls = this.find(request?.session)?.calls;
    if (request === undefined || calls === undefined) return;
    this.#requests.delete(request.id);
    reportRequest(calls, request, 'PermissionReply', answer);
  }

  /** Reports an unknown event type once and without data, since it may be noisy or hold secrets. */
  reportUnknown({ id, calls }: Session<State>, type: string): void {
    const key = `${id} ${type}`;
    if (!this.#unknownTypes.has(key)) calls.report(type);
    this.#unknownTypes.set(key, true);
  }

  /** Ends a session and its open turn. */
  end({ id, calls, subagent }: Session<State>): void {
    this.#sessions.delete(id);
    if (subagent !== undefined) return;
    calls.at(this.#host.now()).endTurn();
    calls.report('SessionEnd');
  }

  endAll(): void {
    for (const session of [...this.#sessions.values()]) this.end(session);
  }

  #add(id: string, { calls, root }: Pick<Session<State>, 'calls' | 'root'>): Session<State> {
    const subagent = id === root ? undefined : id;
    const session = { id, root, calls, subagent, state: this.#createState(calls) };
    this.#sessions.set(id, session);
    return session;
  }
}

/** Builds a permission prompt's `rule`, which says what `always` would allow. */
export function toRule(
  permission: string | undefined,
  patterns: JsonValue | undefined,
  scope: string,
): JsonValue | undefined {
  const hasPatterns = Array.isArray(patterns) && patterns.length > 0;
  return permission !== undefined && hasPatterns ? { permission, patterns, scope } : undefined;
}

function reportRequest(
  calls: SessionCalls,
  request: Request,
  hook: string,
  members: Members,
): void {
  if (calls.reportCall(request.call, hook, members)) return;
  calls.report(hook, { tool_name: request.name, ...members });
}

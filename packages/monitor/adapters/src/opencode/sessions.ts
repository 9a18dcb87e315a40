// State of the plugin in both versions of OpenCode: sessions, subagents and open requests.
import type { PluginHost, SessionCalls } from '@aepkit/adapter-kit';
import type { JsonValue } from '@aepkit/envelope';
import { BoundedMap } from '@aepkit/utils';

/** Maximum number of sessions, prompts, calls and requests that the plugin remembers, each. */
export const MAX_ITEMS = 1000;

/**
 * A session of OpenCode. A subagent has its own session, but reports to the session that started
 * the subagent.
 */
export interface Session<State> {
  readonly id: string;
  readonly calls: SessionCalls;
  /** Id of the session that it reports to. */
  readonly root: string;
  /** The same as `id`, if this is the session of a subagent. */
  readonly subagent: string | undefined;
  /** Data that the plugin of one version needs. */
  readonly state: State;
}

/** A permission prompt or a question without an answer. */
export interface Request {
  readonly id: string;
  readonly kind: 'permission' | 'question';
  /** Id of its tool call. Some have none, such as the warning that the agent repeats itself. */
  readonly call: string | undefined;
  /** Stands in for the name of the tool if there is no call. */
  readonly name: string;
}

/** Members of a hook call. */
type Members = Readonly<Record<string, JsonValue | undefined>>;

/** The sessions of one folder. */
export class Sessions<State> {
  readonly #host: PluginHost;
  readonly #folder: string;
  readonly #createState: (calls: SessionCalls) => State;
  readonly #sessions = new BoundedMap<Session<State>>(MAX_ITEMS);
  readonly #requests = new BoundedMap<Request & { readonly session: string }>(MAX_ITEMS);
  /** The latest model that was reported, by id of the session. */
  readonly #models = new BoundedMap<string>(MAX_ITEMS);
  readonly #unknownTypes = new BoundedMap<true>(MAX_ITEMS);

  constructor(host: PluginHost, folder: string, createState: (calls: SessionCalls) => State) {
    this.#host = host;
    this.#folder = folder;
    this.#createState = createState;
  }

  /**
   * Returns a session that has started. Subagents share `calls` with their parent, so this also
   * sets the time and the subagent for the next report.
   */
  find(id: string | undefined): Session<State> | undefined {
    const session = this.#sessions.get(id ?? '');
    session?.calls.at(this.#host.now(), session.subagent);
    return session;
  }

  /**
   * Returns a session, and starts it if it is unknown. No event says that a session is resumed, so
   * it starts with its first work in this process.
   */
  findOrStart(id: string, model?: string): Session<State> {
    const known = this.find(id);
    if (known !== undefined) return known;
    const calls = this.#host.session(id).at(this.#host.now());
    calls.report('SessionStart', { cwd: this.#folder, model });
    if (model !== undefined) this.#models.set(id, model);
    return this.#add(id, { calls, root: id });
  }

  /** Reports the model of a session if it has changed. That of a subagent does not count. */
  reportModel({ id, calls, subagent }: Session<State>, model: string | undefined): void {
    if (subagent !== undefined || model === undefined || model === this.#models.get(id)) return;
    this.#models.set(id, model);
    calls.report('Model', { model }, model);
  }

  /** Notes that a session is a subagent of another one, unless it is known or the parent is not. */
  addSubagent(id: string | undefined, parent: string | undefined): void {
    const owner = this.find(parent);
    if (id !== undefined && owner !== undefined && !this.#sessions.has(id)) this.#add(id, owner);
  }

  /** Reports a new request. `members` describe it. */
  ask({ id: session, calls }: Session<State>, request: Request, members: Members): void {
    this.#requests.set(request.id, { ...request, session });
    const hook = request.kind === 'permission' ? 'PermissionRequest' : 'Question';
    reportRequest(calls, request, hook, { cwd: this.#folder, ...members });
  }

  /** Returns an open request, with the id of the session that asks. */
  findRequest(id: string | undefined): (Request & { readonly session: string }) | undefined {
    return this.#requests.get(id ?? '');
  }

  /** Reports the answer that OpenCode has taken, from its terminal or from aepkit. */
  settle(id: string | undefined, answer: { readonly allowed: boolean }): void {
    const request = this.findRequest(id);
    const calls = this.find(request?.session)?.calls;
    if (request === undefined || calls === undefined) return;
    this.#requests.delete(request.id);
    reportRequest(calls, request, 'PermissionReply', answer);
  }

  /**
   * Reports an unknown type of event once, and without its data. It may come for each word, or
   * contain a secret.
   */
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

  /** Ends all sessions. */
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

/** Returns the member `rule` of a permission prompt: what the answer `always` would allow. */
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

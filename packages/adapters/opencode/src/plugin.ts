import { own, ownCount, ownString, type PluginHost, type SessionCalls } from '@aepkit/adapter-kit';
import type { JsonValue } from '@aepkit/envelope';
import { BoundedMap } from '@aepkit/utils';

import { endResponse, endTool, noteError, textIn } from './messages.js';

/** Maximum number of sessions, prompts, requests and answers that the plugin remembers, each. */
const MAX_ITEMS = 1000;
/**
 * Types of events that are not reported as unknown, because they repeat what other events say. If
 * such a type has a handler, the handler still runs.
 */
const IGNORED = /^(?:message\.|todo\.|session\.(?:created|updated|status|diff)$)/;

/** Object that OpenCode passes to a plugin. */
export interface PluginInput {
  readonly directory: string;
  /**
   * We use the private `_client`, because the public methods cannot answer questions, or say why a
   * call is denied.
   */
  readonly client: {
    readonly _client: { post(request: { readonly url: string; readonly body: unknown }): unknown };
  };
}

/** Handlers of a plugin, by the name of the hook. */
export type PluginHooks = Readonly<
  Record<string, (input?: unknown, output?: unknown) => Promise<void>>
>;

/**
 * Creates the plugin that OpenCode loads. It does not use `chat.params` and `chat.headers`, which
 * contain the API key of the provider.
 */
export function createPlugin(host: PluginHost): (input: PluginInput) => Promise<PluginHooks> {
  return (input) => {
    const project = new Project(host, input);
    const stopReplies = host.onReply((reply) => project.reply(reply));
    return Promise.resolve({
      'chat.message': host.guard((_, output) =>
        project.prompt(own(output, 'message'), own(output, 'parts')),
      ),
      'tool.execute.before': host.guard((call, output) =>
        project.startTool(call, own(output, 'args')),
      ),
      event: host.guard((given) => project.event(own(given, 'event'))),
      dispose: host.guard(() => {
        stopReplies();
        project.end();
        return host.flush();
      }),
    });
  };
}

/**
 * A session of OpenCode. A subagent has its own session, but reports to the session that started
 * the subagent.
 */
interface Session {
  readonly calls: SessionCalls;
  readonly subagent?: string;
  /** Latest text of the model. */
  text?: string | undefined;
}

/** A permission prompt or a question without an answer. */
interface Request {
  /** Path at which OpenCode takes the answer. */
  readonly url: string;
  readonly call: string | undefined;
  readonly name: string;
}

/** Members of a hook call. */
type Members = Readonly<Record<string, JsonValue | undefined>>;

/** The kind of a new request, and the members that describe it. */
interface Asking {
  readonly kind: 'permission' | 'question';
  readonly members: Members;
}

/** The sessions of one folder. */
class Project {
  readonly #host: PluginHost;
  readonly #input: PluginInput;
  readonly #sessions = new BoundedMap<Session>(MAX_ITEMS);
  readonly #requests = new BoundedMap<Request>(MAX_ITEMS);
  /** Prompts that were typed while the agent worked, by id of their message. */
  readonly #queued = new BoundedMap<string>(MAX_ITEMS);
  /** Answers of the model and unknown types of events, once they have been reported. */
  readonly #reported = new BoundedMap<true>(MAX_ITEMS);
  /** Handlers of events, by type. */
  readonly #handlers: Readonly<Record<string, (session: Session, data: unknown) => void>> = {
    'message.part.updated': (session, data) => this.#readPart(session, own(data, 'part')),
    'message.updated': (session, data) => this.#readMessage(session, own(data, 'info')),
    'permission.asked': ({ calls }, data) => this.#askPermission(calls, data),
    'permission.replied': ({ calls }, data) =>
      this.#answered(calls, data, { allowed: ownString(data, 'reply') !== 'reject' }),
    'question.asked': ({ calls }, data) =>
      this.#ask(calls, data, { kind: 'question', members: { questions: own(data, 'questions') } }),
    'question.replied': ({ calls }, data) => this.#answered(calls, data, { allowed: true }),
    'question.rejected': ({ calls }, data) => this.#answered(calls, data, { allowed: false }),
    'session.error': ({ calls }, data) => noteError(calls, own(data, 'error')),
    'session.compacted': ({ calls }) => calls.report('PostCompact'),
    'session.idle': ({ calls, subagent }) => {
      if (subagent === undefined) calls.endTurn();
      else calls.report('SubagentStop');
    },
  };

  constructor(host: PluginHost, input: PluginInput) {
    this.#host = host;
    this.#input = input;
  }

  prompt(message: unknown, parts: unknown): void {
    const id = ownString(message, 'id');
    const name = ownString(message, 'sessionID');
    if (id === undefined || name === undefined) return;
    // A session starts with its first prompt in this process, because no event says that a session
    // is resumed.
    const { calls, subagent } =
      this.#session(name) ?? this.#start(name, ownString(own(message, 'model'), 'modelID'));
    if (subagent !== undefined) {
      calls.report('SubagentStart', { agent_type: ownString(message, 'agent') });
    } else if (calls.isWorking) {
      this.#queued.set(id, textIn(parts) ?? '');
    } else {
      calls.startTurn(id, textIn(parts));
    }
  }

  startTool(call: unknown, input: JsonValue | undefined): void {
    const session = ownString(call, 'sessionID');
    const tool = ownString(call, 'tool');
    this.#session(session)?.calls.startCall(ownString(call, 'callID'), tool, input);
    // With `task_id`, the agent continues a subagent. Another process may have started that
    // subagent, so it can be unknown here.
    if (tool === 'task') this.#addSubagent(ownString(input, 'task_id'), session);
  }

  event(event: unknown): void {
    const type = ownString(event, 'type') ?? '';
    const data = own(event, 'properties');
    const item = own(data, 'part') ?? own(data, 'info');
    if (type === 'session.created') {
      this.#addSubagent(ownString(item, 'id'), ownString(item, 'parentID'));
    }
    // Older versions do not call `dispose`.
    if (type === 'server.instance.disposed') this.end();

    const name = ownString(data, 'sessionID') ?? ownString(item, 'sessionID');
    const session = this.#session(name);
    if (session === undefined) return;
    if (Object.hasOwn(this.#handlers, type)) this.#handlers[type]?.(session, data);
    // Report an unknown type once, and without its data. It may come for each word, or contain a
    // secret.
    else if (!IGNORED.test(type) && this.#isNew(`${name} ${type}`)) session.calls.report(type);
  }

  /** Passes on an answer that a person gave in aepkit, unless the terminal was first. */
  reply(reply: JsonValue): unknown {
    const request = this.#requests.get(ownString(reply, 'request') ?? '');
    if (request === undefined) return undefined;
    return this.#input.client._client.post({ url: request.url, body: own(reply, 'body') });
  }

  end(): void {
    for (const { calls, subagent } of this.#sessions.values()) {
      if (subagent !== undefined) continue;
      calls.at(this.#host.now()).endTurn();
      calls.report('SessionEnd');
    }
    this.#sessions.clear();
  }

  /**
   * Returns a session that has had a prompt. Subagents share `calls` with their parent, so this
   * also sets the time and the subagent for the next report.
   */
  #session(name: string | undefined): Session | undefined {
    const session = this.#sessions.get(name ?? '');
    session?.calls.at(this.#host.now(), session.subagent);
    return session;
  }

  #start(name: string, model: string | undefined): Session {
    const session = { calls: this.#host.session(name) };
    this.#sessions.set(name, session);
    session.calls
      .at(this.#host.now())
      .report('SessionStart', { cwd: this.#input.directory, model });
    return session;
  }

  #addSubagent(subagent: string | undefined, parent: string | undefined): void {
    const calls = this.#session(parent)?.calls;
    if (subagent !== undefined && calls !== undefined && !this.#sessions.has(subagent)) {
      this.#sessions.set(subagent, { calls, subagent });
    }
  }

  #readPart(session: Session, part: unknown): void {
    if (ownString(part, 'type') === 'tool') endTool(session.calls, part);
    // Only the parts of an answer have a time. Those of a prompt must not count as text of the
    // model.
    else if (own(part, 'time') !== undefined) session.text = textIn([part]) ?? session.text;
  }

  #readMessage(session: Session, info: unknown): void {
    if (ownString(info, 'role') !== 'assistant') return;
    const turn = ownString(info, 'parentID') ?? '';
    // The model now answers a queued prompt, so the turn of that prompt starts.
    if (this.#queued.has(turn)) {
      session.calls.steer(turn, this.#queued.get(turn));
      this.#queued.delete(turn);
    }

    const isComplete = ownCount(own(info, 'time'), 'completed') > 0;
    if (!isComplete || !this.#isNew(ownString(info, 'id') ?? '')) return;
    endResponse(session.calls, info, session.text);
    session.text = undefined;
  }

  #askPermission(calls: SessionCalls, data: unknown): void {
    const command = ownString(own(data, 'metadata'), 'command');
    const patterns = [own(data, 'patterns')]
      .flat()
      .filter((pattern) => typeof pattern === 'string');
    const permission = ownString(data, 'permission');
    // The name of the permission serves as the reason. `bash` would only repeat the name of the
    // tool.
    const why = permission === 'bash' ? undefined : permission?.replaceAll('_', ' ');
    const members = { what: command ?? patterns.join('\n'), why };
    this.#ask(calls, data, { kind: 'permission', members });
  }

  #ask(calls: SessionCalls, data: unknown, { kind, members }: Asking): void {
    const id = ownString(data, 'id');
    if (id === undefined) return;
    const url = `/${kind}/${encodeURIComponent(id)}/reply`;
    const request = {
      url,
      call: ownString(own(data, 'tool'), 'callID'),
      name: ownString(data, 'permission') ?? kind,
    };
    this.#requests.set(id, request);
    const hook = kind === 'permission' ? 'PermissionRequest' : 'Question';
    reportRequest(calls, request, { hook, members: { request_id: id, ...members } });
  }

  #answered(calls: SessionCalls, data: unknown, answer: { readonly allowed: boolean }): void {
    const id = ownString(data, 'requestID') ?? '';
    const request = this.#requests.get(id);
    this.#requests.delete(id);
    if (request !== undefined) {
      reportRequest(calls, request, { hook: 'PermissionReply', members: answer });
    }
  }

  #isNew(key: string): boolean {
    if (this.#reported.has(key)) return false;
    this.#reported.set(key, true);
    return true;
  }
}

/**
 * Reports a hook call about a request. Some requests have no tool call, such as the warning that
 * the agent repeats itself.
 */
function reportRequest(
  calls: SessionCalls,
  { call, name }: Request,
  { hook, members }: { readonly hook: string; readonly members: Members },
): void {
  if (!calls.reportCall(call, hook, members)) calls.report(hook, { tool_name: name, ...members });
}

import type { JsonValue } from '@aepkit/envelope';
import { BoundedMap } from '@aepkit/utils';

import { own, ownCount, ownString, type PluginHost, type PluginMessage } from '../../kit/index.js';
import { COMPACT_PROMPT, reportTitle } from '../results.js';
import { MAX_ITEMS, type Session, Sessions, toRule } from '../sessions.js';
import { waitBeforeCall } from '../steering.js';
import {
  endResponse,
  endShell,
  endTool,
  isCompactCommand,
  isFinishedText,
  isShellNotice,
  readPromptSettings,
  readTaskNotice,
  readText,
  readVisibleText,
  reportError,
  reportRetry,
  startShell,
  type TurnState,
} from './messages.js';
import { Todos } from './todos.js';

/** Redundant event types, which shouldn't be reported as unknown. */
const IGNORED_EVENTS = /^(?:message\.|session\.(?:created|diff)$|session\.drain)/;
/** How long a toast stays visible. */
const NOTICE_MS = 30_000;

/** What OpenCode 1 passes to a plugin. */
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

/** A plugin's handlers, by hook name. */
export type PluginHooks = Readonly<
  Record<string, (input?: unknown, output?: unknown) => Promise<void>>
>;

/**
 * Returns the handlers for one folder. We avoid `chat.params` and `chat.headers`, which expose the
 * provider's API key.
 */
export function startV1(host: PluginHost, input: PluginInput): PluginHooks {
  const project = new Project(host, input);
  const stopOutput = host.onOutput((output) => project.applyDecision(output));
  const stopMessages = host.onMessage((message) => project.handleMessage(message));
  const startTool = host.guard((call: unknown, output: unknown) =>
    project.startTool(call, own(output, 'args')),
  );
  return {
    'chat.message': host.guard((_, output) =>
      project.handlePrompt(own(output, 'message'), own(output, 'parts')),
    ),
    'tool.execute.before': async (call, output) => {
      await startTool(call, output);
      await waitBeforeCall(host, project.sessions.find(ownString(call, 'sessionID'))?.root);
    },
    event: host.guard((payload) => project.handleEvent(own(payload, 'event'))),
    dispose: host.guard(() => {
      stopOutput();
      stopMessages();
      project.sessions.endAll();
      return host.flush();
    }),
  };
}

interface QueuedPrompt {
  readonly id: string;
  readonly session: string;
  readonly text: string | undefined;
}

type Handler = (session: Session<TurnState>, data: unknown) => void;

/** Turns one folder's events into hook calls. */
class Project {
  readonly #host: PluginHost;
  readonly #client: PluginInput['client'];
  readonly sessions: Sessions<TurnState>;
  readonly #todos: Todos;
  /** Prompts that the model hasn't read yet, by message id. */
  readonly #queuedPrompts = new BoundedMap<QueuedPrompt>(MAX_ITEMS);
  /** The id of the message that announced a `!` command, by session id. */
  readonly #shellCommands = new BoundedMap<string>(MAX_ITEMS);
  /** The ids of responses and text parts that we've already reported. */
  readonly #reportedIds = new BoundedMap<true>(MAX_ITEMS);
  /** The latest prompt's mode and model, by session id. */
  readonly #promptSettings = new BoundedMap<object>(MAX_ITEMS);
  readonly #handlers: Readonly<Record<string, Handler>> = {
    'message.part.updated': (session, data) => this.#readPart(session, own(data, 'part')),
    'message.updated': (session, data) => this.#readMessage(session, own(data, 'info')),
    'permission.asked': (session, data) => this.#askPermission(session, data),
    'permission.replied': (_, data) => this.#settle(data, ownString(data, 'reply') !== 'reject'),
    'question.asked': (session, data) =>
      this.#ask(session, data, 'question', { questions: own(data, 'questions') }),
    'question.replied': (_, data) => this.#settle(data, true),
    'question.rejected': (_, data) => this.#settle(data, false),
    'session.updated': ({ calls }, data) =>
      reportTitle(calls, ownString(own(data, 'info'), 'title')),
    'session.error': ({ calls }, data) => reportError(calls, own(data, 'error')),
    'session.status': ({ calls }, data) => reportRetry(calls, own(data, 'status')),
    'todo.updated': ({ calls, id }, data) => this.#todos.update(calls, id, own(data, 'todos')),
    'message.removed': ({ calls }, data) => calls.rewindTo(ownString(data, 'messageID')),
    'session.compacted': ({ calls }) => calls.report('PostCompact'),
    'session.deleted': (session) => this.sessions.end(session),
    'session.idle': ({ calls, subagent }) => {
      if (subagent === undefined) calls.endTurn();
      else calls.report('SubagentStop');
    },
  };

  constructor(host: PluginHost, { directory, client }: PluginInput) {
    this.#host = host;
    this.#client = client;
    this.#todos = new Todos(() => host.now());
    this.sessions = new Sessions(host, directory, () => ({}));
  }

  handlePrompt(message: unknown, parts: unknown): void {
    const id = ownString(message, 'id');
    const sessionId = ownString(message, 'sessionID');
    if (id === undefined || sessionId === undefined) return;
    const model = ownString(own(message, 'model'), 'modelID');
    const session = this.sessions.findOrStart(sessionId, model);
    const { calls, subagent } = session;
    this.sessions.reportModel(session, model);
    this.#promptSettings.set(sessionId, readPromptSettings(message));
    if (subagent !== undefined) {
      calls.report('SubagentStart', { agent_type: ownString(message, 'agent') });
      return;
    }
    const notice = readTaskNotice(calls, id, parts);
    if (notice !== undefined) {
      if (!calls.isWorking) calls.startNoticeTurn(id, notice);
      return;
    }
    this.#queuedPrompts.set(id, { id, session: sessionId, text: readVisibleText(parts) });
    if (!calls.isWorking) this.#startQueued(session, id);
  }

  /** Handles a message from the monitor if it's for a session in this folder. */
  handleMessage({ type, session, text }: PluginMessage): unknown {
    if (this.sessions.find(session) === undefined) return undefined;
    const client = this.#client._client;
    const path = `/session/${encodeURIComponent(session)}`;
    switch (type) {
      case 'prompt': {
        const body = { ...this.#promptSettings.get(session), parts: [{ type: 'text', text }] };
        return client.post({ url: `${path}/prompt_async`, body });
      }
      case 'notice': {
        const body = { message: text, variant: 'warning', duration: NOTICE_MS };
        return client.post({ url: '/tui/show-toast', body });
      }
      case 'stop':
        return client.post({ url: `${path}/abort`, body: {} });
      default:
        return undefined;
    }
  }

  startTool(call: unknown, input: JsonValue | undefined): void {
    const sessionId = ownString(call, 'sessionID');
    const tool = ownString(call, 'tool');
    // Read the clock before `find` timestamps the call, or text could be ordered after its call.
    const now = this.#host.now();
    const session = this.sessions.find(sessionId);
    session?.calls.startCall(ownString(call, 'callID'), tool, input);
    if (session !== undefined) session.state.calledAt ??= now;
    // `task_id` resumes a subagent, which we may not know if another process started it.
    if (tool === 'task') this.sessions.addSubagent(ownString(input, 'task_id'), sessionId);
  }

  handleEvent(event: unknown): void {
    const type = ownString(event, 'type') ?? '';
    const data = own(event, 'properties');
    const item = own(data, 'part') ?? own(data, 'info');
    if (type === 'session.created') {
      this.sessions.addSubagent(ownString(item, 'id'), ownString(item, 'parentID'));
    }
    if (type === 'message.part.updated') this.#trackShellCommand(item);
    // Older versions do not call `dispose`.
    if (type === 'server.instance.disposed') this.sessions.endAll();

    const session = this.sessions.find(
      ownString(data, 'sessionID') ?? ownString(item, 'sessionID'),
    );
    if (session === undefined) return;
    if (Object.hasOwn(this.#handlers, type)) this.#handlers[type]?.(session, data);
    else if (!IGNORED_EVENTS.test(type)) this.sessions.reportUnknown(session, type);
  }

  /** Delivers a decision made in aepkit, unless the terminal answered first. */
  applyDecision(output: JsonValue): unknown {
    const request = this.sessions.findRequest(ownString(output, 'request'));
    if (request === undefined) return undefined;
    const url = `/${request.kind}/${encodeURIComponent(request.id)}/reply`;
    return this.#client._client.post({ url, body: own(output, 'body') });
  }

  /**
   * Starts a turn for the prompt that the model is now reading. It also reads any earlier queued
   * prompts at this point, including those left over after Esc.
   */
  #startQueued({ id: session, calls }: Session<TurnState>, lastPromptId: string): void {
    if (!this.#queuedPrompts.has(lastPromptId)) return;
    for (const prompt of [...this.#queuedPrompts.values()]) {
      if (prompt.session !== session) continue;
      this.#queuedPrompts.delete(prompt.id);
      calls.steer(prompt.id, prompt.text);
      if (prompt.id === lastPromptId) return;
    }
  }

  /** No hook announces a `!` command, which can be a session's first activity. */
  #trackShellCommand(part: unknown): void {
    const sessionId = ownString(part, 'sessionID') ?? '';
    if (isShellNotice(part)) this.#shellCommands.set(sessionId, ownString(part, 'messageID') ?? '');
    const message = this.#shellCommands.get(sessionId);
    if (message === undefined || ownString(part, 'type') !== 'tool') return;
    this.#shellCommands.delete(sessionId);
    // A fork replays the parts of finished commands.
    if (ownString(own(part, 'state'), 'status') !== 'running') return;
    const { calls, state } = this.sessions.findOrStart(sessionId);
    if (calls.isWorking) return;
    state.shellCall = ownString(part, 'callID');
    startShell(calls, message, part);
  }

  #readPart(session: Session<TurnState>, part: unknown): void {
    const { calls, state } = session;
    if (ownString(part, 'type') === 'tool') {
      if (ownString(part, 'callID') === state.shellCall) endShell(calls, part);
      else endTool(calls, part);
    } else if (isCompactCommand(part) && !calls.isWorking) {
      state.compactCommand = ownString(part, 'messageID') ?? '';
      calls.startTurn(state.compactCommand, COMPACT_PROMPT);
    } else if (own(part, 'time') !== undefined) {
      // Only response parts have a time, which distinguishes them from prompt parts.
      state.text = readVisibleText([part]) ?? state.text;
      this.#readText(session, part);
    }
  }

  #readText({ calls, subagent, state }: Session<TurnState>, part: unknown): void {
    const id = ownString(part, 'id') ?? '';
    const isSummary = ownString(part, 'messageID') === state.summary;
    if (!isFinishedText(part) || isSummary || this.#reportedIds.has(id)) return;
    this.#reportedIds.set(id, true);
    // Text can end after the next call starts, so use its start time. If the response arrives in
    // one chunk, even that is too late.
    const beforeCall = (state.calledAt ?? Infinity) - 1;
    const time = Math.min(ownCount(own(part, 'time'), 'start'), beforeCall);
    readText(calls.at(time, subagent), part);
  }

  #readMessage(session: Session<TurnState>, info: unknown): void {
    const { calls, state } = session;
    if (ownString(info, 'role') !== 'assistant') return;
    this.#startQueued(session, ownString(info, 'parentID') ?? '');

    const id = ownString(info, 'id') ?? '';
    if (own(info, 'summary') === true) state.summary = id;
    const isComplete = ownCount(own(info, 'time'), 'completed') > 0;
    if (!isComplete || this.#reportedIds.has(id)) return;
    this.#reportedIds.set(id, true);
    endResponse(calls, info, state);
    state.text = undefined;
    state.calledAt = undefined;
  }

  #askPermission(session: Session<TurnState>, data: unknown): void {
    const command = ownString(own(data, 'metadata'), 'command');
    const patterns = [own(data, 'patterns')]
      .flat()
      .filter((pattern) => typeof pattern === 'string');
    const permission = ownString(data, 'permission');
    // Use the permission's name as the reason, except `bash`, which just repeats the tool name.
    const why = permission === 'bash' ? undefined : permission?.replaceAll('_', ' ');
    const rule = toRule(permission, own(data, 'always'), 'in this folder, until OpenCode restarts');
    this.#ask(session, data, 'permission', { what: command ?? patterns.join('\n'), why, rule });
  }

  #ask(
    session: Session<TurnState>,
    data: unknown,
    kind: 'permission' | 'question',
    members: Readonly<Record<string, JsonValue | undefined>>,
  ): void {
    const id = ownString(data, 'id');
    if (id === undefined) return;
    const call = ownString(own(data, 'tool'), 'callID');
    const name = ownString(data, 'permission') ?? kind;
    this.sessions.ask(session, { id, kind, call, name }, { request_id: id, ...members });
  }

  #settle(data: unknown, allowed: boolean): void {
    this.sessions.settle(ownString(data, 'requestID'), { allowed });
  }
}

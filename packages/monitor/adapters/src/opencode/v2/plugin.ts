// The plugin for OpenCode 2. It runs in the server, which by default all terminals share.
import type { JsonObject, JsonValue } from '@aepkit/envelope';
import { BoundedMap } from '@aepkit/utils';

import {
  objects,
  own,
  ownCount,
  ownString,
  type PluginHost,
  type PluginMessage,
  type SessionCalls,
} from '../../kit/index.js';
import { reportTitle } from '../results.js';
import { MAX_ITEMS, type Session, Sessions, toRule } from '../sessions.js';
import { waitBeforeCall } from '../steering.js';
import { Turns } from './turns.js';

/** Event types that only add detail to known ones, and shouldn't be reported as unknown. */
const IGNORED_EVENTS =
  /^session\.(?:(?:compaction|execution|inbox|instructions|message|reasoning|step|text|tool|usage)\.|(?:created|idle|shell\.started|status|synthetic|viewed)$)/;
/** Events that indicate activity in a session. */
const ACTIVITY_EVENTS = new Set([
  'session.inbox.enqueued',
  'session.shell.started',
  'session.step.started',
]);

/** What OpenCode 2 passes to a plugin. */
export interface PluginContext {
  readonly app?: { readonly version: string };
  readonly location: { readonly directory: string };
  readonly event: { subscribe(options: { readonly signal: AbortSignal }): AsyncIterable<unknown> };
  readonly session: {
    prompt(input: { readonly sessionID: string; readonly text: string }): unknown;
    interrupt(input: { readonly sessionID: string }): unknown;
  };
  readonly tool: { hook(name: string, handler: (call: unknown) => Promise<void>): unknown };
  readonly permission: {
    reply(input: {
      readonly sessionID: string;
      readonly requestID: string;
      readonly decision: string | undefined;
      readonly message?: string;
    }): unknown;
  };
}

/** Subscribes to one folder's events, and returns a cleanup function. */
export function startV2(
  host: PluginHost,
  context: PluginContext,
): (() => Promise<void>) | undefined {
  // OpenCode 1 calls this too, in addition to its own entry point.
  if (context.app === undefined || context.app.version.startsWith('1.')) return undefined;

  const project = new Project(host, context);
  const stopOutput = host.onOutput((output) => project.applyDecision(output));
  const stopMessages = host.onMessage((message) => project.handleMessage(message));
  const beforeCall = (call: unknown): Promise<void> =>
    waitBeforeCall(host, project.sessions.find(ownString(call, 'sessionID'))?.root);
  void host.guard(() => context.tool.hook('execute.before', beforeCall))();
  const controller = new AbortController();
  const handleEvent = host.guard((event: unknown) => project.handleEvent(event));
  const consumeEvents = host.guard(async () => {
    for await (const event of context.event.subscribe({ signal: controller.signal })) {
      await handleEvent(event);
    }
  });
  void consumeEvents();
  return host.guard(() => {
    controller.abort();
    stopOutput();
    stopMessages();
    project.sessions.endAll();
    return host.flush();
  });
}

interface State {
  readonly turns: Turns;
  model?: string | undefined;
  /** The model's text in the current step. */
  text?: string | undefined;
  /** Id of the latest compaction. */
  compaction?: string | undefined;
  /** Id of the latest tool call. */
  call?: string | undefined;
  /** When the model last started a step, in milliseconds since 1970. */
  stepAt?: number;
}

type Handler = (session: Session<State>, data: unknown) => void;

/** Turns one folder's events into hook calls. */
class Project {
  readonly #context: PluginContext;
  readonly sessions: Sessions<State>;
  /** `session.created` payloads, by session id. */
  readonly #creationPayloads = new BoundedMap<unknown>(MAX_ITEMS);
  /** Prompts that the model has not read yet, by id. */
  readonly #prompts = new BoundedMap<string>(MAX_ITEMS);
  /** Open tool calls, by id. Name and input come in separate events. */
  readonly #tools = new BoundedMap<{ name: string | undefined; command?: string | undefined }>(
    MAX_ITEMS,
  );
  readonly #handlers: Readonly<Record<string, Handler>> = {
    'session.inbox.enqueued': (session, data) => this.#enqueue(session, data),
    'session.inbox.delivered': (session, data) => this.#deliver(session, data),
    'session.step.started': (session, data) => {
      startStep(session, data);
      this.sessions.reportModel(session, session.state.model);
    },
    'session.text.ended': ({ state }, data) => {
      state.text = ownString(data, 'text');
      state.turns.endText('text', state.text);
    },
    'session.reasoning.ended': ({ state }, data) =>
      state.turns.endText('reasoning', ownString(data, 'text')),
    'session.step.ended': endStep,
    'session.step.failed': endStep,
    'session.tool.input.started': (_, data) => {
      this.#tools.set(ownString(data, 'id') ?? '', { name: ownString(data, 'name') });
    },
    'session.tool.called': (session, data) => this.#startTool(session, data),
    'session.tool.success': (session, data) => this.#endTool(session, data),
    'session.tool.failed': (session, data) => this.#endTool(session, data),
    'permission.asked': (session, data) => this.#askPermission(session, data),
    'permission.replied': (_, data) => {
      const allowed = ownString(data, 'reply') !== 'reject';
      this.sessions.settle(ownString(data, 'requestID'), { allowed });
    },
    'form.created': (session, data) => this.#askQuestions(session, own(data, 'form')),
    'form.replied': (_, data) => this.sessions.settle(ownString(data, 'id'), { allowed: true }),
    'form.cancelled': (_, data) => this.sessions.settle(ownString(data, 'id'), { allowed: false }),
    'session.shell.ended': endShell,
    'session.compaction.started': startCompaction,
    'session.compaction.ended': endCompaction,
    'session.compaction.failed': endCompaction,
    'session.execution.succeeded': (session) => this.#handleIdle(session, 'succeeded'),
    'session.execution.failed': (session, data) =>
      this.#handleIdle(session, 'failed', own(data, 'error')),
    'session.execution.interrupted': (session) => this.#handleIdle(session, 'interrupted'),
    'session.retry.scheduled': ({ calls }, data) => {
      const message = ownString(own(data, 'error'), 'message');
      calls.report('Retry', { attempt: own(data, 'attempt'), message });
    },
    'session.revert.committed': ({ calls }, data) => calls.rewindTo(ownString(data, 'to')),
    'session.renamed': ({ calls }, data) => reportTitle(calls, ownString(data, 'title')),
    'session.deleted': (session) => this.sessions.end(session),
  };

  constructor(host: PluginHost, context: PluginContext) {
    this.#context = context;
    const createState = (calls: SessionCalls): State => ({ turns: new Turns(calls) });
    this.sessions = new Sessions(host, context.location.directory, createState);
  }

  handleEvent(event: unknown): void {
    // The server has one stream for all folders. Session-wide events have no folder.
    const folder = ownString(own(event, 'location'), 'directory');
    if (folder !== undefined && folder !== this.#context.location.directory) return;

    const type = ownString(event, 'type') ?? '';
    const data = own(event, 'data');
    const id = ownString(own(data, 'form') ?? data, 'sessionID');
    if (id === undefined) return;
    if (type === 'session.created') {
      this.#creationPayloads.set(id, data);
      this.sessions.addSubagent(id, ownString(data, 'parentID'));
    }

    const session =
      ACTIVITY_EVENTS.has(type) && folder !== undefined
        ? this.sessions.findOrStart(id, readModelId(this.#creationPayloads.get(id)))
        : this.sessions.find(id);
    if (session === undefined) return;
    if (Object.hasOwn(this.#handlers, type)) this.#handlers[type]?.(session, data);
    else if (!IGNORED_EVENTS.test(type)) this.sessions.reportUnknown(session, type);
  }

  /** Delivers a decision made in aepkit, unless the terminal answered first. */
  applyDecision(output: JsonValue): unknown {
    const request = this.sessions.findRequest(ownString(output, 'request'));
    if (request === undefined) return undefined;
    const body = own(output, 'body');
    const message = ownString(body, 'message');
    return this.#context.permission.reply({
      sessionID: request.session,
      requestID: request.id,
      decision: ownString(body, 'reply'),
      ...(message === undefined ? {} : { message }),
    });
  }

  /** Handles a message from the monitor if it's for a session in this folder. */
  handleMessage({ type, session, text }: PluginMessage): unknown {
    if (this.sessions.find(session) === undefined) return undefined;
    if (type === 'stop') return this.#stop(session);
    if (type !== 'prompt' || typeof text !== 'string') return undefined;
    return this.#context.session.prompt({ sessionID: session, text });
  }

  /** After an interrupt alone, the terminal keeps showing a permission dialog. */
  async #stop(sessionID: string): Promise<void> {
    const { permission, session } = this.#context;
    const rejections = this.sessions.listPermissions(sessionID).map(async (request) => {
      await permission.reply({
        sessionID: request.session,
        requestID: request.id,
        decision: 'reject',
      });
    });
    await Promise.allSettled(rejections);
    await session.interrupt({ sessionID });
  }

  #enqueue({ state }: Session<State>, data: unknown): void {
    const item = own(data, 'item');
    const type = ownString(item, 'type');
    const payload = own(item, 'payload');
    const id = ownString(data, 'inboxID') ?? '';
    if (type === 'synthetic') state.turns.notice(id, payload);
    if (type === 'user') this.#prompts.set(id, ownString(payload, 'text') ?? '');
  }

  #deliver({ id: session, calls, subagent, state }: Session<State>, data: unknown): void {
    const id = ownString(data, 'inboxID') ?? '';
    const text = this.#prompts.get(id);
    if (text === undefined) return;
    this.#prompts.delete(id);
    if (subagent === undefined) state.turns.prompt(id, text);
    else {
      calls.report('SubagentStart', {
        agent_type: ownString(this.#creationPayloads.get(session), 'agent'),
      });
    }
  }

  #startTool({ id: session, calls, state }: Session<State>, data: unknown): void {
    const id = ownString(data, 'id') ?? '';
    const input = own(data, 'input');
    const name = this.#tools.get(id)?.name;
    this.#tools.set(id, { name, command: ownString(input, 'command') });
    state.call = id;
    calls.startCall(id, name, input);
    // `sessionID` resumes a subagent, which an earlier process may have started.
    if (name === 'subagent') this.sessions.addSubagent(ownString(input, 'sessionID'), session);
  }

  #endTool({ state }: Session<State>, data: unknown): void {
    const id = ownString(data, 'id') ?? '';
    this.#tools.delete(id);
    state.turns.endTool(id, data);
  }

  #askPermission(session: Session<State>, data: unknown): void {
    const id = ownString(data, 'id');
    if (id === undefined) return;
    const call = ownString(own(data, 'source'), 'id');
    const name = ownString(data, 'action') ?? 'permission';
    const resources = [own(data, 'resources')].flat().filter((each) => typeof each === 'string');
    // For a shell command, `resources` omits the operators between its parts.
    const command = name === 'shell' ? this.#tools.get(call ?? '')?.command : undefined;
    const what = command ?? resources.join('\n');
    // Use the action's name as the reason, except `shell`, which just repeats the tool name.
    const why = name === 'shell' ? undefined : name.replaceAll('_', ' ');
    const rule = toRule(name, own(data, 'save'), 'in this project, from now on');
    this.sessions.ask(
      session,
      { id, kind: 'permission', call, name },
      { request_id: id, what, why, rule },
    );
  }

  /** A plugin cannot answer a form, so the hook call has no `request_id`. */
  #askQuestions(session: Session<State>, form: unknown): void {
    const id = ownString(form, 'id');
    if (id === undefined) return;
    // Forms from MCP servers don't identify their call.
    const call = ownString(own(own(form, 'metadata'), 'tool'), 'id') ?? session.state.call;
    const questions = objects(own(form, 'fields')).map(toQuestion);
    this.sessions.ask(session, { id, kind: 'question', call, name: 'question' }, { questions });
  }

  #handleIdle(session: Session<State>, outcome: string, error?: unknown): void {
    const { id, calls, subagent, state } = session;
    if (subagent === undefined) {
      state.turns.idle(outcome, error);
      return;
    }
    calls.report('SubagentStop');
    const parent = ownString(this.#creationPayloads.get(id), 'parentID');
    if (outcome === 'interrupted') this.sessions.find(parent)?.state.turns.abandonSubagent(id);
  }
}

function startStep({ state }: Session<State>, data: unknown): void {
  state.model = readModelId(data);
  state.text = undefined;
  state.stepAt = ownCount(data, 'started');
  state.turns.startStep(ownString(data, 'assistantMessageID') ?? '');
}

function endStep({ state: { turns, model, text } }: Session<State>, data: unknown): void {
  turns.endStep({ id: ownString(data, 'assistantMessageID'), model, text, end: data });
}

function endShell({ state, subagent }: Session<State>, data: unknown): void {
  const shell = own(data, 'shell');
  const hasWorked = (state.stepAt ?? 0) >= ownCount(own(shell, 'time'), 'started');
  if (subagent !== undefined || hasWorked) return;
  state.turns.endShell(ownString(shell, 'id') ?? '', shell, own(data, 'output'));
}

function startCompaction({ state }: Session<State>, data: unknown): void {
  state.compaction = ownString(data, 'inputID');
  state.turns.startCompaction(state.compaction ?? '', ownString(data, 'reason'));
}

function endCompaction({ state }: Session<State>, data: unknown): void {
  state.turns.endCompaction({ id: state.compaction, model: readModelId(data), end: data });
}

function readModelId(data: unknown): string | undefined {
  return ownString(own(data, 'model'), 'id');
}

/** Converts a form field to OpenCode 1's question format. */
function toQuestion(field: JsonObject): JsonObject {
  const header = ownString(field, 'title') ?? ownString(field, 'key') ?? '';
  return {
    header,
    question: ownString(field, 'description') ?? header,
    options: objects(field.options),
    multiple: field.type === 'multiselect',
  };
}

import {
  type AdapterDefinition,
  commonSpec,
  commonTool,
  type Coverage,
  defineAdapter,
  type HookCall,
  type HookEvent,
  type HookSettings,
  type IsCaller,
  messageEvent,
  own,
  ownNumber,
  parseEmbedded,
  promptEvent,
  toJsonValue,
  usageEvent,
} from '@aepkit/adapter-kit';
import type { JsonValue } from '@aepkit/envelope';
import { elementsOf } from '@aepkit/utils';

export const AGENT = 'cursor';

export const coverage: Coverage = {
  recordedVersion: undefined,
  partly: {
    turns:
      'In the terminal, an interrupted turn shows as working until the next prompt. With -p, Cursor reports calls, but no turn.',
    calls: 'A call appears when it has ended.',
    tokens: 'An interrupted turn has no tokens. The model "Auto" has no price.',
    past: 'Imported sessions have no results, no tokens, and only rough times.',
  },
  missing: {
    subagents: 'Subagent calls appear as a separate session, except in imports.',
    permissions: 'Cursor does not report when it needs you. The session still shows as working.',
    answers: 'Answer permission prompts in Cursor.',
  },
};

export const hookSettings: HookSettings = {
  title: 'Cursor',
  file: '.cursor/hooks.json',
  isFlat: true,
  fileMembers: { version: 1 },
  getsHereDocument: true,
  // Some versions are reported to block a tool if its hook prints nothing.
  expectsJson: true,
  // This hook can veto a tool, so a bug would block the agent, and it's untested.
  optionalHooks: ['preToolUse'],
  // The docs don't forbid comments, so we don't flag them.
  isLenient: true,
  mcp: {
    file: ({ folder }) => `${folder}/mcp.json`,
    member: 'mcpServers',
    entry: (command, args, env) => ({ type: 'stdio', command, args, env }),
  },
};

/** Cursor also runs Claude Code's hooks, with the same payloads as its own. */
export const isCaller: IsCaller = (payload) => 'cursor_version' in payload;

const common = commonSpec(AGENT);

/** Maps Cursor's hooks to Events. Every payload has `user_email`, which must never be read. */
export const adapter: AdapterDefinition = defineAdapter({
  agent: AGENT,
  hooks: {
    sessionStart: startSession,
    sessionEnd: common.hooks.SessionEnd,
    // `sessionStart` only fires for a new chat.
    beforeSubmitPrompt: (call) => [
      { ...startSession(call), isImplied: true },
      promptEvent(call.text('prompt')),
    ],
    preToolUse: startCall,
    // The start is dropped as a duplicate if `preToolUse` already reported it.
    postToolUse: (call) => [startCall(call), completeCall(call)],
    postToolUseFailure: (call) => [startCall(call), failCall(call)],
    afterAgentThought: (call) => mapMessage(call, 'reasoning'),
    afterAgentResponse: (call) => mapMessage(call, 'message'),
    stop: (call) => [...mapUsage(call), endTurn(call)],
    subagentStop: (call) => ({
      type: 'delegation.subagent.stopped',
      subject: call.identifier('subagent_id'),
      data: { agent_type: call.token('subagent_type') },
    }),
    // There's no hook after a compaction.
    preCompact: common.hooks.PostCompact,
  },
  session: (payload) =>
    payload.parent_conversation_id ?? payload.conversation_id ?? payload.session_id,
  folder: (payload) => readFolder(own(payload, 'workspace_roots')),
  run: readTurnId,
  // Only transcript steps identify their subagent.
  subagent: (call) => (call.text('cursor_version') ? undefined : call.identifier('agent_id')),
});

/** Outside a turn, `generation_id` is the session id. */
function readTurnId(call: HookCall): string | undefined {
  const id = call.token('generation_id');
  return id === call.token('conversation_id') ? undefined : id;
}

/** `cwd` is often empty. On Windows, a root can have the form `/c:/shop`. */
function readFolder(roots: unknown): string | undefined {
  const [root] = elementsOf(roots);
  return typeof root === 'string' && root !== '' ? root.replace(/^\/(?=[a-z]:)/i, '') : undefined;
}

/** `default` stands for "Auto", where Cursor does not say which model it chose. */
function readModel(call: HookCall): string | undefined {
  const model = call.token('model_id') ?? call.token('model');
  return model === 'default' ? 'auto' : model;
}

function startSession(call: HookCall): HookEvent {
  return {
    type: 'session.started',
    data: {
      client: { name: AGENT, version: call.token('cursor_version') },
      'gen_ai.request.model': readModel(call),
      cwd: readFolder(call.value('workspace_roots')),
    },
  };
}

function startCall(call: HookCall): HookEvent {
  return { type: 'tool.requested', tool: commonTool(call) };
}

function completeCall(call: HookCall): HookEvent {
  const result = parseOutput(call.value('tool_output'));
  const hasFailed = Math.abs(ownNumber(result, 'exitCode')) > 0;
  return {
    type: 'tool.completed',
    tool: commonTool(call),
    data: { result, status: hasFailed ? 'error' : undefined, duration_ms: readDuration(call) },
  };
}

/** Tool output is a JSON string. */
function parseOutput(output: JsonValue): JsonValue {
  if (typeof output !== 'string') return output;
  return toJsonValue(parseEmbedded(output) ?? output);
}

function failCall(call: HookCall): HookEvent {
  // We can't tell whether the user or a rule denied a call, so never use `tool.denied`.
  const type = call.flag('is_interrupt') ? 'interrupted' : call.token('failure_type');
  return {
    type: 'tool.failed',
    tool: commonTool(call),
    data: { error: { type, message: call.text('error_message') }, duration_ms: readDuration(call) },
  };
}

/** Cursor sends fractional milliseconds. */
function readDuration(call: HookCall): number | undefined {
  const duration = call.value('duration');
  const rounded = typeof duration === 'number' ? Math.round(duration) : -1;
  return Number.isSafeInteger(rounded) && rounded >= 0 ? rounded : undefined;
}

/** Messages have no id, and using a digest could leak a redacted secret. */
function mapMessage(call: HookCall, kind: 'message' | 'reasoning'): HookEvent {
  const text = call.text('text');
  const id = [call.token('generation_id'), kind, text?.length, call.count('duration_ms')].join('.');
  return messageEvent(AGENT, { id, kind, text });
}

/** `afterAgentResponse` reports the same usage, so only count it at `stop`. */
function mapUsage(call: HookCall): readonly HookEvent[] {
  const count = (kind: string): number => call.count(`${kind}_tokens`) ?? 0;
  const cacheRead = count('cache_read');
  const cacheWrite = count('cache_write');
  const cached = cacheRead + cacheWrite;
  // The docs don't say whether input includes cached tokens. Assume so, unless it's too small.
  const input = count('input') < cached ? count('input') + cached : count('input');
  const output = count('output');
  if (input + output === 0) return [];
  return [usageEvent(AGENT, { model: readModel(call), input, output, cacheRead, cacheWrite })];
}

function endTurn(call: HookCall): HookEvent {
  const status = call.token('status');
  if (status === 'aborted') return { type: 'run.cancelled', data: { by: 'user' } };
  if (status === 'error') return { type: 'run.failed', data: { reason: 'error' }, endsCalls: true };
  return { type: 'run.finished', data: {}, endsCalls: true };
}

import type { JsonObject } from '@aepkit/envelope';

import {
  type AdapterDefinition,
  addedPromptEvent,
  commonHooks,
  commonTool,
  compactionEvent,
  type Coverage,
  defineAdapter,
  firstString,
  type HookCall,
  type HookEvent,
  messageText,
  noticeEvent,
  objects,
  own,
  ownString,
  parseEmbedded,
  permissionAnswer,
  permissionPrompt,
  promptEvent,
  questionAnswers,
  questionFields,
  questionRequest,
  startEvent,
} from '../kit/index.js';

export const AGENT = 'kimi-code';

export const coverage: Coverage = {
  recordedVersion: '2.1.0',
  partly: {
    turns:
      'While only a background subagent is working, the session counts as your turn. Its notice then starts a new turn.',
    outcomes: 'Kimi Code hooks truncate tool output at 2,000 characters.',
    subagents: 'Kimi Code does not label subagent calls, so they appear under the main agent.',
    tokens: 'Subagent tokens are only counted once the subagent finishes successfully.',
    past: 'Imported turns include subagent tokens and reports, but not subagent calls.',
  },
  missing: {
    answers: 'Kimi Code ignores answers from hooks. Answer its prompts in the terminal.',
  },
  signals: { transcript: 'the end of a turn, texts, tokens' },
};

/** No dedicated hook reports this tool's dialog. */
const QUESTION_TOOL = 'AskUserQuestion';
/** Matches the error for a call that the user didn't approve. */
const DENIAL_MESSAGE = /^Tool "[^"\n]+" was not run because the (?:user rejected|approval request)/;
/** Captures a skill's name and arguments from its expanded prompt. */
const SKILL_TAG = /^<skill-loaded name="([^"\n]*)"(?:[^>\n]* args="([^"\n]*)")?/m;

/** Maps Kimi Code's hooks to Events. */
export const adapter: AdapterDefinition = defineAdapter({
  agent: AGENT,
  unmarkedSubagents: true,
  hooks: {
    ...commonHooks(AGENT, 'SessionEnd', 'Stop'),
    SessionStart: startSession,
    // Forked sessions don't fire `SessionStart`.
    UserPromptSubmit: (call) => [{ ...startSession(call), isImplied: true }, mapPrompt(call)],
    // `UserPromptSubmit` has already reported turns whose origin is `user`.
    TurnStarted: (call) =>
      call.text('origin_kind') === 'user' || call.text('origin_name') === 'subagent'
        ? undefined
        : startOtherTurn(call.text('origin_kind'), call.text('prompt')),
    StopFailure: (call) => ({
      type: 'run.failed',
      data: {
        reason: call.token('error_type') ?? 'error',
        error: { type: call.token('error_type'), message: call.text('error_message') },
      },
      endsCalls: true,
    }),
    Interrupt: () => ({ type: 'run.cancelled', data: { by: 'user' } }),
    PreToolUse: (call) => [
      { type: 'tool.requested', tool: commonTool(call) },
      ...mapQuestions(call),
    ],
    PostToolUse: (call) => [
      ...mapAnswers(call),
      {
        type: 'tool.completed',
        tool: commonTool(call),
        data: { result: readOutput(call) },
      },
    ],
    PostToolUseFailure: failCall,
    PermissionRequest: requestPermission,
    PermissionResult: mapDecision,
    // `SubagentStart` is omitted because Kimi Code 2.1.0 crashes if a subagent fails while that
    // hook is running. We read subagent starts and ends from the transcript instead.
    PreCompact: compactionEvent,
    PostCompact: (call) => ({
      type: 'session.compacted',
      data: {
        trigger: call.token('trigger'),
        estimated_token_count: call.count('estimated_token_count'),
      },
    }),
    Notification: (call) => ({
      type: 'progress.status',
      subject: call.token('notification_type'),
      data: { message: call.text('title') },
    }),
  },
  // Only transcript steps have this. The `turn_id` in hooks is a counter that each subagent
  // restarts.
  run: (call) => call.token('prompt_id'),
});

function startSession(call: HookCall): HookEvent {
  return startEvent(AGENT, call, 'source');
}

function mapPrompt(call: HookCall): HookEvent {
  const text = messageText(call.value('prompt'));
  return call.flag('is_steer') ? addedPromptEvent(AGENT, text ?? '') : promptEvent(text);
}

/** Returns the `run.started` for a turn that wasn't triggered by an ordinary prompt. */
export function startOtherTurn(origin: string | undefined, prompt: string | undefined): HookEvent {
  if (origin === 'task' || origin === 'background_task') return noticeEvent();
  if (origin === 'plugin_command') return promptEvent(prompt);
  if (origin === 'skill_activation') {
    const [, name, args = ''] = SKILL_TAG.exec(prompt ?? '') ?? [];
    return promptEvent(name === undefined ? prompt : `/skill:${name} ${args}`.trim());
  }
  // A timer fired, or Kimi Code is pursuing a goal. The hook has no text in either case.
  return { type: 'run.started', data: { trigger: 'schedule' } };
}

/** Hooks can't answer the prompt, so the request has no options (AEP-0002 Annex A.6). */
function requestPermission(call: HookCall): HookEvent {
  const tool = commonTool(call);
  const what = firstString(call.object('display'), 'command', 'path', 'url', 'plan');
  const why = ownString(tool.input, 'description');
  const prompt = permissionPrompt(tool.name, what ?? call.text('action'), why);
  return { type: 'attention.requested', tool, data: { kind: 'permission', prompt } };
}

/** After `cancelled` or `error`, the call simply ends, which dismisses its request. */
function mapDecision(call: HookCall) {
  const decision = call.text('decision');
  if (decision === 'approved') return permissionAnswer(commonTool(call), 'allow');
  if (decision === 'rejected') {
    return permissionAnswer(commonTool(call), 'deny', { reason: call.text('feedback') });
  }
  return { endedCalls: [call.required('tool_call_id')] };
}

/**
 * A denied call's failure can arrive before `PermissionResult`. Drop it, because a call ending
 * would be taken to mean that it was allowed.
 */
function failCall(call: HookCall): HookEvent | undefined {
  const error = call.object('error');
  const message = ownString(error, 'message');
  if (DENIAL_MESSAGE.test(message ?? '')) return undefined;
  return { type: 'tool.failed', tool: commonTool(call), data: { error: { message } } };
}

function mapQuestions(call: HookCall): readonly HookEvent[] {
  const input = readQuestions(call);
  return input === undefined ? [] : [questionRequest(AGENT, commonTool(call), input)];
}

function mapAnswers(call: HookCall): readonly HookEvent[] {
  const input = readQuestions(call);
  if (input === undefined) return [];
  const output = parseEmbedded(call.text('tool_output') ?? '');
  // Long answers are truncated to invalid JSON. The end of the call still closes the request.
  if (output === undefined) return [];

  const tool = commonTool(call);
  const values = questionAnswers(input, own(output, 'answers'));
  if (Object.keys(values).length === 0) return [{ type: 'attention.resolved', tool }];
  const data = { answer: { values }, via: 'oob' };
  return [{ type: 'attention.answered', tool, fields: questionFields(input), data }];
}

/** Returns a blocking question call's input, in the shape that `questionFields` expects. */
function readQuestions(call: HookCall): JsonObject | undefined {
  if (call.text('tool_name') !== QUESTION_TOOL) return undefined;
  const input = call.object('tool_input');
  const questions = objects(input?.questions).map((question) => ({
    ...question,
    multiSelect: question.multi_select === true,
  }));
  return questions.length === 0 || input?.background === true ? undefined : { questions };
}

/** Hooks silently truncate output at this length. */
const MAX_OUTPUT_CHARS = 2000;

function readOutput(call: HookCall): ReturnType<HookCall['value']> {
  const output = call.value('tool_output');
  return typeof output === 'string' && output.length === MAX_OUTPUT_CHARS ? `${output}…` : output;
}

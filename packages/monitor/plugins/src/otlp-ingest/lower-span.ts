// Reduces a span to the capture level, by passing each part through the Event that would store it.
import { branchEvent, type HookEvent, projectEvent } from '@aepkit/adapters/kit';
import type { JsonObject } from '@aepkit/envelope';
import { ownString } from '@aepkit/utils';

import { type AgentSpan, parseEmbedded, toArguments } from '../otlp/genai.js';

/** Resolves to the data of a hook's Event, or to undefined if the capture level drops it. */
export type Lower = (
  hook: string,
  members: object,
  event?: HookEvent,
) => Promise<JsonObject | undefined>;

interface Lowering {
  readonly lower: Lower;
  readonly keepsUsage: boolean;
  readonly argumentNames: Parameters<typeof toArguments>[2];
}

export async function lowerSpan(span: AgentSpan, lowering: Lowering): Promise<AgentSpan> {
  const { agent, error, folder, branch, remote } = span;
  const { lower, keepsUsage } = lowering;
  const { failure, ...texts } = await (span.role === 'tool' ? lowerCall : lowerTurn)(
    span,
    lowering,
  );
  return {
    ...span,
    ...texts,
    ...(!keepsUsage && { model: undefined, tokens: undefined }),
    argumentNames: undefined,
    // Even without its text, an error decides how a turn or call has ended.
    error: error && (ownString(await failure(), 'message') ?? ''),
    folder: folder && ownString(await lower('SessionStart', { cwd: folder }), 'cwd'),
    branch: branch && ownString(await lower('Git', {}, branchEvent(agent, branch)), 'branch'),
    remote: remote && ownString(await lower('Git', {}, projectEvent(agent, { remote })), 'remote'),
  };
}

async function lowerCall(
  { name = '', input, output, error }: AgentSpan,
  { lower, argumentNames }: Lowering,
) {
  const tool = { tool_name: name, tool_input: toArguments(name, input, argumentNames) };
  const start = await lower('PreToolUse', tool);
  const end = await lower('PostToolUse', { ...tool, tool_response: parseEmbedded(output) });
  return {
    input: start?.args ?? start?.args_redacted,
    output: end?.result ?? end?.result_redacted,
    failure: async () => (await lower('PostToolUseFailure', { ...tool, error }))?.error,
  };
}

async function lowerTurn({ input, output, error }: AgentSpan, { lower }: Lowering) {
  return {
    input: input && (await lower('UserPromptSubmit', { prompt: input }))?.prompt,
    // An empty answer still shows that the turn had one.
    output: output && ((await lower('Stop', { last_assistant_message: output }))?.summary ?? ''),
    failure: async () => (await lower('StopFailure', { error_details: error }))?.error,
  };
}

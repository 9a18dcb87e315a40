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

/** What the capture level keeps. */
export interface Kept {
  readonly keepsUsage: boolean;
  readonly keepsText: boolean;
}

interface Lowering extends Kept {
  readonly lower: Lower;
  readonly argumentNames: Parameters<typeof toArguments>[2];
}

export async function findKept(lower: Lower): Promise<Kept> {
  const turn = await lower('UserPromptSubmit', { prompt: 'a' });
  const call = await lower('PreToolUse', { tool_name: 'a', tool_input: { a: 'a' } });
  return {
    keepsUsage: (await lower('Usage', {})) !== undefined,
    keepsText: (turn?.prompt ?? call?.args ?? call?.args_redacted) !== undefined,
  };
}

export async function lowerSpan(span: AgentSpan, lowering: Lowering): Promise<AgentSpan> {
  const { agent, error, folder, remote } = span;
  const { lower, keepsUsage, keepsText } = lowering;
  // Text that's dropped unread teaches us no secrets, and a later turn's branch could repeat one.
  const branch = keepsText ? span.branch : undefined;
  const lowerTexts = span.role === 'tool' ? lowerCall : lowerTurn;
  const { failure, ...texts } = keepsText ? await lowerTexts(span, lowering) : dropTexts(span);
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

function dropTexts({ role, output }: AgentSpan) {
  const answer = role === 'tool' ? undefined : output && '';
  return { input: undefined, output: answer, failure: () => Promise.resolve(undefined) };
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

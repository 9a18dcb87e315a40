// The GenAI conventions are not stable, so all names are in this file. In each list, the first name
// is the current one of the conventions, which aepkit also writes. Then come older ones, and those
// of OpenInference, the AI SDK and Claude Code.

/** Attributes, by their meaning. */
export const NAMES = {
  operation: ['gen_ai.operation.name', 'openinference.span.kind', 'ai.operationId'],
  session: ['gen_ai.conversation.id', 'session.id', 'ai.telemetry.metadata.sessionId'],
  agentName: ['gen_ai.agent.name', 'agent.name', 'ai.telemetry.functionId'],
  provider: ['gen_ai.provider.name'],
  inputMessages: ['gen_ai.input.messages', 'ai.prompt.messages', 'ai.prompt'],
  outputMessages: ['gen_ai.output.messages'],
  prompt: ['user_prompt'],
  answer: ['ai.response.text', 'llm.output_messages.0.message.content'],
  toolName: ['gen_ai.tool.name', 'tool.name', 'ai.toolCall.name'],
  callId: ['gen_ai.tool.call.id'],
  arguments: ['gen_ai.tool.call.arguments', 'input.value', 'ai.toolCall.args'],
  command: ['full_command'],
  result: ['gen_ai.tool.call.result', 'output.value', 'ai.toolCall.result'],
  responseModel: ['gen_ai.response.model'],
  model: ['gen_ai.request.model', 'llm.model_name', 'ai.model.id'],
  inputTokens: [
    'gen_ai.usage.input_tokens',
    'gen_ai.usage.prompt_tokens',
    'llm.token_count.prompt',
  ],
  outputTokens: [
    'gen_ai.usage.output_tokens',
    'gen_ai.usage.completion_tokens',
    'llm.token_count.completion',
  ],
  cacheReadTokens: [
    'gen_ai.usage.cache_read.input_tokens',
    'llm.token_count.prompt_details.cache_read',
    'ai.usage.inputTokenDetails.cacheReadTokens',
  ],
  cacheWriteTokens: [
    'gen_ai.usage.cache_write.input_tokens',
    'gen_ai.usage.cache_creation.input_tokens',
    'llm.token_count.prompt_details.cache_write',
    'ai.usage.inputTokenDetails.cacheWriteTokens',
  ],
} as const;

/** A key of {@link NAMES}. */
export type Meaning = keyof typeof NAMES;

/**
 * The role of a span. A `chain` is an agent or only one of its steps. `execution` and
 * `permission` are parts of a tool call.
 */
export type Role = 'agent' | 'chain' | 'tool' | 'model' | 'execution' | 'permission';

/** Roles, by the value of the attribute `operation`, or else by the name of the span. */
export const ROLES: ReadonlyMap<string, Role> = new Map([
  ['invoke_agent', 'agent'],
  ['invoke_workflow', 'agent'],
  ['execute_tool', 'tool'],
  ['chat', 'model'],
  ['generate_content', 'model'],
  ['text_completion', 'model'],

  ['AGENT', 'agent'],
  ['CHAIN', 'chain'],
  ['TOOL', 'tool'],
  ['LLM', 'model'],

  ['ai.generateText', 'agent'],
  ['ai.streamText', 'agent'],
  ['ai.generateObject', 'agent'],
  ['ai.streamObject', 'agent'],
  ['ai.toolCall', 'tool'],
  ['ai.generateText.doGenerate', 'model'],
  ['ai.streamText.doStream', 'model'],
  ['ai.generateObject.doGenerate', 'model'],
  ['ai.streamObject.doStream', 'model'],

  ['claude_code.tool.execution', 'execution'],
  ['claude_code.tool.blocked_on_user', 'permission'],
]);

/** Values of `gen_ai.provider.name`, for the models whose name tells it. */
export const PROVIDERS: readonly { readonly models: RegExp; readonly name: string }[] = [
  { models: /^claude-/, name: 'anthropic' },
  { models: /^(?:gpt-|o\d|codex-)/, name: 'openai' },
  { models: /^gemini-/, name: 'gcp.gemini' },
  { models: /^deepseek-/, name: 'deepseek' },
  { models: /^grok-/, name: 'x_ai' },
];

// The GenAI conventions aren't stable, so every name lives in this file. Each list starts with the
// current standard name, which is also the one we write, followed by older names and those used by
// OpenInference, the AI SDK, OpenLLMetry, Pydantic AI, Strands and Claude Code.

/** Attribute names, grouped by meaning. */
export const NAMES = {
  operation: ['gen_ai.operation.name', 'openinference.span.kind', 'ai.operationId'],
  kind: ['traceloop.span.kind', 'llm.request.type'],
  session: [
    'gen_ai.conversation.id',
    'session.id',
    'ai.telemetry.metadata.sessionId',
    'traceloop.association.properties.session_id',
    'traceloop.association.properties.thread_id',
  ],
  agentName: [
    'gen_ai.agent.name',
    'agent.name',
    'ai.telemetry.functionId',
    'traceloop.entity.name',
  ],
  folder: ['process.working_directory'],
  branch: ['vcs.ref.head.name'],
  remote: ['vcs.repository.url.full'],
  provider: ['gen_ai.provider.name'],
  inputMessages: [
    'gen_ai.input.messages',
    'gen_ai.prompt',
    'ai.prompt.messages',
    'ai.prompt',
    'gen_ai.agent.input',
  ],
  outputMessages: ['gen_ai.output.messages', 'gen_ai.completion'],
  graphInput: ['input.value', 'gen_ai.task.input'],
  prompt: ['user_prompt'],
  answer: ['ai.response.text', 'final_result'],
  toolName: ['gen_ai.tool.name', 'tool.name', 'ai.toolCall.name', 'traceloop.entity.name'],
  toolStatus: ['gen_ai.tool.status'],
  callId: ['gen_ai.tool.call.id'],
  arguments: ['gen_ai.tool.call.arguments', 'input.value', 'ai.toolCall.args'],
  command: ['full_command'],
  result: ['gen_ai.tool.call.result', 'output.value', 'ai.toolCall.result'],
  functionInput: ['traceloop.entity.input'],
  functionOutput: ['traceloop.entity.output'],
  /** On a span event. */
  eventContent: ['content', 'message', 'output', 'exception.message'],
  finishReason: ['gen_ai.response.finish_reasons', 'llm.finish_reason', 'ai.response.finishReason'],
  taskStatus: ['gen_ai.task.status'],
  errorType: ['error.type', 'strands.cancellation.type'],
  responseModel: ['gen_ai.response.model'],
  model: ['gen_ai.request.model', 'llm.model_name', 'ai.model.id'],
  inputTokens: [
    'gen_ai.usage.input_tokens',
    'gen_ai.usage.prompt_tokens',
    'llm.token_count.prompt',
    'ai.usage.inputTokens',
    'ai.usage.promptTokens',
  ],
  outputTokens: [
    'gen_ai.usage.output_tokens',
    'gen_ai.usage.completion_tokens',
    'llm.token_count.completion',
    'ai.usage.outputTokens',
    'ai.usage.completionTokens',
  ],
  cacheReadTokens: [
    'gen_ai.usage.cache_read.input_tokens',
    'gen_ai.usage.cache_read_input_tokens',
    'llm.token_count.prompt_details.cache_read',
    'ai.usage.inputTokenDetails.cacheReadTokens',
  ],
  cacheWriteTokens: [
    'gen_ai.usage.cache_write.input_tokens',
    'gen_ai.usage.cache_creation.input_tokens',
    'gen_ai.usage.cache_creation_input_tokens',
    'gen_ai.usage.cache_write_input_tokens',
    'llm.token_count.prompt_details.cache_write',
    'ai.usage.inputTokenDetails.cacheWriteTokens',
  ],
} as const;

export type Meaning = keyof typeof NAMES;

/** Span events whose attributes are treated as the span's own. */
export const DETAIL_EVENTS: ReadonlySet<string> = new Set([
  'gen_ai.client.inference.operation.details',
  'gen_ai.content.prompt',
  'gen_ai.content.completion',
]);

/** Attribute prefixes of flattened lists, capturing the index. The last two are in a message. */
export const FLAT_LISTS = {
  input: /^(?:gen_ai\.prompt|llm\.input_messages)\.(\d{1,9})\.(?:message\.)?/,
  output: /^(?:gen_ai\.completion|llm\.output_messages)\.(\d{1,9})\.(?:message\.)?/,
  parts: /^contents\.(\d{1,9})\.message_content\./,
  calls: /^tool_calls\.(\d{1,9})\.tool_call\.function\./,
} as const;

/**
 * A `step` only groups other spans, and a `chain` can be an agent or a step. `execution` and
 * `permission` are phases of a tool call.
 */
export type Role =
  'agent' | 'chain' | 'step' | 'tool' | 'model' | 'guardrail' | 'execution' | 'permission';

/** Keyed by the `operation` attribute, or else by span name. */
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
  ['GUARDRAIL', 'guardrail'],

  ['ai.generateText', 'agent'],
  ['ai.streamText', 'agent'],
  ['ai.generateObject', 'agent'],
  ['ai.streamObject', 'agent'],
  ['ai.toolCall', 'tool'],
  ['ai.generateText.doGenerate', 'model'],
  ['ai.streamText.doStream', 'model'],
  ['ai.generateObject.doGenerate', 'model'],
  ['ai.streamObject.doStream', 'model'],
  ['agent_step', 'step'],

  ['invoke_graph', 'agent'],
  ['invoke_swarm', 'agent'],
  ['execute_node', 'step'],
  ['execute_agent_loop_cycle', 'step'],
  ['execute_event_loop_cycle', 'step'],

  ['claude_code.tool.execution', 'execution'],
  ['claude_code.tool.blocked_on_user', 'permission'],
]);

/** The name of a chain that's one step of an agent, even if the agent's span never arrives. */
export const NUMBERED_STEP = /^Step \d+$/;

/** After parallel calls, Google's ADK adds a tool span with this name, which isn't a call. */
export const MERGED_CALLS = 'execute_tool (merged)';

/** Keyed by the `kind` attribute. These words are too generic to trust as span names. */
export const KINDS: ReadonlyMap<string, Role> = new Map([
  ['workflow', 'agent'],
  ['agent', 'agent'],
  ['task', 'step'],
  ['tool', 'tool'],
  ['chat', 'model'],
  ['completion', 'model'],
]);

/** How an agent or a request says that it ended. With `calls`, the model asked for tools. */
export type Ending = 'answered' | 'calls' | 'failed' | 'cancelled';

/** Keyed by `findFinishReason`. Any other reason, such as a filter's, is a failure. */
export const ENDINGS: ReadonlyMap<string, Ending> = new Map([
  ['stop', 'answered'],
  ['stopped', 'answered'],
  ['endturn', 'answered'],
  ['stopsequence', 'answered'],
  ['eos', 'answered'],
  ['eostoken', 'answered'],
  ['complete', 'answered'],
  ['completed', 'answered'],
  ['finished', 'answered'],
  // Half an answer is what the program's own limit asks for.
  ['length', 'answered'],
  ['modellength', 'answered'],
  ['maxtokens', 'answered'],
  ['tokenlimitreached', 'answered'],
  ['maxoutputtokens', 'answered'],
  ['toolcall', 'calls'],
  ['toolcalls', 'calls'],
  ['tooluse', 'calls'],
  ['functioncall', 'calls'],
  ['pauseturn', 'calls'],
  ['cancelled', 'cancelled'],
  ['canceled', 'cancelled'],
]);

/** The types of error, without their module, that Python and JavaScript cancel work with. */
export const CANCELLATIONS: ReadonlySet<string> = new Set([
  'CancelledError',
  'KeyboardInterrupt',
  'AbortError',
  'APIUserAbortError',
]);

/** Infers `gen_ai.provider.name` from a model's name. */
export const PROVIDERS: readonly { readonly models: RegExp; readonly name: string }[] = [
  { models: /^claude-/, name: 'anthropic' },
  { models: /^(?:gpt-|o\d|codex-)/, name: 'openai' },
  { models: /^gemini-/, name: 'gcp.gemini' },
  { models: /^deepseek-/, name: 'deepseek' },
  { models: /^grok-/, name: 'x_ai' },
];

// Decides which calls need a person's approval.
import type { ToolOptions } from '@aepkit/emitter';
import type { ModelMessage, ToolSet } from 'ai';

/** A tool call that the model has made, with its validated input. */
export interface RequestedCall {
  readonly toolCallId: string;
  readonly toolName: string;
  readonly input: unknown;
}

/**
 * Which calls wait for a person's approval: all of them, those of the named tools, or those for
 * which a function returns `true` or a question.
 */
export type Ask =
  | true
  | readonly string[]
  | ((call: RequestedCall) => ToolOptions['ask'] | PromiseLike<ToolOptions['ask']>);

/** What the SDK passes to `toolApproval`. */
export interface ApprovalRequest {
  readonly toolCall: RequestedCall;
  readonly tools: ToolSet | undefined;
  readonly toolsContext: unknown;
  readonly messages: ModelMessage[];
}

/** Returns the question for a call, `true` for the default one, or `false` to run it unasked. */
export async function findQuestion(
  ask: Ask,
  request: ApprovalRequest,
): Promise<NonNullable<ToolOptions['ask']>> {
  if (ask === true) return true;
  const { toolCall } = request;
  const question =
    typeof ask === 'function' ? await ask(toolCall) : ask.includes(toolCall.toolName);
  return question === undefined || question === false ? needsApproval(request) : question;
}

/** The SDK ignores a tool's own `needsApproval` once there is a `toolApproval` function. */
async function needsApproval(request: ApprovalRequest): Promise<boolean> {
  const { toolCall, tools, toolsContext, messages } = request;
  const { toolName, toolCallId, input } = toolCall;
  // eslint-disable-next-line @typescript-eslint/no-deprecated -- the SDK still honors it
  const rule = tools?.[toolName]?.needsApproval ?? false;
  if (typeof rule !== 'function') return rule;
  const context = (toolsContext as Record<string, unknown> | undefined)?.[toolName];
  return await rule(input as never, { toolCallId, messages, context: context as never });
}

/** Throws TypeError for a misspelled name, which would let the real tool run unasked. */
export function checkToolNames(ask: Ask | undefined, tools: ToolSet | undefined): void {
  if (typeof ask !== 'object' || tools === undefined) return;
  const unknown = ask.find((name) => !Object.hasOwn(tools, name));
  if (unknown !== undefined) {
    throw new TypeError(
      `ask names "${unknown}", but the tools are: ${Object.keys(tools).join(', ')}`,
    );
  }
}

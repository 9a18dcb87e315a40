// Decides which calls need a person's approval.
import type { ToolOptions } from '@aepkit/emitter';
import type { InferSchema, ModelMessage, ToolSet } from 'ai';

/** A tool call that the model has made, with its validated input. */
export interface RequestedCall<Name extends string = string, Input = unknown> {
  readonly toolCallId: string;
  readonly toolName: Name;
  readonly input: Input;
}

type NameOf<Tools> = keyof Tools & string;
type CallOf<Tools extends ToolSet> = {
  [Name in NameOf<Tools>]: RequestedCall<Name, InferSchema<Tools[Name]['inputSchema']>>;
}[NameOf<Tools>];

/**
 * Which calls need approval: all or none, calls to the named tools, or calls for which a function
 * returns `true` or a question.
 */
export type Ask<Tools extends ToolSet = ToolSet> =
  | boolean
  | readonly NameOf<Tools>[]
  | ((call: CallOf<Tools>) => ToolOptions['ask'] | PromiseLike<ToolOptions['ask']>);

/** What the SDK passes to `toolApproval`. */
export interface ApprovalRequest {
  readonly toolCall: RequestedCall;
  readonly tools: ToolSet | undefined;
  readonly toolsContext: unknown;
  readonly messages: ModelMessage[];
}

/**
 * Returns the question for a call, `true` for the default one, or `false` if it needs no approval.
 */
export async function resolveQuestion(
  ask: Exclude<Ask, false>,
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
  // `ToolSet` erases each tool's context type, so no value would satisfy it.
  return await rule(input, { toolCallId, messages, context: context as never });
}

/** @throws TypeError if a name is misspelled, which would let the real tool run without approval */
export function validateAsk(ask: Ask, tools: ToolSet | undefined): void {
  if (typeof ask === 'boolean' || typeof ask === 'function') return;
  const isList: boolean = Array.isArray(ask);
  if (!isList) {
    throw new TypeError('ask must be a list of tool names, a boolean or a function');
  }
  if (tools === undefined) return;
  const unknownName = ask.find((name) => !Object.hasOwn(tools, name));
  if (unknownName !== undefined) {
    throw new TypeError(
      `ask names "${unknownName}", but the tools are: ${Object.keys(tools).join(', ')}`,
    );
  }
}

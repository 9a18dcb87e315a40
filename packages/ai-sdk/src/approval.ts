// Decides which calls need a person's approval, from `ask` and from the app's own rules.
import type { ToolOptions, ToolQuestion } from '@aepkit/emitter';
import { isPlainObject, own } from '@aepkit/utils';
import {
  asSchema,
  type InferSchema,
  type ModelMessage,
  type SingleToolApprovalFunction,
  type Tool,
  type ToolApprovalConfiguration,
  type ToolApprovalStatus,
  type ToolSet,
} from 'ai';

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

/** Which calls wait for a person. Without either option, the SDK's approvals stay as they are. */
export interface ApprovalOptions<
  Tools extends ToolSet = ToolSet,
  RuntimeContext = Record<string, unknown>,
> {
  /**
   * Calls that wait for a person's approval, besides those of tools with `needsApproval`. Calls
   * that the provider or the browser runs are never asked about, since a denial couldn't stop them.
   *
   * Naming such a tool, or an unknown one, fails the call with a `TypeError`. A history that
   * approves a call that the provider runs fails the turn, so turn off the provider's own approvals
   * for those tools.
   *
   * An Allow is for one call, and another with the same id needs its own. Parallel calls are asked
   * about one at a time, and none runs until all are decided. A call that needs approval is denied
   * at once if the endpoint has no WebSocket, and after 10 seconds if it's down.
   *
   * It also covers a subagent that one of your tools starts. With its own `observe`, the subagent
   * asks in its own session, also about a tool with the same `execute` under another name, and one
   * Allow is enough for both. Without, it asks in this turn, and is denied once that has ended. So
   * if turns share a job queue, wrap each job in `AsyncResource.bind`, or it asks in the wrong one.
   *
   * Otherwise, only the objects in the SDK's `tools` are known, and that set has to be unfrozen if
   * they're frozen. If a tool calls another, it has to pass on the options that it got. Other calls
   * by your own code aren't asked about.
   *
   * In code mode, route calls with `experimental_toolCallers`, and each is judged like a direct
   * one. Raise the sandbox's `timeoutMs`, which withdraws a question after 30 seconds. The model's
   * code only learns that a denied call has failed.
   *
   * @defaultValue false
   */
  readonly ask?: Ask<Tools> | undefined;
  /**
   * The rules that you would otherwise pass to the SDK as `toolApproval`. A denial stands, and
   * `'user-approval'` asks a person. A call in `ask` is asked about even if a rule approves it.
   *
   * A rule for a tool that isn't in `tools` fails the turn, since a renamed tool would otherwise
   * run unapproved. If your tools vary, pass one function for all of them.
   */
  readonly toolApproval?: ToolApprovalConfiguration<Tools, RuntimeContext> | undefined;
}

/** What the SDK passes to `toolApproval`. */
export interface ApprovalRequest {
  readonly toolCall: RequestedCall & { readonly providerExecuted?: boolean | undefined };
  readonly tools: ToolSet | undefined;
  readonly toolsContext: unknown;
  readonly runtimeContext: unknown;
  readonly messages: ModelMessage[];
}

/** A question for a person, or `true` for the default one. */
export type Question = true | string | ToolQuestion;

export type Status = Extract<ToolApprovalStatus, object>;
export type Verdict = Status | { readonly type: 'ask'; readonly question: Question };

const STATUSES: readonly unknown[] = ['not-applicable', 'approved', 'denied', 'user-approval'];

/** Returns the question to ask about a call, or else the status to give the SDK. */
export async function judge(options: ApprovalOptions, request: ApprovalRequest): Promise<Verdict> {
  const { toolCall, tools } = request;
  const tool = own(tools, toolCall.toolName) as Tool | undefined;
  const status = toStatus(await applyRules(options.toolApproval, tool, request));
  const isOurs = toolCall.providerExecuted !== true && tool?.execute !== undefined;
  if (status.type === 'denied' || !isOurs) return status;

  const question = await applyAsk(options.ask ?? false, toolCall);
  if (question !== undefined && question !== false) return { type: 'ask', question };
  return status.type === 'user-approval' ? { type: 'ask', question: true } : status;
}

function applyAsk(
  ask: Ask,
  call: RequestedCall,
): ReturnType<Extract<Ask, (call: never) => unknown>> {
  if (typeof ask === 'boolean') return ask;
  return typeof ask === 'function' ? ask(call) : ask.includes(call.toolName);
}

/** Our `toolApproval` takes the place of these rules, so this must read them as the SDK does. */
async function applyRules(
  rules: ApprovalOptions['toolApproval'],
  tool: Tool | undefined,
  request: ApprovalRequest,
): Promise<ToolApprovalStatus> {
  // `ToolSet` erases the types of inputs and contexts, so no value would satisfy them.
  if (typeof rules === 'function') return await rules(request as never);
  const { toolCall, toolsContext, runtimeContext, messages } = request;
  const { toolName, toolCallId, input } = toolCall;
  const readContext = () => parseContext(tool, own(toolsContext, toolName));

  type Rule = ToolApprovalStatus | SingleToolApprovalFunction<unknown, unknown, unknown> | null;
  const rule = (own(rules, toolName) as Rule) ?? undefined;
  if (typeof rule === 'function') {
    const toolContext = await readContext();
    return await rule(input, { toolCallId, messages, toolContext, runtimeContext });
  }
  if (rule !== undefined) return rule;

  // eslint-disable-next-line @typescript-eslint/no-deprecated -- the SDK still honors it
  const needsApproval = tool?.needsApproval ?? false;
  const isNeeded =
    typeof needsApproval === 'function'
      ? await needsApproval(input, { toolCallId, messages, context: await readContext() })
      : needsApproval;
  return isNeeded ? 'user-approval' : 'not-applicable';
}

/** A rule may rely on a default in the tool's `contextSchema`, such as a spending limit. */
async function parseContext(tool: Tool | undefined, context: unknown): Promise<unknown> {
  if (tool?.contextSchema === undefined) return context;
  const result = await asSchema(tool.contextSchema).validate?.(context);
  if (result?.success === false) throw result.error;
  return result === undefined ? context : result.value;
}

/** @throws TypeError for a misspelled status, which the SDK would take as permission */
function toStatus(result: ToolApprovalStatus = 'not-applicable'): Status {
  const status = typeof result === 'string' ? { type: result } : result;
  if (STATUSES.includes(own(status, 'type'))) return status;
  throw new TypeError(`a rule in toolApproval must give one of: ${STATUSES.join(', ')}`);
}

/** How the SDK hands other tools to a tool, such as code mode's. */
export interface LocalCaller {
  bind: (tools: ToolSet) => Tool;
}

export function findLocalCaller(tool: unknown): LocalCaller | undefined {
  const caller: unknown = own(tool, 'experimental_toolCaller');
  return own(caller, 'type') === 'local' ? (caller as LocalCaller) : undefined;
}

/** Whether a call could need approval or be denied, judging only by its tool. */
export function mayHoldBack(
  { ask = false, toolApproval }: ApprovalOptions,
  call: Pick<RequestedCall, 'toolName'> | undefined,
  tools: ToolSet | undefined,
): boolean {
  // A calling tool's own calls are only checked if our `toolApproval` has seen it.
  if (call === undefined || findLocalCaller(own(tools, call.toolName)) !== undefined) return true;
  const name = call.toolName;
  if (typeof ask === 'function' || typeof toolApproval === 'function') return true;
  const isAsked = typeof ask === 'boolean' ? ask : ask.includes(name);
  const rule = own(toolApproval, name) ?? own(own(tools, name), 'needsApproval') ?? false;
  return isAsked || rule !== false;
}

/**
 * The SDK passes these straight to the provider, without asking `toolApproval`.
 *
 * @throws Error if the history approves a call that the provider runs
 */
export function refuseProviderApprovals(messages: readonly ModelMessage[]): void {
  const approvals = messages
    .flatMap((message) => (message.role === 'tool' ? message.content : []))
    .filter((part) => part.type === 'tool-approval-response');
  if (approvals.some(({ approved, providerExecuted }) => approved && Boolean(providerExecuted))) {
    throw new Error(
      'the history approves a call that the provider would run. With ask or toolApproval, only a call that the model has made in this turn can run',
    );
  }
}

/** @throws TypeError for a mistake that would let a tool run without approval */
export function validateApproval(options: ApprovalOptions, tools: ToolSet | undefined): void {
  const { ask = false, toolApproval = {} } = options;
  if (typeof toolApproval !== 'function' && !isPlainObject(toolApproval)) {
    throw new TypeError('toolApproval must be a function, or an object with a rule for each tool');
  }
  if (typeof toolApproval !== 'function' && tools !== undefined) {
    for (const name of Object.keys(toolApproval)) assertTool('toolApproval', name, tools);
  }
  if (typeof ask === 'boolean' || typeof ask === 'function') return;
  const isList: boolean = Array.isArray(ask);
  if (!isList) {
    throw new TypeError('ask must be a list of tool names, a boolean or a function');
  }
  if (tools === undefined) return;
  for (const name of ask) {
    assertTool('ask', name, tools);
    if (tools[name]?.execute === undefined) {
      throw new TypeError(
        `ask names "${name}", which has no execute function. The provider or the browser runs it, so a denial couldn't stop it`,
      );
    }
  }
}

function assertTool(option: string, name: string, tools: ToolSet): void {
  if (Object.hasOwn(tools, name)) return;
  throw new TypeError(
    `${option} names "${name}", but the tools are: ${Object.keys(tools).join(', ')}. If the tools vary, pass a function`,
  );
}

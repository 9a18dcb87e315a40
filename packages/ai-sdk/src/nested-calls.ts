// A tool can call other tools, as in code mode or through a subagent, and no setting or hook of the
// SDK sees those calls. So we wrap the app's tools. They work as before outside of a turn that we
// guard, since the app may also use them elsewhere.
import { own } from '@aepkit/utils';
import type { ModelMessage, Tool, ToolExecutionOptions, ToolSet } from 'ai';

import {
  type ApprovalRequest,
  findLocalCaller,
  type LocalCaller,
  mayHoldBack,
} from './approval.js';
import {
  findRunningGuard,
  type Guard,
  type NestedCall,
  toDenialError,
  unwrapped,
} from './guard.js';

type Execute = (input: unknown, options: ToolExecutionOptions<unknown>) => unknown;
type OnInput = (options: ToolExecutionOptions<unknown>) => unknown;

const wrapped = new WeakSet<LocalCaller | OnInput>();
/** The SDK binds a caller anew for each step, so a bound tool belongs to one turn. */
const boundTools = new WeakSet<object>();
/** By bound tool, and by the `messages` that a step's tools get. */
const guards = new WeakMap<object, Guard>();

/** Prepares a turn's tools for its guard. */
export function wrapTools({ rules, turn: { tools = {} } }: Guard): void {
  for (const [toolName, given] of Object.entries(tools)) {
    const isCopied = Object.isFrozen(given) && Reflect.set(tools, toolName, { ...given });
    const tool = (isCopied ? tools[toolName] : given) as Tool;
    const caller = findLocalCaller(tool);
    const isHeld = rules.some(({ options }) => mayHoldBack(options, { toolName }, tools));
    if (caller !== undefined) wrapCaller(caller);
    else if (isHeld) wrapExecute(tool);
    if (tool.execute !== undefined) watchSignal(tool);
  }
}

export function guardStep(guard: Guard, messages: ModelMessage[]): void {
  guards.set(messages, guard);
}

/**
 * Holds the calls that a requested call will make to the same rules as the model's own. Returns
 * `false` if the SDK has given it tools in some way that we don't know.
 */
export function guardNestedCalls(guard: Guard, request: ApprovalRequest): boolean {
  const { toolCall, tools, ...context } = request;
  if (guard.own !== undefined) guard.own.context = context;
  const declared = own(guard.turn.tools, toolCall.toolName);
  const tool = own(tools, toolCall.toolName) as object;
  if (!boundTools.has(tool)) return tool === declared || findLocalCaller(declared) === undefined;
  guards.set(tool, guard);
  return true;
}

/** This is the only callback that shows us the app's `abortSignal` before a person is asked. */
function watchSignal(tool: Tool): void {
  const previous = tool.onInputAvailable as OnInput | undefined;
  if (previous !== undefined && wrapped.has(previous)) return;
  const onInput: OnInput = function (this: unknown, options) {
    guards.get(options.messages)?.turn.follow(options.abortSignal);
    return previous?.call(this, options);
  };
  wrapped.add(onInput);
  Reflect.set(tool, 'onInputAvailable', onInput);
}

/** Covers the tools that the SDK hands to a caller, whatever options that calls them with. */
function wrapCaller(caller: LocalCaller): void {
  if (wrapped.has(caller)) return;
  const bind = caller.bind.bind(caller);
  caller.bind = (tools) => {
    const bound = {};
    const guarded = Object.entries(tools).map(([name, tool]) => [
      name,
      copyGuarded(name, tool as Tool, () => guards.get(bound) ?? findRunningGuard()),
    ]);
    boundTools.add(bound);
    watchSignal(Object.assign(bound, bind(Object.fromEntries(guarded) as ToolSet)));
    return bound as Tool;
  };
  wrapped.add(caller);
}

function copyGuarded(toolName: string, tool: Tool, findGuard: () => Guard | undefined): Tool {
  const run = tool.execute?.bind(tool);
  if (run === undefined) return tool;
  const execute: Execute = (input, options) => {
    const guard = findGuard();
    return guard === undefined
      ? run(input, options)
      : lastOutput(runGuarded(guard, { toolName, execute: tool.execute }, run, input, options));
  };
  // A sandbox refuses such a tool, since it can't ask. We can.
  const get = () => (findGuard() === undefined ? own(tool, 'needsApproval') : undefined);
  return Object.defineProperty({ ...tool, execute }, 'needsApproval', { get });
}

/** Covers a tool that a subagent has too, or that another calls with the options that it got. */
function wrapExecute(tool: Tool): void {
  if (tool.execute === undefined || unwrapped.has(tool.execute)) return;
  // Unlike a new function, a proxy leaves the spies in an app's tests intact.
  const execute: Execute = new Proxy(tool.execute as Execute, {
    apply(target, self: unknown, args: Parameters<Execute>): unknown {
      const [input, options] = args;
      const run: Execute = (...given) => Reflect.apply(target, self, given);
      const messages = own(options, 'messages') as object | undefined;
      const guard = messages && (guards.get(messages) ?? findRunningGuard());
      if (messages === undefined || guard === undefined) return run(...args);

      options.abortSignal?.throwIfAborted();
      const { toolCallId } = options;
      if (guard.turn.isRunning({ toolCallId, input }, execute)) return run(...args);
      const outputs = runGuarded(guard, { execute }, run, input, options);
      // A subagent's SDK shows a tool's progress, but a calling tool expects a promise.
      const isStreamed =
        !guards.has(messages) && target.constructor.name === 'AsyncGeneratorFunction';
      return isStreamed ? outputs : lastOutput(outputs);
    },
  });
  unwrapped.set(execute, tool.execute);
  Reflect.set(tool, 'execute', execute);
}

async function* runGuarded(
  guard: Guard,
  tool: Pick<NestedCall, 'toolName' | 'execute'>,
  run: Execute,
  ...args: Parameters<Execute>
): AsyncGenerator {
  const { turn } = guard;
  const [input, { toolCallId, abortSignal, messages }] = args;
  const execute = () => lastOutput(run(...args));
  const { verdict, toolCall } = await guard.judge({ ...tool, toolCallId, input });
  // A subagent may outlive the turn, and its harmless calls aren't the turn's to report.
  const isDelegated = tool.toolName === undefined && guards.get(messages) !== guard;
  const isHarmless = verdict.type !== 'ask' && verdict.type !== 'denied';
  if (isHarmless && (isDelegated || toolCall.toolName === '')) {
    yield* toOutputs(run(...args));
    return;
  }

  if (verdict.type === 'denied') turn.deny(toolCall);
  const status =
    verdict.type === 'ask' ? await turn.ask(toolCall, verdict.question, abortSignal) : verdict;
  if (status.type === 'denied') throw toDenialError(status);
  yield await turn.runNested(toolCall, tool.execute, execute, abortSignal);
}

/** A tool that streams its progress ends with its result. */
async function* toOutputs(output: unknown): AsyncGenerator {
  if (Symbol.asyncIterator in Object(output)) yield* output as AsyncIterable<unknown>;
  else yield await output;
}

async function lastOutput(output: unknown): Promise<unknown> {
  let last: unknown;
  for await (last of toOutputs(output));
  return last;
}

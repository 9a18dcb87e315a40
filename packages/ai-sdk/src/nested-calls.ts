// A tool can call other tools, as in code mode, and no setting or hook of the SDK sees those calls.
// So we wrap the app's tools. They work as before outside of a step that we guard, since the app
// may also use them elsewhere.
import { own } from '@aepkit/utils';
import type { Tool, ToolExecutionOptions, ToolSet } from 'ai';

import {
  type ApprovalOptions,
  type ApprovalRequest,
  findLocalCaller,
  judge,
  type LocalCaller,
  mayHoldBack,
} from './approval.js';
import type { Turn } from './turn.js';

interface Guard {
  readonly turn: Turn;
  readonly options: ApprovalOptions;
  readonly request: ApprovalRequest;
}

type Execute = (input: unknown, options: ToolExecutionOptions<unknown>) => unknown;

const wrapped = new WeakSet<LocalCaller | Execute>();
/** The SDK binds a caller anew for each step, so a bound tool belongs to one turn. */
const boundTools = new WeakSet<object>();
/** By bound tool, and by the `messages` that a step's tools get. */
const guards = new WeakMap<object, Guard>();

/** Prepares tools for {@link guardNestedCalls}. */
export function wrapTools(options: ApprovalOptions, tools: ToolSet | undefined): void {
  for (const [toolName, tool] of Object.entries(tools ?? {})) {
    const caller = findLocalCaller(tool);
    if (caller !== undefined) wrapCaller(caller);
    else if (mayHoldBack(options, { toolName }, tools)) wrapExecute(tool as Tool);
  }
}

/**
 * Holds the calls that a requested call will make to the same rules as the model's own. Returns
 * `false` if the SDK has given it tools in some way that we don't know.
 */
export function guardNestedCalls(
  turn: Turn,
  options: ApprovalOptions,
  request: ApprovalRequest,
): boolean {
  const { toolCall, tools, messages } = request;
  const guard = { turn, options, request };
  guards.set(messages, guard);
  const declared = own(turn.tools, toolCall.toolName);
  const tool = own(tools, toolCall.toolName) as object;
  if (!boundTools.has(tool)) return tool === declared || findLocalCaller(declared) === undefined;
  guards.set(tool, guard);
  return true;
}

/** Covers the tools that the SDK hands to a caller, whatever options that calls them with. */
function wrapCaller(caller: LocalCaller): void {
  if (wrapped.has(caller)) return;
  const bind = caller.bind.bind(caller);
  caller.bind = (tools) => {
    const bound = {};
    const guarded = Object.entries(tools).map(([name, tool]) => [
      name,
      copyGuarded(name, tool as Tool, () => guards.get(bound)),
    ]);
    boundTools.add(bound);
    return Object.assign(bound, bind(Object.fromEntries(guarded) as ToolSet));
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
      : runGuarded(guard, toolName, run, input, options);
  };
  // A sandbox refuses such a tool, since it can't ask. We can.
  const get = () => (findGuard() === undefined ? own(tool, 'needsApproval') : undefined);
  return Object.defineProperty({ ...tool, execute }, 'needsApproval', { get });
}

/** Covers a tool that the app has handed to another itself, if that passes its options on. */
function wrapExecute(tool: Tool): void {
  if (tool.execute === undefined || wrapped.has(tool.execute)) return;
  // Unlike a new function, a proxy leaves the spies in an app's tests intact.
  const execute: Execute = new Proxy(tool.execute as Execute, {
    apply(target, self: unknown, args: Parameters<Execute>): unknown {
      const [input, options] = args;
      const run: Execute = (...given) => Reflect.apply(target, self, given);
      const guard = guards.get(own(options, 'messages') as object);
      if (guard === undefined) return run(...args);
      const { turn } = guard;
      const tools = Object.entries(turn.tools ?? {});
      const names = tools.filter(([, each]) => each.execute === execute).map(([name]) => name);
      const { toolCallId } = options;
      const isCleared = names.some((toolName) => turn.isRunning({ toolCallId, toolName, input }));
      const [name] = names;
      return isCleared || name === undefined
        ? run(...args)
        : runGuarded(guard, name, run, input, options);
    },
  });
  wrapped.add(execute);
  // This leaves a frozen tool alone.
  Reflect.set(tool, 'execute', execute);
}

async function runGuarded(
  { turn, options, request }: Guard,
  toolName: string,
  run: Execute,
  ...args: Parameters<Execute>
): Promise<unknown> {
  const [input, { toolCallId, abortSignal }] = args;
  const toolCall = { toolCallId, toolName, input };
  // The step's own tools lack any that are hidden from the model.
  const verdict = await judge(options, { ...request, tools: turn.tools, toolCall });
  if (verdict.type === 'denied') turn.deny(toolCall);
  const status =
    verdict.type === 'ask' ? await turn.ask(toolCall, verdict.question, abortSignal) : verdict;
  if (status.type === 'denied') throw new Error(status.reason ?? 'this call was denied');
  return await turn.runNested(toolCall, () => lastOutput(run(...args)), abortSignal);
}

/** A tool that streams its progress ends with its result. */
async function lastOutput(output: unknown): Promise<unknown> {
  if (!(Symbol.asyncIterator in Object(output))) return await output;
  let last: unknown;
  for await (last of output as AsyncIterable<unknown>);
  return last;
}

// In code mode, the SDK hands tools to a calling tool, which runs them without `toolApproval`. No
// setting or hook sees those calls, so we step in where the tools are handed over: the caller's
// `bind`.
import { own } from '@aepkit/utils';
import type { Tool, ToolExecutionOptions, ToolSet } from 'ai';

/** Decides on a call that another tool makes, and runs it if it may. */
export type Gate = (
  toolCall: { readonly toolCallId: string; readonly toolName: string; readonly input: unknown },
  execute: () => Promise<unknown>,
  signal: AbortSignal | undefined,
) => Promise<unknown>;

interface LocalCaller {
  bind: (tools: ToolSet) => Tool;
}

const wrappedCallers = new WeakSet<LocalCaller>();
/** The SDK binds a caller anew for each step, so a bound tool belongs to one turn. */
const bindings = new WeakMap<Tool, { gate?: Gate }>();

function findLocalCaller(tool: unknown): LocalCaller | undefined {
  const caller: unknown = own(tool, 'experimental_toolCaller');
  return own(caller, 'type') === 'local' ? (caller as LocalCaller) : undefined;
}

export const isToolCaller = (tool: unknown): boolean => findLocalCaller(tool) !== undefined;

/**
 * Prepares the calling tools among these for {@link setGate}. Without a gate they work as before,
 * since the app may also use them in calls that we don't observe.
 */
export function wrapToolCallers(tools: ToolSet | undefined): void {
  for (const tool of Object.values(tools ?? {})) {
    const caller = findLocalCaller(tool);
    if (caller === undefined || wrappedCallers.has(caller)) continue;
    const bind = caller.bind.bind(caller);
    caller.bind = (given) => {
      const binding = {};
      const gated = Object.entries(given).map(([name, each]) => [
        name,
        withGate(name, each as Tool, binding),
      ]);
      const bound = { ...bind(Object.fromEntries(gated) as ToolSet) };
      bindings.set(bound, binding);
      return bound;
    };
    wrappedCallers.add(caller);
  }
}

/**
 * Sends the calls of a step's tool through a gate. Returns `false` if the SDK has given it tools in
 * some way that we don't know.
 *
 * @param declared the tool as the app wrote it
 */
export function setGate(tool: Tool | undefined, declared: unknown, gate: Gate): boolean {
  const binding = tool && bindings.get(tool);
  if (binding !== undefined) binding.gate = gate;
  return binding !== undefined || tool === declared || !isToolCaller(declared);
}

function withGate(toolName: string, tool: Tool, binding: { readonly gate?: Gate }): Tool {
  const run = tool.execute?.bind(tool);
  if (run === undefined) return tool;
  const execute = (input: unknown, options: ToolExecutionOptions<unknown>): unknown => {
    if (binding.gate === undefined) return run(input, options);
    const toolCall = { toolCallId: options.toolCallId, toolName, input };
    return binding.gate(toolCall, () => lastOutput(run(input, options)), options.abortSignal);
  };
  return { ...tool, execute };
}

/** A tool that streams its progress ends with its result. */
async function lastOutput(output: unknown): Promise<unknown> {
  if (!(Symbol.asyncIterator in Object(output))) return await output;
  let last: unknown;
  for await (last of output as AsyncIterable<unknown>);
  return last;
}

// Some programs also run another agent's hooks, usually Claude Code's, so the command line doesn't
// identify the caller. Nor does the environment, since one agent can run inside another's terminal.
// Only the payload does.
import type { IsCaller } from '@aepkit/adapter-kit';
import { ADAPTERS } from '@aepkit/adapters';
import { isObject, ownString } from '@aepkit/utils';

/** A program that runs another agent's hooks. It only has a `name` if it has an adapter. */
interface ForeignCaller {
  readonly name?: string;
  readonly isCaller: IsCaller | undefined;
}

/** Calls from these programs would create empty sessions, or be counted as lost. */
const UNSUPPORTED_CALLERS: readonly ForeignCaller[] = [
  // Droid offers to copy Claude Code's hooks.
  {
    isCaller: (payload) =>
      /[\\/]\.factory[\\/]sessions[\\/]/.test(ownString(payload, 'transcript_path') ?? ''),
  },
  // Grok Build runs Claude Code's and Cursor's hooks.
  { isCaller: (payload) => 'hookEventName' in payload && 'workspaceRoot' in payload },
];

const callerCache = new Map<string, Promise<readonly ForeignCaller[]>>();

/**
 * Returns the agent that made a hook call. Undefined means that the caller has no adapter, and that
 * the call should be dropped.
 *
 * @param hooksOf the agent named on the hook's command line
 */
export async function findCaller(hooksOf: string, payload: unknown): Promise<string | undefined> {
  if (!isObject(payload)) return hooksOf;
  const callers = callerCache.get(hooksOf) ?? loadForeignCallers(hooksOf);
  callerCache.set(hooksOf, callers);
  const caller = (await callers).find(({ isCaller }) => isCaller?.(payload));
  return caller === undefined ? hooksOf : caller.name;
}

/** Returns whether an agent also runs other agents' hooks, so its calls may arrive twice. */
export function runsForeignHooks(agent: string): boolean {
  return ADAPTERS.some(({ name, runsHooksOf }) => name === agent && runsHooksOf !== undefined);
}

async function loadForeignCallers(hooksOf: string): Promise<readonly ForeignCaller[]> {
  const callers = ADAPTERS.filter(({ runsHooksOf }) => runsHooksOf?.includes(hooksOf)).map(
    async ({ name, load }) => ({ name, isCaller: (await load()).isCaller }),
  );
  return [...(await Promise.all(callers)), ...UNSUPPORTED_CALLERS];
}

// Some programs also run the hooks in the settings of another agent, mostly those of Claude Code.
// So the command line of a hook does not say who calls. The environment does not say it either: one
// agent can run in the terminal of another. Only the payload does.
import type { IsCaller } from '@aepkit/adapter-kit';
import { ADAPTERS } from '@aepkit/adapters';
import { isObject, ownString } from '@aepkit/utils';

/** A program that runs the hooks of another agent. It has no `name` if it has no adapter. */
interface Guest {
  readonly name?: string;
  readonly isCaller: IsCaller | undefined;
}

/** Programs without an adapter. Their calls would make empty sessions, or count as lost. */
const WITHOUT_ADAPTER: readonly Guest[] = [
  // Droid offers to copy the hooks of Claude Code.
  {
    isCaller: (payload) =>
      /[\\/]\.factory[\\/]sessions[\\/]/.test(ownString(payload, 'transcript_path') ?? ''),
  },
  // Grok Build runs those of Claude Code and Cursor.
  { isCaller: (payload) => 'hookEventName' in payload && 'workspaceRoot' in payload },
];

const guests = new Map<string, Promise<readonly Guest[]>>();

/**
 * Returns the name of the agent that has made a hook call. Undefined if it is a program without an
 * adapter: drop that call.
 *
 * @param hooksOf the agent that the command line of the hook names
 */
export async function findCaller(hooksOf: string, payload: unknown): Promise<string | undefined> {
  if (!isObject(payload)) return hooksOf;
  const loading = guests.get(hooksOf) ?? loadGuests(hooksOf);
  guests.set(hooksOf, loading);
  const guest = (await loading).find(({ isCaller }) => isCaller?.(payload));
  return guest === undefined ? hooksOf : guest.name;
}

/** Returns whether an agent also runs the hooks of others, so that its calls can come twice. */
export function runsForeignHooks(agent: string): boolean {
  return ADAPTERS.some(({ name, runsHooksOf }) => name === agent && runsHooksOf !== undefined);
}

async function loadGuests(hooksOf: string): Promise<readonly Guest[]> {
  const loading = ADAPTERS.filter(({ runsHooksOf }) => runsHooksOf?.includes(hooksOf)).map(
    async ({ name, load }) => ({ name, isCaller: (await load()).isCaller }),
  );
  return [...(await Promise.all(loading)), ...WITHOUT_ADAPTER];
}

import { describeProblem, hookStatus, installHooks } from '../src/hooks.js';

/** Connects an agent. Returns the reasons why its hooks do not work yet. */
export async function connect(agent: string, program: string): Promise<readonly string[]> {
  await installHooks(agent, { program });
  const { problems } = await hookStatus(agent);
  return problems.map(describeProblem);
}

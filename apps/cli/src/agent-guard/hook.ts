// With `aep hook`, an agent could add a prompt to any session, and a handoff would pass it on as
// the person's own words. Installed hooks have their own program, which no rule for `aep` covers.
// This is an entry of its own, because `aep hook` doesn't load the rest of the program.
import { findRunningAgent } from '@aepkit/agents/running-agent';

/** Returns whether `aep hook` may run. If not, it reports why. */
export function admitHook(): boolean {
  const agent = findRunningAgent();
  if (agent === undefined) return true;
  process.stderr.write(
    `aep: run-by-agent: only a person may run aep hook, and ${agent.title} has started this command (${agent.evidence}). ` +
      "If it's in your agent's settings, replace it by running: aep agents connect\n",
  );
  // Don't exit with an error: if this is a handwritten hook, some agents would block the tool call.
  return false;
}

import { STARTED_BY_AEPKIT } from '@aepkit/agents/hook-client/protocol';
import { findRunningAgent, type RunningAgent } from '@aepkit/agents/running-agent';

/** Returns the agent that ran this command, if any. */
export function findAgent(): RunningAgent | undefined {
  // Hooks start the collector this way, with no flag but the user's settings file.
  const isAutostart =
    process.argv0 === STARTED_BY_AEPKIT &&
    /^collector(?:\0--config\0[^\0]+)?$/.test(process.argv.slice(2).join('\0'));
  return isAutostart ? undefined : findRunningAgent();
}

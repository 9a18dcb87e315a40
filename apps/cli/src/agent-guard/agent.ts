import { findRunningAgent, type RunningAgent } from '@aepkit/agents/running-agent';
import { STARTED_BY_AEPKIT } from '@aepkit/hook-client/protocol';

/** Returns the agent that has chosen this command line. */
export function findAgent(): RunningAgent | undefined {
  return process.argv0 === STARTED_BY_AEPKIT ? undefined : findRunningAgent();
}

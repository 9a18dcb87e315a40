import { type Quota, rankByQuota } from '@aepkit/activity';

import { startableAgents } from '../data/launch.js';
import { limits } from '../data/limits.js';
import { minute } from '../data/live.js';

/** Ranks the agents that can be started by their remaining quota. */
export function rankAgents(): Quota[] {
  return rankByQuota(startableAgents.value, limits.value?.agents ?? [], minute.value);
}

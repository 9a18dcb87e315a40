// The file in which figures and warnings outlast a restart. It has only numbers and ids.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';

import { checkLimits, type UsageLimit } from '@aepkit/adapter-kit';
import { ignoreErrors } from '@aepkit/utils';
import { replaceFile } from '@aepkit/utils/files';

import type { GaugeState } from './gauge-store.js';

const FILE = 'limits.json';
const EMPTY: GaugeState = { agents: [], sessions: [] };

/** Writes the file. Rejects with the error of the file system. */
export function saveGauges(data: string, state: GaugeState): Promise<void> {
  return replaceFile(join(data, FILE), JSON.stringify(state));
}

/** Reads the file. It counts as empty if it is missing or damaged. */
export async function loadGauges(data: string): Promise<GaugeState> {
  const text = await readFile(join(data, FILE), 'utf8').catch(() => '');
  return ignoreErrors(() => check(JSON.parse(text) as GaugeState)) ?? EMPTY;
}

/** Throws a TypeError if a list is missing. */
function check({ agents, sessions }: GaugeState): GaugeState {
  return {
    agents: agents.filter(({ agent, limits }) => isValid(agent, limits)),
    sessions: sessions.filter(({ agent, gauges }) => isValid(agent, gauges.limits)),
  };
}

function isValid(agent: unknown, limits: readonly UsageLimit[]): boolean {
  return typeof agent === 'string' && checkLimits(limits).length === limits.length;
}

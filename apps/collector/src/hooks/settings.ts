import { resolve } from 'node:path';

import { collectorSettings, type CollectorValues } from '@aepkit/config';
import { EndpointError, explained } from '@aepkit/endpoint';
import { captureOptions } from '@aepkit/hook-client/protocol';
import { errorCode } from '@aepkit/utils/files';

/**
 * Default and maximum of the setting `hold`: how long a permission prompt waits for an answer in
 * aepkit, in seconds.
 */
const MAX_WAIT_S = 3600;

/** Returns the options of adapters. Throws EndpointError `config-unreadable`. */
export function captureOf(values: CollectorValues): ReturnType<typeof captureOptions> {
  // Only errors of the file system have a code, and `redact-file` is the only file that
  // `captureOptions` reads.
  const reasonOf = (error: Error): string =>
    errorCode(error) === undefined ? error.message : `cannot read redact-file: ${error.message}`;
  return explained('config-unreadable', 'invalid setting', () => captureOptions(values), reasonOf);
}

/** Settings of capture. They can change while the collector runs. */
export const CAPTURE_KEYS = [
  'capture',
  'capture-category',
  'redact-env',
  'redact-file',
  'redact-prefix',
  'redact-home',
  'redact-pii',
] as const;

/** Returns the settings of capture as environment variables, for hook commands. */
export function captureVariables(
  values: Pick<CollectorValues, (typeof CAPTURE_KEYS)[number]>,
): Readonly<Record<string, string>> {
  const file = values['redact-file'];
  const given = { ...values, 'redact-file': file === undefined ? '' : resolve(file) };
  return Object.fromEntries(
    CAPTURE_KEYS.map((key) => [collectorSettings[key].env, String(given[key])]),
  );
}

/**
 * Returns how long questions of each agent may wait, in milliseconds. Agents with 0 seconds are
 * left out. An item of `hold` is a number of seconds for every agent, or `agent=seconds`. A later
 * item beats an earlier one. Throws EndpointError `config-unreadable`.
 */
export function approvalTimes(
  items: readonly string[],
  agents: readonly string[],
): ReadonlyMap<string, number> {
  const times = new Map<string, number>(agents.map((agent) => [agent, MAX_WAIT_S * 1000]));
  for (const item of items) {
    const [, agent, seconds] = /^(?:([^=]+)=)?(\d{1,4})$/.exec(item) ?? [];
    if (seconds === undefined || Number(seconds) > MAX_WAIT_S) {
      throw new EndpointError(
        'config-unreadable',
        `invalid hold ${JSON.stringify(item)}: use seconds (0 to ${MAX_WAIT_S}) or agent=seconds, such as ${agents[0] ?? 'agent'}=55`,
      );
    }
    if (agent !== undefined && !agents.includes(agent)) {
      throw new EndpointError(
        'config-unreadable',
        `invalid hold ${JSON.stringify(item)}: the agents are ${agents.join(', ')}`,
      );
    }
    for (const name of agent === undefined ? agents : [agent]) {
      times.set(name, Number(seconds) * 1000);
    }
  }
  return new Map([...times].filter(([, ms]) => ms > 0));
}

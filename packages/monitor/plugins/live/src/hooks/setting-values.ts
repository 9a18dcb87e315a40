import { resolve } from 'node:path';

import type { Ceilings } from '@aepkit/adapter-kit';
import { variableName } from '@aepkit/config';
import { EndpointError, wrapErrors } from '@aepkit/endpoint';
import type { Capture } from '@aepkit/envelope';
import { captureOptions, parseCeilings } from '@aepkit/hook-client/protocol';
import { errorCode } from '@aepkit/utils/files';

import { captureSettings, type HookValues } from './settings.js';

/**
 * Default and maximum of the setting `hold`: how long a permission prompt waits for an answer in
 * aepkit, in seconds.
 */
const MAX_WAIT_S = 3600;

/** Returns the options of adapters. Throws EndpointError `config-unreadable`. */
export function loadCapture(values: HookValues): ReturnType<typeof captureOptions> {
  // Only errors of the file system have a code, and `redact-file` is the only file that
  // `captureOptions` reads.
  const describe = (error: Error): string =>
    errorCode(error) === undefined ? error.message : `cannot read redact-file: ${error.message}`;
  return wrapErrors('config-unreadable', 'invalid setting', () => captureOptions(values), describe);
}

/** Returns the capture levels of the settings, or those with `level` in place of `capture`. */
export function findLevels(values: HookValues, level: Capture | undefined): Ceilings {
  return parseCeilings({ ...values, capture: level ?? values.capture });
}

/** Returns the settings of capture as environment variables, for hook commands. */
export function captureVariables(values: HookValues): Readonly<Record<string, string>> {
  const file = values['redact-file'];
  const given: Readonly<Record<string, unknown>> = {
    ...values,
    'redact-file': file === undefined ? '' : resolve(file),
  };
  const variables = Object.keys(captureSettings).map(
    (setting) => [variableName(setting), String(given[setting])] as const,
  );
  return Object.fromEntries(variables);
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

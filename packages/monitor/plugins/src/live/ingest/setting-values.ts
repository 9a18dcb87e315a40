import { resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';

import { captureOptions, type CaptureSettings } from '@aepkit/agents/hook-client/protocol';
import { variableName } from '@aepkit/config/internal';
import { EndpointError } from '@aepkit/endpoint';
import { wrapErrors } from '@aepkit/endpoint/internal';

import type { HookValues } from './settings.js';

/** Both the default and the maximum of the `hold` setting. */
const MAX_WAIT_S = 3600;

/** @throws {@link EndpointError} `config-unreadable` if a capture setting is invalid. */
export function loadCapture(values: HookValues): ReturnType<typeof captureOptions> {
  return wrapErrors('config-unreadable', 'invalid setting', () => captureOptions(values));
}

/** A hook command reads `redact-file` itself, so its secrets are never saved anywhere else. */
type SettingName = Exclude<keyof CaptureSettings, 'fileSecrets'>;

/** Converts the capture settings to environment variables for hook commands. */
export function captureVariables(values: HookValues): Readonly<Record<string, string>> {
  const file = values['redact-file'];
  const settings: Record<SettingName, string | boolean | readonly string[]> = {
    capture: values.capture,
    'capture-category': values['capture-category'],
    'redact-env': values['redact-env'],
    'redact-file': file === undefined ? '' : resolve(file),
    'redact-prefix': values['redact-prefix'],
    'redact-pattern': values['redact-pattern'].join('\n'),
    'redact-home': values['redact-home'],
    'redact-pii': values['redact-pii'],
  };
  return Object.fromEntries(
    Object.entries(settings).map(([key, value]) => [variableName(key), String(value)]),
  );
}

/** Whether hook commands would be given the same settings. */
export function isSameForCommands(a: HookValues, b: HookValues): boolean {
  return a.autostart === b.autostart && isDeepStrictEqual(captureVariables(a), captureVariables(b));
}

/**
 * Parses the `hold` setting into each agent's maximum wait in milliseconds, omitting agents set to
 * 0. An item is either `seconds` for all agents or `agent=seconds`, and later items win.
 * @throws {@link EndpointError} `config-unreadable` if an item is invalid.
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

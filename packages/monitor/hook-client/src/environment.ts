// Reads the variables of an agent. They are those of the collector, but we do not use
// `@aepkit/config`: the agent waits for this process.
import type { CaptureSettings } from './protocol/capture-options.js';

/** Environment of a process. */
export type Environment = Readonly<Record<string, string | undefined>>;

/** Variables with which the environment of an agent limits nothing. */
export const NO_LIMITS: Environment = { AEP_CAPTURE: 'full', AEP_REDACT_PII: 'false' };

/**
 * Variables that a request cannot pass on to the collector. `launch.sh` in `@aepkit/agents` has the
 * same list.
 */
const HOOK_ONLY_SETTINGS = [
  'AEP_CAPTURE_CATEGORY',
  'AEP_REDACT_ENV',
  'AEP_REDACT_FILE',
  'AEP_REDACT_PREFIX',
  'AEP_REDACT_HOME',
];

/**
 * Returns whether the agent's environment sets a limit other than `AEP_CAPTURE=redacted`. The hook
 * command leaves only that one to the collector, in the header `aep-capture`. `launch.sh` cannot
 * reduce a call, so it also sends `none` and `metadata` in that header.
 */
export function mustReduce(env: Environment): boolean {
  const { capture, 'redact-pii': redactsPii } = readCaptureSettings({ ...NO_LIMITS, ...env });
  return (
    !['redacted', 'full'].includes(capture) ||
    redactsPii ||
    HOOK_ONLY_SETTINGS.some((name) => name in env)
  );
}

/** Returns the variables that are not empty. An empty one counts as unset. */
export function withoutEmpty(env: Environment): Environment {
  return Object.fromEntries(Object.entries(env).filter(([, value]) => value !== ''));
}

/** Returns the capture settings in an environment, unchecked. */
export function readCaptureSettings(env: Environment): CaptureSettings {
  return {
    capture: env.AEP_CAPTURE ?? 'default',
    'capture-category': splitList(env.AEP_CAPTURE_CATEGORY),
    'redact-env': splitList(env.AEP_REDACT_ENV),
    'redact-file': env.AEP_REDACT_FILE,
    'redact-prefix': splitList(env.AEP_REDACT_PREFIX),
    'redact-home': splitList(env.AEP_REDACT_HOME),
    'redact-pii': !['false', '0', 'no', 'off'].includes((env.AEP_REDACT_PII ?? '').toLowerCase()),
  };
}

function splitList(text = ''): string[] {
  return text
    .split(',')
    .map((item) => item.trim())
    .filter((item) => item !== '');
}

/** Returns the integer in a variable, or undefined if it is missing or out of range. */
export function parseInteger(
  text: string | undefined,
  min: number,
  max: number,
): number | undefined {
  const value = text === undefined || !/^\d{1,16}$/.test(text) ? NaN : Number(text);
  return value >= min && value <= max ? value : undefined;
}

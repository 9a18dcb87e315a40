// Reads settings from the agent's environment. They're the same variables as the monitor's, but
// loading `@aepkit/config` would keep the agent waiting.
import { splitPatterns } from '@aepkit/config/internal/redaction';
import { expandHome } from '@aepkit/utils/files';

import type { CaptureSettings } from './protocol/capture-options.js';

export type Environment = Readonly<Record<string, string | undefined>>;

/** The values that impose no limits beyond the monitor's own. */
export const NO_LIMITS: Environment = { AEP_CAPTURE: 'full', AEP_REDACT_PII: 'false' };

/** Settings that a request can't forward. Keep in sync with `launch.sh` in `@aepkit/agents`. */
const HOOK_ONLY_SETTINGS = [
  'AEP_CAPTURE_CATEGORY',
  'AEP_REDACT_ENV',
  'AEP_REDACT_FILE',
  'AEP_REDACT_PREFIX',
  'AEP_REDACT_PATTERN',
  'AEP_REDACT_HOME',
];

/**
 * Returns whether the agent's environment sets any limit other than `AEP_CAPTURE=redacted`, the
 * only one that the hook command delegates to the monitor through the `aep-capture` header.
 * (`launch.sh` can't reduce a call, so it sends `none` and `metadata` that way too.)
 */
export function mustReduce(env: Environment): boolean {
  const { capture, 'redact-pii': redactsPii } = readCaptureSettings({ ...NO_LIMITS, ...env });
  return (
    !['redacted', 'full'].includes(capture) ||
    redactsPii ||
    HOOK_ONLY_SETTINGS.some((name) => name in env)
  );
}

/** An empty value is usually a script's unset variable, so the limit that was meant is missing. */
export function findEmptySetting(env: Environment): string | undefined {
  return [...Object.keys(NO_LIMITS), ...HOOK_ONLY_SETTINGS].find((name) => env[name] === '');
}

/** Drops empty variables, which count as unset. */
export function withoutEmpty(env: Environment): Environment {
  return Object.fromEntries(Object.entries(env).filter(([, value]) => value !== ''));
}

/** Reads the capture settings without validating them. */
export function readCaptureSettings(env: Environment): CaptureSettings {
  return {
    capture: env.AEP_CAPTURE ?? 'default',
    'capture-category': splitList(env.AEP_CAPTURE_CATEGORY),
    'redact-env': splitList(env.AEP_REDACT_ENV),
    'redact-file': env.AEP_REDACT_FILE && expandHome(env.AEP_REDACT_FILE),
    'redact-prefix': splitList(env.AEP_REDACT_PREFIX),
    'redact-pattern': splitPatterns(env.AEP_REDACT_PATTERN ?? ''),
    'redact-home': splitList(env.AEP_REDACT_HOME).map((path) => expandHome(path)),
    'redact-pii': !['false', '0', 'no', 'off'].includes((env.AEP_REDACT_PII ?? '').toLowerCase()),
  };
}

function splitList(text = ''): string[] {
  return text
    .split(',')
    .map((item) => item.trim())
    .filter((item) => item !== '');
}

/** Returns undefined if the value is missing, malformed or out of range. */
export function parseInteger(
  text: string | undefined,
  min: number,
  max: number,
): number | undefined {
  const value = text === undefined || !/^\d{1,16}$/.test(text) ? NaN : Number(text);
  return value >= min && value <= max ? value : undefined;
}

export function isCi({ CI = '' }: Environment): boolean {
  return !['', '0', 'false'].includes(CI);
}

import { homedir } from 'node:os';

import {
  type AdapterOptions,
  type Ceilings,
  lowerCeilings,
  resolveCeilings,
} from '@aepkit/adapters/kit';
import { type RedactionValues, redactorOptions } from '@aepkit/config/internal/redaction';
import { type Capture, CAPTURES } from '@aepkit/envelope';
import { isCapture } from '@aepkit/envelope/internal';
import { createRedactor } from '@aepkit/redaction';

/** Capture and redaction settings, from the monitor or from a hook's environment. */
export interface CaptureSettings extends RedactionValues {
  /** A capture level, or `default`. Typed as a string because hooks don't validate it. */
  readonly capture: string;
  /** Per-category levels, such as `tool=redacted`. */
  readonly 'capture-category': readonly string[];
}

/**
 * Converts settings to adapter options (AEP-0003 §9.1, §9.4). Given several, the lowest level wins
 * and the redaction settings are combined. If this throws, don't fall back to the defaults, which
 * could reveal more.
 *
 * @throws RangeError if a setting is invalid
 * @throws Error if `redact-file` can't be read
 */
export function captureOptions(
  ...settings: readonly [CaptureSettings, ...CaptureSettings[]]
): Ceilings & Required<Pick<AdapterOptions, 'redactor' | 'home'>> {
  const redactor = createRedactor(redactorOptions(...settings));
  return { ...settings.map(parseCeilings).reduce(lowerCeilings), redactor, home: homedir() };
}

const CATEGORY_LEVEL = /^(?<category>[a-z0-9][a-z0-9_-]{0,63})=(?<level>.+)$/;

/**
 * Parses the capture level for each category.
 *
 * @throws RangeError if a setting is invalid
 */
export function parseCeilings({
  capture,
  'capture-category': categories,
}: Omit<CaptureSettings, keyof RedactionValues>): Ceilings {
  // By default, keep a session's folder, without which users would only see its id, and the reason
  // why an answer was rejected.
  const ceilings: Record<string, Capture> =
    capture === 'default' ? { session: 'redacted', control: 'redacted' } : {};
  for (const item of categories) {
    const { category, level } = CATEGORY_LEVEL.exec(item)?.groups ?? {};
    if (category === undefined) {
      throw new RangeError('write capture-category as category=level, such as tool=redacted');
    }
    ceilings[category] = parseLevel(level, `capture-category: ${category}`);
  }
  return resolveCeilings({
    ceiling: capture === 'default' ? undefined : parseLevel(capture, 'capture'),
    ceilings,
  });
}

function parseLevel(level: unknown, setting: string): Capture {
  if (isCapture(level)) return level;
  throw new RangeError(`${setting} must be one of ${CAPTURES.join(', ')}`);
}

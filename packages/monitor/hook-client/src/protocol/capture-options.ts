import {
  type AdapterOptions,
  type Ceilings,
  lowerCeilings,
  resolveCeilings,
} from '@aepkit/adapter-kit';
import { type RedactionValues, redactorOptions } from '@aepkit/config/redaction';
import { type Capture, CAPTURES } from '@aepkit/envelope';
import { isCapture } from '@aepkit/envelope/internal';
import { createRedactor } from '@aepkit/redaction';

/** Settings for capture levels and redaction, from the collector or the environment of a hook. */
export interface CaptureSettings extends RedactionValues {
  /** A capture level, or `default`. Any string is possible, because a hook passes it unchecked. */
  readonly capture: string;
  /** Levels of single categories, such as `tool=redacted`. */
  readonly 'capture-category': readonly string[];
}

/**
 * Returns the options of an adapter (AEP-0003 §9.1, §9.4). With several arguments, the lowest level
 * counts, and the redaction settings add up.
 *
 * Throws RangeError for an invalid setting, and the error of the file system for `redact-file`.
 * Callers must not continue with a default, which could show more.
 */
export function captureOptions(
  ...all: readonly [CaptureSettings, ...CaptureSettings[]]
): Ceilings & Required<Pick<AdapterOptions, 'redactor'>> {
  const redactor = createRedactor(redactorOptions(...all));
  return { ...all.map(parseCeilings).reduce(lowerCeilings), redactor };
}

const CATEGORY_LEVEL = /^(?<category>[a-z0-9][a-z0-9_-]{0,63})=(?<level>.+)$/;

/** Returns the capture levels of some settings. Throws RangeError for invalid ones. */
export function parseCeilings({
  capture,
  'capture-category': categories,
}: Omit<CaptureSettings, keyof RedactionValues>): Ceilings {
  // By default the folder of a session is readable. Otherwise people would see only the id of the
  // session. So is the reason why an answer was rejected.
  const ceilings: Record<string, Capture> =
    capture === 'default' ? { session: 'redacted', control: 'redacted' } : {};
  for (const item of categories) {
    const { category, level } = CATEGORY_LEVEL.exec(item)?.groups ?? {};
    if (category === undefined) {
      throw new RangeError('write capture-category as category=level, such as tool=redacted');
    }
    ceilings[category] = checkLevel(level, `capture-category: ${category}`);
  }
  return resolveCeilings({
    ceiling: capture === 'default' ? undefined : checkLevel(capture, 'capture'),
    ceilings,
  });
}

function checkLevel(level: unknown, setting: string): Capture {
  if (isCapture(level)) return level;
  throw new RangeError(`${setting} must be one of ${CAPTURES.join(', ')}`);
}

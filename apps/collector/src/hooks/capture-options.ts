import { readFileSync } from 'node:fs';
import { homedir } from 'node:os';

import type { CollectorValues } from '@aepkit/config';
import type { AdapterOptions } from '@aepkit/emitter/hooks';
import { type Capture, CAPTURES } from '@aepkit/envelope';
import { isCapture } from '@aepkit/envelope/internal';
import { createRedactor } from '@aepkit/redaction';

/** Settings for capture levels and redaction, from the collector or the environment of a hook. There, `capture` can be any string. */
export type CaptureSettings = Pick<CollectorValues, 'capture-category' | (keyof CollectorValues & `redact-${string}`)> & { readonly capture: string };

/**
 * Returns the options of an adapter for these settings (AEP-0003 §9.1, §9.4). Throws RangeError for an invalid setting, and the error of the
 * file system for `redact-file`. Callers must not continue with a default, which could show more.
 */
export function captureOptions(settings: CaptureSettings): Required<Pick<AdapterOptions, 'ceiling' | 'ceilings' | 'redactor'>> {
  const { capture, 'redact-file': file } = settings;
  const inFile = file === undefined ? [] : readFileSync(file, 'utf8').split(/\r?\n/);
  const secrets = [...settings['redact-env'].map((name) => process.env[name] ?? ''), ...inFile].filter((value) => value !== '');
  const homes = [homedir(), ...settings['redact-home']];
  // `names` takes the secret values themselves, not the names of variables.
  const redactor = createRedactor({ names: secrets, homes, pii: settings['redact-pii'], tokenPrefixes: settings['redact-prefix'] });
  // By default the folder of a session is readable. Without it, people see an id that says nothing.
  const ceilings: Record<string, Capture> = capture === 'default' ? { session: 'redacted' } : {};
  for (const item of settings['capture-category']) {
    const [, category, level] = /^([a-z0-9][a-z0-9_-]{0,63})=(.+)$/.exec(item) ?? [];
    if (category === undefined) throw new RangeError('write capture-category as category=level, such as tool=redacted');
    ceilings[category] = checkLevel(level, `capture-category: ${category}`);
  }
  return { ceiling: capture === 'default' ? undefined : checkLevel(capture, 'capture'), ceilings, redactor };
}

function checkLevel(level: unknown, setting: string): Capture {
  if (isCapture(level)) return level;
  throw new RangeError(`${setting} must be one of ${CAPTURES.join(', ')}`);
}

import { boolean, choice, list, string } from '@aepkit/config';
import type { RedactionValues } from '@aepkit/config/redaction';

export const settings = {
  'redact-at': choice({
    values: ['off', 'fan-out', 'ingest'],
    default: 'off',
    help: 'Removes secrets from Events of the level `full`: for readers that ask for `redacted` (`fan-out`), or before they are stored (`ingest`).',
  }),
  'redact-env': list({
    live: true,
    help: 'Names of environment variables with secret values. `redacted` removes these values.',
  }),
  'redact-file': string({
    live: true,
    help: 'File with secret values, one per line. `redacted` removes them. The file is read at the start.',
  }),
  'redact-prefix': list({
    live: true,
    help: 'Prefixes of your own tokens, such as `acme_`. `redacted` removes tokens that start with one.',
  }),
  'redact-home': list({
    live: true,
    help: 'Home folders in unusual places. `redacted` shortens them to `~`, as it does with `/home/…`, `/Users/…` and your own.',
  }),
  'redact-pii': boolean({
    default: true,
    live: true,
    help: 'Whether `redacted` removes e-mail addresses and phone numbers.',
  }),
};

/** Keeps unrelated settings, which may be secret, from reaching other plugins. */
export function pickRedactionValues(values: RedactionValues): RedactionValues {
  return {
    'redact-env': values['redact-env'],
    'redact-file': values['redact-file'],
    'redact-prefix': values['redact-prefix'],
    'redact-home': values['redact-home'],
    'redact-pii': values['redact-pii'],
  };
}

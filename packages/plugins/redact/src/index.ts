import { homedir } from 'node:os';

import { choice } from '@aepkit/config';
import { definePlugin, defineService, optional } from '@aepkit/plugin';
import type { RedactorOptions } from '@aepkit/redaction';

import { Pipeline } from './pipeline.js';

/**
 * Returns the user's own secrets and other options of redaction. It returns the same object until
 * they change.
 */
export type ReadRedactorOptions = () => RedactorOptions;

/** See {@link ReadRedactorOptions}. Without this service, the built-in rules apply. */
export const REDACTOR_OPTIONS = defineService<ReadRedactorOptions>('@aepkit/plugin-redact/options');

/** Redacts Events of the level `full`, at ingest or at fan-out (AEP-0003 §6.4). */
export const redactPlugin = definePlugin({
  name: 'redact',
  settings: {
    'redact-at': choice({
      values: ['off', 'fan-out', 'ingest'],
      default: 'off',
      help: 'Removes secrets from Events of the level `full`: for readers that ask for `redacted` (`fan-out`), or before they are stored (`ingest`).',
    }),
  },
  needs: { readOptions: optional(REDACTOR_OPTIONS) },
  setup({ hub, log }, { 'redact-at': at, 'max-event-bytes': maxBytes }, { readOptions }) {
    if (at === 'off') return undefined;

    const builtIn = { homes: [homedir()] };
    const pipeline = new Pipeline({
      maxBytes,
      readOptions: readOptions ?? (() => builtIn),
      onError: (error) => log.error({ err: error }, 'the thread for redaction has failed'),
    });
    hub.redactWith({ at, redact: (events, caller) => pipeline.redact(events, caller) });
    return { describe: () => `redacting at ${at}`, close: () => pipeline.close() };
  },
});

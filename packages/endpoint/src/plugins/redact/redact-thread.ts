// The worker thread that `Pipeline` starts. Other files may only import its types.
import { parseStored } from '@aepkit/envelope/internal';
import {
  createRedactor,
  type RedactorOptions,
  type SecretMemory,
  SessionSecrets,
} from '@aepkit/redaction';
import { createSecretRemover } from '@aepkit/redaction/internal';
import { serveTasks } from '@aepkit/utils/threads';

import { redactEvent } from './redact-event.js';
import { removeSecrets } from './remove-secrets.js';

export interface RedactTasks {
  /**
   * Returns each Event's new JSON, or undefined if it's unchanged. `options` is only sent when it
   * has changed.
   */
  redact(task: RedactTask, options?: RedactorOptions): (string | undefined)[];
}

/**
 * - `lower`: turns a `full` Event into a `redacted` one.
 * - `listed`: only replaces the user's own secrets.
 * - `known`: also replaces the secrets that the built-in rules find.
 */
export type Treatment = 'lower' | 'listed' | 'known';

export interface RedactItem {
  readonly json: string;
  readonly session: string;
  readonly treatment: Treatment;
}

/** Events from one caller. */
export interface RedactTask {
  readonly items: readonly RedactItem[];
  readonly maxBytes: number;
  /** The sender under whose name secrets are remembered: see `SessionSecrets`. */
  readonly stranger: string | undefined;
  /** Secrets that were found elsewhere for these sessions. */
  readonly knownSecrets: Parameters<SessionSecrets['addAll']>[0];
}

let redactor = createRedactor();
let remover = createSecretRemover({});
const secrets = new SessionSecrets();

serveTasks<RedactTasks>(() => ({
  redact({ items, maxBytes, stranger, knownSecrets }, options) {
    if (options !== undefined) {
      redactor = createRedactor(options);
      remover = createSecretRemover(options);
    }
    secrets.addAll(knownSecrets, stranger);
    return items.map(({ json, session, treatment }) => {
      const memory = (): SecretMemory => secrets.of(session, stranger);
      if (treatment === 'lower') {
        const wire = { json, event: parseStored(json) };
        return redactEvent(wire, redactor.remembering(memory()), maxBytes);
      }
      const replace = (payload: string): string =>
        treatment === 'listed'
          ? remover.listed(payload)
          : remover.known(payload, memory(), maxBytes);
      return removeSecrets(json, { replace, maxBytes });
    });
  },
}));

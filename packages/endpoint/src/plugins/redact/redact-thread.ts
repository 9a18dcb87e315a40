// The worker thread that `Pipeline` starts. Other files may only import its types.
import { parseStored } from '@aepkit/envelope/internal';
import { createRedactor, type RedactorOptions, SessionSecrets } from '@aepkit/redaction';
import { serveTasks } from '@aepkit/utils/threads';

import { redactEvent } from './redact-event.js';

export interface RedactTasks {
  /** Returns each Event's redacted JSON. `options` is only sent when it has changed. */
  redact(task: RedactTask, options?: RedactorOptions): string[];
}

/** A batch of Events from one caller. */
export interface RedactTask {
  readonly texts: readonly string[];
  readonly maxBytes: number;
  /** The sender under whose name secrets are remembered: see `SessionSecrets`. */
  readonly stranger: string | undefined;
  /** Secrets that were found elsewhere for these sessions. */
  readonly knownSecrets: Parameters<SessionSecrets['addAll']>[0];
}

let redactor = createRedactor();
const secrets = new SessionSecrets();

serveTasks<RedactTasks>(() => ({
  redact({ texts, maxBytes, stranger, knownSecrets }, options) {
    if (options !== undefined) redactor = createRedactor(options);
    secrets.addAll(knownSecrets, stranger);
    return texts.map((json) => {
      const event = parseStored(json);
      const memory = secrets.of(event.session ?? event.source, stranger);
      return redactEvent({ json, event }, redactor.remembering(memory), maxBytes);
    });
  },
}));

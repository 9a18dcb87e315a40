// Entry of the thread that redacts. `Pipeline` starts it. Other files may import only its types.
import { parseStored } from '@aepkit/envelope/internal';
import { createRedactor, type RedactorOptions, SessionSecrets } from '@aepkit/redaction';
import { serveTasks } from '@aepkit/utils/threads';

import { redactEvent } from './redact-event.js';

/** The work of the thread. */
export interface RedactTasks {
  /**
   * Returns the JSON text of the copy of each Event.
   *
   * @param options only present in the first call, and if they have changed
   */
  redact(task: RedactTask, options?: RedactorOptions): string[];
}

/** Some Events of one caller. */
export interface RedactTask {
  readonly texts: readonly string[];
  readonly maxBytes: number;
  /** The sender under whose name secrets are remembered: see `SessionSecrets`. */
  readonly stranger: string | undefined;
  /** Secrets of these sessions that were found elsewhere. */
  readonly known: Parameters<SessionSecrets['addAll']>[0];
}

let redactor = createRedactor();
const secrets = new SessionSecrets();

serveTasks<RedactTasks>(() => ({
  redact({ texts, maxBytes, stranger, known }, options) {
    if (options !== undefined) redactor = createRedactor(options);
    secrets.addAll(known, stranger);
    return texts.map((json) => {
      const event = parseStored(json);
      const memory = secrets.of(event.session ?? event.source, stranger);
      return redactEvent({ json, event }, redactor.remembering(memory), maxBytes);
    });
  },
}));

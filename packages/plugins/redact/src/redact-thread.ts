// Entry of the thread that redacts. `Pipeline` starts it. Other files may import only its types.
import { parseStored } from '@aepkit/envelope';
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
  /** Secrets are remembered separately for each scope and session. */
  readonly scope: string;
}

let redactor = createRedactor();
const secrets = new SessionSecrets();

serveTasks<RedactTasks>(() => ({
  redact({ texts, maxBytes, scope }, options) {
    if (options !== undefined) redactor = createRedactor(options);
    return texts.map((json) => {
      const event = parseStored(json);
      const memory = secrets.of(`${scope}\n${event.session ?? event.source}`);
      return redactEvent({ json, event }, redactor.remembering(memory), maxBytes);
    });
  },
}));

import { parentPort } from 'node:worker_threads';

import { parseStored } from '@aepkit/envelope';
import { createRedactor } from '@aepkit/redaction';

import type { Task } from './pipeline.js';
import { redactEvent } from './redact-event.js';

let redactor = createRedactor();

// An unexpected error ends the thread, and `Pipeline` rejects the task.
parentPort?.on('message', ({ texts, maxBytes, options }: Task) => {
  if (options !== undefined) redactor = createRedactor(options);
  const events = texts.map((json) => ({ json, event: parseStored(json) }));
  parentPort?.postMessage(events.map((wire) => redactEvent(wire, redactor, maxBytes)));
});

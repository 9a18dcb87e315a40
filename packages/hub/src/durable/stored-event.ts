import type { AepEvent, EventHead, WireEvent } from '@aepkit/envelope';
import { parseStored, sealStored } from '@aepkit/envelope/internal';

import { LogError } from '../errors.js';

/** Wraps a text from a database. If it's damaged, reading the Event throws a `LogError`. */
export function storedEvent(json: string, head?: EventHead): WireEvent {
  return sealStored(json, head, parseOrReport);
}

function parseOrReport(json: string): AepEvent {
  try {
    return parseStored(json);
  } catch (error) {
    throw new LogError(
      'corrupt',
      'the history contains a string that is not an Event. Restore a backup, or delete its session',
      { cause: error },
    );
  }
}

import type { AepEvent, EventHead, WireEvent } from '@aepkit/envelope';
import { parseStored, sealStored } from '@aepkit/envelope/internal';
import { isObject } from '@aepkit/utils';

import { LogError } from '../errors.js';

/** Wraps a text from a database. If it's damaged, reading the Event throws a `LogError`. */
export function storedEvent(json: string, head?: EventHead): WireEvent {
  return sealStored(json, head, parseOrReport);
}

function parseOrReport(json: string): AepEvent {
  try {
    const event = parseStored(json);
    if (!isObject(event)) throw new TypeError('the JSON is not an object');
    return event;
  } catch (error) {
    throw new LogError(
      'corrupt',
      'the history contains a string that is not an Event. Restore a backup, or delete its session',
      { cause: error },
    );
  }
}

import type { AepEvent, WireEvent } from '@aepkit/envelope';
import { attributesOf } from '@aepkit/envelope/internal';
import { fitToHeap } from '@aepkit/utils';

import { HubError } from './errors.js';
import { FairMap, toKey } from './fair-map.js';

/** Maximum number of sources that write to one session name. */
export const MAX_SOURCES = 16;
/** 50,000, or fewer with a small heap. A session with one source takes about 400 bytes. */
const MAX_SESSIONS = Math.floor(fitToHeap(20_000_000) / 400);
/** Sources up to this length are compared as they are, which saves hashing each one. */
const MAX_PLAIN_LENGTH = 160;

/**
 * Limits the sources of a session name. Logs keep a session for each `(source, session)`, and visit
 * all of a name's sessions to store or replay one Event, so their number multiplies the work.
 *
 * Each sender is counted separately, because a database only checks ownership afterwards.
 */
export class SessionSources {
  readonly #sources = new FairMap<readonly string[]>(MAX_SESSIONS);

  /**
   * Records a batch's sources, or none of them.
   *
   * @throws {@link HubError} `limit-exceeded` if a session would have too many
   */
  admit(events: readonly WireEvent[], sender: string): void {
    const changed = new Map<string, readonly string[]>();
    let previous: AepEvent | undefined;
    for (const [index, wire] of events.entries()) {
      const event = attributesOf(wire);
      const { session, source, seq } = event;
      if (session === undefined || seq === undefined) continue;
      if (previous?.session === session && previous.source === source) continue;
      previous = event;

      const key = `${toKey(session)}\n${sender}`;
      const sources = changed.get(key) ?? this.#sources.get(key) ?? [];
      const name = source.length > MAX_PLAIN_LENGTH ? toKey(source) : source;
      const isKnown = sources.includes(name);
      if (!isKnown && sources.length === MAX_SOURCES) throw tooManySources(index);
      changed.set(key, isKnown ? sources : sources.concat(name));
    }
    for (const [key, sources] of changed) this.#sources.set(key, sources, sender);
  }
}

function tooManySources(index: number): HubError {
  const detail = `the session already has ${MAX_SOURCES} sources. Keep one source for each session, and give each emitter its own session name`;
  return new HubError('limit-exceeded', detail, { index });
}

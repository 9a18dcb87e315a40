import { parseEvent } from '@aepkit/envelope';
import { parseStored } from '@aepkit/envelope/internal';
import { findStaleDigests, gateTrusted, roomForMark } from '@aepkit/taxonomy/internal';
import { ignoreErrors, JsonEditor, utf8Length } from '@aepkit/utils';

export interface RemovalOptions {
  /** Replaces the secrets in a payload's JSON. */
  readonly replace: (json: string) => string;
  /** Maximum size of the result. */
  readonly maxBytes: number;
}

/**
 * Returns an Event's JSON without the secrets in its payload, or undefined if it has none. If that
 * takes too much work, or placeholders make it too large, the Event is lowered until it succeeds.
 */
export function removeSecrets(json: string, options: RemovalOptions): string | undefined {
  const attempt = (source: string) => ignoreErrors(() => editEvent(source, json, options));
  const gated = (level: 'metadata' | 'none') =>
    gateTrusted({ json, event: parseStored(json) }, level).json;
  const result = attempt(json) ?? attempt(gated('metadata')) ?? gated('none');
  return result === json ? undefined : result;
}

/** @param source the `original`, or a lowered copy of it */
function editEvent(source: string, original: string, options: RemovalOptions): string {
  const payload = readPayload(source);
  if (payload === undefined) return source;
  const replaced = options.replace(payload);
  if (replaced === payload && source === original) return source;

  const before = parseStored(original);
  const dropped = findStaleDigests(before.data, JSON.parse(replaced));
  const data = new JsonEditor(replaced);
  data.filter('{', (name) => !dropped.includes(name));

  const event = new JsonEditor(source);
  event.filter('{', (name) => {
    if (name === 'data') event.replace(data.result());
    return true;
  });
  // An invalid or oversized Event would be refused by every reader.
  const maxBytes = Math.max(options.maxBytes, utf8Length(original)) - roomForMark(before.type);
  return parseEvent(event.result(), { maxBytes }).json;
}

function readPayload(json: string): string | undefined {
  const editor = new JsonEditor(json);
  let payload: string | undefined;
  editor.filter('{', (name) => {
    if (name === 'data') payload = editor.read();
    return true;
  });
  return payload;
}

import {
  AEP_VERSION,
  type JsonValue,
  parseEvent,
  type ParseOptions,
  type WireEvent,
} from '@aepkit/envelope';
import { isExtensionName, parseJson } from '@aepkit/envelope/internal';
import { CodedError, isObject, own, ownString } from '@aepkit/utils';

import {
  COPIED,
  type MappingOptions,
  readMembers,
  RENAMED,
  TYPE_ROOT,
  writeObject,
} from './members.js';

/** The name in an Event, by the name in a CloudEvent. */
const RESTORED = new Map([...RENAMED].map(([name, renamed]) => [renamed, name]));
const REMOVED = ['specversion', 'datacontenttype'];
const POSITIONS = ['seq', 'epoch'];

/**
 * A JSON value that cannot carry an Event (G-O-05).
 *
 * - `not-a-cloudevent`: it is not an object with a `type`.
 * - `unsupported-version`: `specversion` is not `1.0`.
 * - `binary-data`: it has `data_base64`.
 */
export class CloudEventError extends CodedError<
  'not-a-cloudevent' | 'unsupported-version' | 'binary-data'
> {
  override readonly name = 'CloudEventError';
}

/**
 * Returns the Event in the JSON text of a CloudEvent (AEP-0005 §2). Returns undefined for a foreign
 * CloudEvent, whose type does not start with `dev.aep.`.
 *
 * @throws {@link CloudEventError}
 * @throws EnvelopeError if the text is not JSON, exceeds a limit, or gives an invalid Event
 */
export function fromCloudEvent(
  text: string,
  { onDropped, ...limits }: MappingOptions & ParseOptions = {},
): WireEvent | undefined {
  const cloudEvent = parseJson(text, limits);
  const type = ownString(cloudEvent, 'type');
  if (!isObject(cloudEvent) || type === undefined) {
    throw new CloudEventError('not-a-cloudevent', 'a CloudEvent is an object with a type');
  }
  if (!type.startsWith(TYPE_ROOT)) return undefined;
  checkForm(cloudEvent);

  const members = new Map([['aep', JSON.stringify(AEP_VERSION)]]);
  for (const [name, json] of readMembers(text, '{')) {
    const value = own(cloudEvent, name) ?? null;
    if (value === null || REMOVED.includes(name)) continue;

    const restored = RESTORED.get(name);
    if (name === 'type') members.set(name, JSON.stringify(type.slice(TYPE_ROOT.length)));
    else if (restored !== undefined) members.set(restored, restoreValue(restored, json));
    else if (COPIED.includes(name) || isExtension(name, value)) members.set(name, json);
    else onDropped?.(name);
  }
  return parseEvent(writeObject(members), limits);
}

/**
 * Returns the text of each CloudEvent in a batch, which is a JSON array (G-O-06). Any other text is
 * returned as a single item.
 * @throws EnvelopeError if a batch is not JSON, or exceeds a limit
 */
export function splitBatch(text: string, limits?: ParseOptions): string[] {
  if (!text.trimStart().startsWith('[')) return [text];
  parseJson(text, limits);
  return readMembers(text, '[').map(([, json]) => json);
}

function checkForm(cloudEvent: JsonValue): void {
  if (own(cloudEvent, 'specversion') !== '1.0') {
    throw new CloudEventError('unsupported-version', 'specversion must be "1.0"');
  }
  if ((own(cloudEvent, 'data_base64') ?? null) !== null) {
    throw new CloudEventError(
      'binary-data',
      'an Event needs a JSON object in data, not data_base64',
    );
  }
}

/** A large position comes as a decimal string (G-O-02). */
function restoreValue(name: string, json: string): string {
  return POSITIONS.includes(name) && /^"(?:0|[1-9]\d*)"$/.test(json) ? json.slice(1, -1) : json;
}

function isExtension(name: string, value: JsonValue): boolean {
  const isScalar = typeof value === 'string' || typeof value === 'boolean';
  return isExtensionName(name) && (isScalar || Number.isInteger(value));
}

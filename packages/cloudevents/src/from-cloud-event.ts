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

/** Maps CloudEvent attribute names back to Event attribute names. */
const RESTORED = new Map([...RENAMED].map(([name, renamed]) => [renamed, name]));
const REMOVED = ['specversion', 'datacontenttype'];
const POSITIONS = ['seq', 'epoch'];

/**
 * Thrown for JSON that can't carry an Event (G-O-05).
 *
 * - `not-a-cloudevent`: it isn't an object with a `type`.
 * - `unsupported-version`: `specversion` isn't `1.0`.
 * - `binary-data`: it has `data_base64`.
 */
export class CloudEventError extends CodedError<
  'not-a-cloudevent' | 'unsupported-version' | 'binary-data'
> {
  override readonly name = 'CloudEventError';
}

/**
 * Converts a CloudEvent's JSON text to an Event (AEP-0005 §2). Returns undefined for an unrelated
 * CloudEvent, whose type doesn't start with `dev.aep.`.
 *
 * @throws {@link CloudEventError} if the JSON isn't a supported CloudEvent.
 * @throws EnvelopeError if the text isn't JSON, exceeds a limit or maps to an invalid Event.
 */
export function fromCloudEvent(
  text: string,
  { onDropped, ...limits }: MappingOptions & ParseOptions = {},
): WireEvent | undefined {
  const cloudEvent = parseJson(text, { ...limits, payload: 'data' });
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
  parseJson(text, { ...limits, payload: 'data' });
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

/** Large positions arrive as decimal strings (G-O-02). */
function restoreValue(name: string, json: string): string {
  return POSITIONS.includes(name) && /^"(?:0|[1-9]\d*)"$/.test(json) ? json.slice(1, -1) : json;
}

function isExtension(name: string, value: JsonValue): boolean {
  const isScalar = typeof value === 'string' || typeof value === 'boolean';
  return isExtensionName(name) && (isScalar || Number.isInteger(value));
}

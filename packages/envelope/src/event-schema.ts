import { deepFreeze, type JsonObject } from '@aepkit/utils';

import { TRACEPARENT } from './check-envelope.js';
import { CORE_TYPE, VENDOR_TYPE } from './event-type.js';
import { ATTRIBUTE_NAME } from './extensions.js';
import { CAPTURES, SEVERITIES } from './levels.js';
import { DATE_TIME } from './time.js';

const AGENT_SCOPED_TYPE = '^agent\\.';
/** Commands and `attention.routed`, which don't come from the session's owner. */
const FOREIGN_TYPE =
  '^(control\\.(attention\\.respond|cancel|pause|resume)|x\\.[a-z0-9_-]+\\.control\\..+|attention\\.routed)$';

const nonEmptyString = (description: string): JsonObject => ({
  type: 'string',
  minLength: 1,
  description,
});
const typeMatches = (pattern: string): JsonObject => ({
  required: ['type'],
  properties: { type: { type: 'string', pattern } },
});
const absent = (...names: readonly string[]): JsonObject =>
  Object.fromEntries(names.map((name) => [name, false]));

/**
 * The envelope as JSON Schema 2020-12 (AEP-0001 §5, §6). It agrees with `validateEvent` if your
 * validator checks `date-time` and reads own properties only, except that it doesn't limit depth or
 * reject lone surrogates.
 *
 * `time` has both a pattern and a format. The pattern works in validators that ignore formats. The
 * format also checks the calendar.
 */
export const eventSchema: JsonObject = deepFreeze({
  $schema: 'https://json-schema.org/draft/2020-12/schema',
  $id: 'urn:aepkit:schema:event:0.1',
  title: 'AEP 0.1 Event',
  type: 'object',
  required: ['aep', 'id', 'type', 'time', 'source', 'agent'],
  properties: {
    aep: { const: '0.1', description: 'Envelope version.' },
    id: nonEmptyString('Unique per source.'),
    type: {
      type: 'string',
      pattern: `${CORE_TYPE.source}|${VENDOR_TYPE.source}`,
      description: 'Core or vendor type, registered or not.',
    },
    subject: nonEmptyString('Identifier of the thing that the Event is about.'),
    time: {
      type: 'string',
      format: 'date-time',
      pattern: DATE_TIME.source,
      description: 'RFC 3339 with a zone.',
    },
    // The pattern excludes control characters and Unicode whitespace.
    source: {
      type: 'string',
      pattern:
        '^[A-Za-z][A-Za-z0-9+.-]*:' +
        '[^\\u0000-\\u0020\\u007f-\\u00a0\\u1680\\u2000-\\u200a\\u2028\\u2029\\u202f\\u205f\\u3000\\ufeff]*$',
      description: 'URI of the emitter: a scheme, no blanks, no control characters.',
    },
    agent: nonEmptyString('Logical name of the emitting agent.'),
    session: nonEmptyString('Session of the emitter.'),
    run: nonEmptyString('Run inside the session.'),
    step: nonEmptyString('Step inside the run.'),
    seq: {
      type: 'integer',
      minimum: 0,
      maximum: Number.MAX_SAFE_INTEGER,
      description: 'Position inside the epoch.',
    },
    epoch: {
      type: 'integer',
      minimum: 0,
      maximum: Number.MAX_SAFE_INTEGER,
      default: 0,
      description: 'Restart generation of seq.',
    },
    cause: nonEmptyString('id of the direct predecessor.'),
    traceparent: { type: 'string', pattern: TRACEPARENT.source, description: 'W3C trace context.' },
    severity: { enum: SEVERITIES, default: 'info' },
    capture: { enum: CAPTURES, default: 'metadata' },
    data: { type: 'object', description: 'Payload; its form depends on type.' },
  },
  propertyNames: { pattern: ATTRIBUTE_NAME.source },
  additionalProperties: { anyOf: [{ type: 'string' }, { type: 'integer' }, { type: 'boolean' }] },
  // The type decides whether an Event has a session and a position (AEP-0001 §5.2).
  if: typeMatches(AGENT_SCOPED_TYPE),
  then: { properties: absent('session', 'run', 'step', 'seq') },
  else: {
    if: typeMatches(FOREIGN_TYPE),
    then: { required: ['session'], properties: absent('seq') },
    else: { required: ['session', 'seq'] },
  },
});

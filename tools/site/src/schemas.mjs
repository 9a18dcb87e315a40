// The files that programs in other languages work from: the JSON Schemas of the envelope and the
// payloads, and an OpenAPI description of the routes that every aepkit server has.
import { eventSchema } from '@aepkit/envelope';
import { payloadSchemas } from '@aepkit/taxonomy';

import { OPENAPI } from './openapi.mjs';

const FOLDER = 'schemas/0.1';
const EVENT_FILE = `${FOLDER}/aep-event.schema.json`;
const OPENAPI_FILE = `${FOLDER}/openapi.json`;

const toPayloadFile = (type) => `${FOLDER}/types/${type}.schema.json`;

/** Returns each document by its path within the site. */
export function listSchemaFiles() {
  const payloads = Object.entries(payloadSchemas).map(([type, schema]) => [
    toPayloadFile(type),
    schema,
  ]);
  return { [EVENT_FILE]: eventSchema, [OPENAPI_FILE]: OPENAPI, ...Object.fromEntries(payloads) };
}

/** Returns the Markdown that lists the files, for a page in `reference/`. */
export function describeSchemaFiles() {
  const byCategory = Map.groupBy(Object.keys(payloadSchemas).sort(), (type) => type.split('.')[0]);
  const toLink = (type) => `[\`${type}\`](../${toPayloadFile(type)})`;
  return [
    '## Download',
    `- [The envelope's schema](../${EVENT_FILE})\n- [The OpenAPI description](../${OPENAPI_FILE})`,
    'The schemas of `data`, by type:',
    [...byCategory.values()].map((types) => `- ${types.map(toLink).join(', ')}`).join('\n'),
  ].join('\n\n');
}

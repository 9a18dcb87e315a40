// The routes that only a collector serves. They're ours, and not part of AEP.
import {
  count,
  json,
  query,
  ref,
  refusal,
  string,
  strings,
  UNAUTHORIZED,
} from './openapi-parts.mjs';

const object = (required, properties) => ({ type: 'object', required, properties });
const body = (schema) => ({ required: true, content: json(schema) });
const success = (description, name) => ({ description, content: json(ref(name)) });

const NAME = {
  ...query('name', 'Up to 64 letters, digits and `._-/`.', { type: 'string' }),
  required: true,
};
const REFUSALS = {
  400: refusal("The request is invalid, or the server's log can't do this (`not-offered`)."),
  401: UNAUTHORIZED,
  403: refusal('The token may not observe, or the name belongs to another token.'),
  503: refusal("The server can't reach its log. Try again."),
};
const TOO_LARGE = refusal('The body is over 64 KiB, or a filter over 16,000 characters.');
const UNKNOWN = refusal("The consumer doesn't exist, or was deleted.");

const listConsumers = {
  operationId: 'listConsumers',
  summary: 'List the named consumers',
  description: 'A token that is restricted to some Events only sees its own.',
  responses: { 200: success('The consumers, by name.', 'Consumers'), ...REFUSALS },
};

const openConsumer = {
  operationId: 'openConsumer',
  summary: "Get a consumer's place",
  description:
    'The first call creates the name, for this token and filter. Then read `/stream` with the same filter and prefixes, `from=all`, and the cursor as `aepkit.cursor`.',
  parameters: [NAME],
  requestBody: body(
    object([], {
      filter: { type: ['object', 'string'], description: 'As for `/stream`.' },
      prefixes: strings('As `aepkit.prefixes` for `/stream`.'),
    }),
  ),
  responses: {
    200: success('Where to continue.', 'Place'),
    ...REFUSALS,
    409: refusal('The name has another filter, or there are too many names.'),
    413: TOO_LARGE,
  },
};

const saveConsumer = {
  operationId: 'saveConsumer',
  summary: "Save a consumer's place",
  description:
    'Save a cursor once you have handled the Events before it. A place never moves back.',
  parameters: [NAME],
  requestBody: body(
    object(['id'], {
      id: string('From `openConsumer`.'),
      cursor: string('From the stream. Without one, the consumer only counts as seen.'),
      handled: {
        type: 'object',
        description:
          "Our client's checksum of the Events that it has handled since the cursor. Without it, they come again.",
      },
    }),
  ),
  responses: { 200: success('The place.', 'Place'), ...REFUSALS, 404: UNKNOWN, 413: TOO_LARGE },
};

const deleteConsumer = {
  operationId: 'deleteConsumer',
  summary: 'Delete a consumer',
  parameters: [NAME],
  responses: { 200: success("It's gone.", 'Deleted'), ...REFUSALS, 404: UNKNOWN },
};

const erase = {
  operationId: 'erase',
  summary: 'Erase the data of the Events under a session prefix',
  description:
    "Lowers them to the capture level `none`. Only the collector's owner may, on its machine, which `aep erase` proves by writing to the data folder. It's safe to repeat.",
  requestBody: body(
    object(['prefix'], {
      prefix: string('`cust-7` covers `cust-7` and `cust-7/a`, but not `cust-70`.'),
      dryRun: { type: 'boolean', description: 'Only counts.', default: false },
    }),
  ),
  responses: {
    200: success('What was erased.', 'Erased'),
    ...REFUSALS,
    403: refusal("The caller isn't the owner."),
    404: refusal('No stored session is under the prefix (`unknown-prefix`).'),
    413: TOO_LARGE,
  },
};

export const COLLECTOR_PATHS = {
  '/consumers': {
    get: listConsumers,
    post: openConsumer,
    put: saveConsumer,
    delete: deleteConsumer,
  },
  '/erase': { post: erase },
};

export const COLLECTOR_SCHEMAS = {
  Consumer: object(['name', 'token', 'filter', 'lagSeconds', 'hasGap', 'lastSeen'], {
    name: string("The consumer's name."),
    token: string('The name of the token that it belongs to.'),
    filter: string('Its filter, as JSON.'),
    prefixes: strings('Its session prefixes.'),
    lagSeconds: count('How long ago the first Event after its place arrived.'),
    hasGap: { type: 'boolean', description: 'Whether Events after its place are gone.' },
    lastSeen: { type: 'string', format: 'date-time' },
  }),
  Consumers: object(['consumers'], { consumers: { type: 'array', items: ref('Consumer') } }),
  Place: object(['id', 'cursor'], {
    id: string('Changes if the name is deleted and used again.'),
    cursor: string('Empty until one has been saved.'),
  }),
  Deleted: object(['deleted'], { deleted: string("The consumer's name.") }),
  Erased: object(['events', 'sessions'], {
    events: count('The Events that had data, or a higher capture level.'),
    sessions: count('Their sessions.'),
  }),
};

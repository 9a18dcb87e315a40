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
const TOO_LARGE = refusal('The body is over 64 KiB, or a filter over 14,000 characters.');
const UNKNOWN = refusal("The consumer doesn't exist, or was deleted.");

const flag = (description, value = false) => ({ type: 'boolean', description, default: value });
const HOLDER = string('A random id for this process: up to 40 letters, digits, `_` and `-`.');
const SINCE = {
  type: ['number', 'string'],
  description: 'A time of arrival, in Unix milliseconds or RFC 3339, or `now`.',
};

const listConsumers = {
  operationId: 'listConsumers',
  summary: 'List the named consumers',
  description: 'A token that is restricted to some Events only sees its own.',
  responses: { 200: success('The consumers, by name.', 'Consumers'), ...REFUSALS },
};

const openConsumer = {
  operationId: 'openConsumer',
  summary: 'Take a name, and get its place',
  description:
    'The first call creates the name, for this token and filter. Then read `/stream` with the same filter and prefixes, `from=all`, and the cursor as `aepkit.cursor`.',
  parameters: [NAME],
  requestBody: body(
    object([], {
      filter: { type: ['object', 'string'], description: 'As for `/stream`.' },
      prefixes: strings('As `aepkit.prefixes` for `/stream`.'),
      since: SINCE,
      holder: HOLDER,
      holdMs: {
        ...count('How long the holder keeps the name after each save.'),
        minimum: 10_000,
        maximum: 3_600_000,
        default: 10_000,
      },
      wait: flag('If another holder has the name, answer 202, and list this one as waiting.'),
      create: flag("Create the name if it doesn't exist.", true),
    }),
  ),
  responses: {
    200: success('Where to continue.', 'Place'),
    202: success('Another process holds the name. Ask again in a second.', 'Waiting'),
    ...REFUSALS,
    404: UNKNOWN,
    409: refusal('The name is held or has another filter, or there are too many names.'),
    413: TOO_LARGE,
  },
};

const saveConsumer = {
  operationId: 'saveConsumer',
  summary: "Save a consumer's place",
  description:
    'Save a cursor once you have handled the Events before it. A place never moves back. Each save renews the hold.',
  parameters: [NAME],
  requestBody: body(
    object(['id'], {
      id: string('From `openConsumer`.'),
      holder: HOLDER,
      cursor: string('From the stream. Without one, the place stays.'),
      release: flag('Lets another process take the name at once.'),
      handled: {
        type: 'object',
        description:
          "Our client's checksum of the Events that it has handled since the cursor. Without it, they come again.",
      },
    }),
  ),
  responses: {
    200: success('The place. If its `id` has changed, continue from its cursor.', 'Place'),
    ...REFUSALS,
    404: UNKNOWN,
    409: refusal('Another process has taken over (`name-held`).'),
    413: TOO_LARGE,
  },
};

const resetConsumer = {
  operationId: 'resetConsumer',
  summary: 'Move a consumer to a time',
  parameters: [NAME],
  requestBody: body(
    object(['since'], { since: SINCE, skip: flag('Allows it to pass unhandled Events.') }),
  ),
  responses: {
    200: success('The new place.', 'Place'),
    ...REFUSALS,
    404: UNKNOWN,
    409: refusal('That would pass unhandled Events (`skips-events`).'),
    413: TOO_LARGE,
  },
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
    patch: resetConsumer,
    delete: deleteConsumer,
  },
  '/erase': { post: erase },
};

export const COLLECTOR_SCHEMAS = {
  Consumer: object(
    ['name', 'token', 'filter', 'lagSeconds', 'hasGap', 'isHeld', 'waiting', 'lastSeen'],
    {
      name: string(
        "The consumer's name. Others see that of a token with a prefix as `NAME@TOKEN`.",
      ),
      token: string('The name of the token that it belongs to.'),
      filter: string('Its filter, as JSON.'),
      prefixes: strings('Its session prefixes.'),
      lagSeconds: count('How long ago the first Event after its place arrived.'),
      hasGap: { type: 'boolean', description: 'Whether Events after its place are gone.' },
      isHeld: { type: 'boolean', description: 'Whether a process holds it.' },
      waiting: count('How many processes wait for it, up to 16.'),
      lastSeen: { type: 'string', format: 'date-time' },
    },
  ),
  Consumers: object(['consumers'], { consumers: { type: 'array', items: ref('Consumer') } }),
  Place: object(['id', 'cursor'], {
    id: string('Changes if the name is reset, or deleted and used again.'),
    cursor: string('Where to continue.'),
    saved: { type: 'boolean', description: "After a save, false if the log doesn't have it yet." },
    pending: { const: true, description: 'The search for `handled` goes on. Save it again.' },
  }),
  Waiting: object(['waiting'], { waiting: { const: true } }),
  Deleted: object(['deleted'], { deleted: string("The consumer's name.") }),
  Erased: object(['events', 'sessions'], {
    events: count('The Events that had data, or a higher capture level.'),
    sessions: count('Their sessions.'),
  }),
};

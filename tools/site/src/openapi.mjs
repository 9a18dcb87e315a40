// AEP over HTTP (AEP-0003 §3.2 to §3.4), as our relay, collectors and `createServer` speak it.
// test/openapi.test.mjs provokes every response from a running server.
import { CAPTURES, eventSchema } from '@aepkit/envelope';

import { COLLECTOR_PATHS, COLLECTOR_SCHEMAS } from './openapi-collector.mjs';
import {
  count,
  json,
  query,
  ref,
  refusal,
  string,
  strings,
  UNAUTHORIZED,
  UNAVAILABLE,
  WRONG_HOST,
} from './openapi-parts.mjs';

// Inside a document, these would give the schema a base URI of its own.
const { $id: _id, $schema: _schema, ...Event } = eventSchema;

const discover = (operationId) => ({
  operationId,
  summary: 'Describe the server',
  description: 'Lists its routes, versions and capabilities (AEP-0003 §3.4).',
  security: [],
  responses: {
    200: { description: 'The discovery document.', content: json(ref('Discovery')) },
    403: refusal("The `Origin` isn't allowed."),
    421: WRONG_HOST,
  },
});

const sendEvents = {
  operationId: 'sendEvents',
  summary: 'Send an Event or a batch',
  description:
    "A batch is accepted or refused as a whole. It's safe to send again after a 503 or a lost response, because duplicates are dropped by `source` and `id`. The body may be compressed with gzip, deflate or br (AEP-0003 §3.2).",
  parameters: [
    {
      name: 'AEP-Version',
      in: 'header',
      required: true,
      schema: { type: 'string', enum: ['0.1'] },
    },
  ],
  requestBody: {
    required: true,
    content: {
      ...json(ref('Event')),
      'application/x-ndjson': { schema: string('One Event per line.') },
    },
  },
  responses: {
    202: { description: 'The server has all of the Events.', content: json(ref('Receipt')) },
    400: refusal('The body is incomplete, or contains an invalid Event.'),
    401: UNAUTHORIZED,
    403: refusal(
      "The token may not emit this, the `Origin` isn't allowed, or the Event is a command, which needs the WebSocket.",
    ),
    408: refusal('The body took too long to arrive.'),
    409: refusal('The session belongs to another sender.'),
    413: refusal(
      'Over a limit. By default, those are 1 MiB for an Event, and 16 MiB, 10,000 Events and 500 sessions for a body.',
    ),
    415: refusal("The content type or its encoding isn't supported."),
    421: WRONG_HOST,
    426: refusal('`AEP-Version` is missing or unknown.'),
    503: UNAVAILABLE,
  },
};

const streamEvents = {
  operationId: 'streamEvents',
  summary: 'Replay and follow Events',
  description:
    "Streams Server-Sent Events. Each message has the Event's type as its `event`, its JSON as `data`, and `session:epoch:seq` as `id`. Comments carry heartbeats, gaps and the reason why a stream ends (AEP-0003 §3.3, §5).",
  parameters: [
    {
      name: 'filter',
      in: 'query',
      description: 'Selects Events by their attributes (AEP-0003 §6).',
      content: {
        'application/json': { schema: { type: 'object' }, example: { type: 'tool.*' } },
      },
    },
    query(
      'from',
      '`all`, or a JSON array of the positions to resume after, such as `[{"session":"s1","epoch":0,"seq":4}]`. Without it, a live stream has only new Events.',
      { type: 'string', examples: ['all'] },
    ),
    query('live', 'With `0`, the stream ends after the replay.', {
      type: 'string',
      enum: ['0', '1'],
      default: '1',
    }),
    query('capture', 'The highest capture level that you want.', {
      type: 'string',
      enum: CAPTURES,
    }),
    query(
      'aepkit.cursor',
      'Resumes all sessions after a cursor, which arrives as the comment `: aepkit.cursor=…`. Pass an empty one to start. This is our extension of AEP.',
      { type: 'string' },
    ),
    {
      name: 'aepkit.prefixes',
      in: 'query',
      description:
        'Selects the sessions under these prefixes. `cust-7` covers `cust-7/a`, but not `cust-70`. This is our extension of AEP.',
      content: {
        'application/json': {
          schema: {
            type: 'array',
            items: { type: 'string', minLength: 1 },
            minItems: 1,
            maxItems: 100,
          },
          example: ['cust-7'],
        },
      },
    },
    {
      name: 'Last-Event-ID',
      in: 'header',
      description: 'Resumes one session after the message with this `id`.',
      schema: { type: 'string', examples: ['s1:0:0'] },
    },
  ],
  responses: {
    200: {
      description: 'The stream.',
      content: { 'text/event-stream': { schema: { type: 'string' } } },
    },
    400: refusal('A parameter is invalid, repeated or too long.'),
    401: UNAUTHORIZED,
    403: refusal("The token may not observe, or the `Origin` isn't allowed."),
    406: refusal('`Accept` excludes an event stream.'),
    421: WRONG_HOST,
    503: UNAVAILABLE,
  },
};

const schemas = {
  Event,
  ...COLLECTOR_SCHEMAS,
  Receipt: {
    type: 'object',
    required: ['accepted'],
    properties: { accepted: count('The number of Events, including duplicates.') },
  },
  Discovery: {
    type: 'object',
    required: ['aep', 'role', 'endpoints', 'capabilities'],
    properties: {
      aep: strings('The supported versions.'),
      role: string('What kind of server this is, such as `relay`.'),
      endpoints: {
        type: 'object',
        description: 'A path or a full URL for each route.',
        required: ['events'],
        properties: {
          events: string('Where to send Events.'),
          stream: string('Where to read them.'),
          socket: string('The WebSocket, which also carries commands.'),
        },
      },
      capabilities: { type: 'object', description: 'See AEP-0003 §4.1.' },
    },
  },
  Error: {
    type: 'object',
    required: ['error', 'detail'],
    properties: {
      error: string('The kind of problem, such as `invalid-event`.'),
      detail: string('What happened, for people.'),
      code: string('A more specific kind, such as `missing-token`.'),
      index: count('Which Event of the batch is to blame, from 0.'),
      line: count('Its line, from 1.'),
      path: string('Its member, such as `$.time`.'),
      versions: strings('The supported versions, with a 426.'),
    },
  },
};

export const OPENAPI = {
  openapi: '3.1.0',
  info: {
    title: 'Agent Event Protocol over HTTP',
    version: '0.1',
    description:
      "The routes of an aepkit relay, collector or embedded server. Commands need the WebSocket, which OpenAPI can't describe. A server without tokens only serves its own machine, and withholds text from readers.",
    license: { name: 'Apache-2.0', identifier: 'Apache-2.0' },
  },
  servers: [{ url: 'http://127.0.0.1:8787' }],
  security: [{ token: [] }, {}],
  paths: {
    '/events': { post: sendEvents, get: discover('discoverAtEvents') },
    '/stream': { get: streamEvents },
    '/.well-known/aep': { get: discover('discover') },
    ...COLLECTOR_PATHS,
  },
  components: { securitySchemes: { token: { type: 'http', scheme: 'bearer' } }, schemas },
};

import * as Type from 'typebox';
import { expect, it } from 'vitest';

import { ROUTES, SESSION } from '../../src/api/index.js';
import { nullable } from '../../src/api/schema.js';
import { defineRoute, METADATA, prefiltered, record, visibleTo } from '../../src/api/server.js';
import { appWith, GUEST, OWNER } from './support.js';

const SECRET = 'what a person wrote';

it('a new string in a session is hidden from a caller without the right to content', async () => {
  const response = Type.Object({ agent: SESSION.properties.agent, summary: Type.String() });
  const route = defineRoute('GET /session', { summary: '', scope: 'observe', response });
  const handler = () => ({ agent: 'codex', summary: SECRET });

  const asGuest = await appWith(route, handler, GUEST).request('/session');
  const asOwner = await appWith(route, handler, OWNER).request('/session');
  expect(await asGuest.json()).toEqual({ agent: 'codex', summary: null });
  expect(await asOwner.json()).toEqual({ agent: 'codex', summary: SECRET });
});

it('the stream of changes hides content, and properties that its schema lacks', async () => {
  const session = { agent: 'codex', folder: SECRET, added: SECRET, turn: { prompt: SECRET } };
  const data = { now: 1, revision: 2, sessions: [session as never], deleted: [3] };
  async function* messages() {
    yield { comment: 'open' };
    yield { id: 2, data };
  }

  const app = appWith(ROUTES['GET /api/changes'], () => messages, GUEST);
  const visible = { ...data, sessions: [{ agent: 'codex', folder: null, turn: { prompt: null } }] };
  const response = await app.request('/api/changes');
  expect(await response.text()).toBe(`: open\n\nid: 2\ndata: ${JSON.stringify(visible)}\n\n`);
});

const ROW = Type.Union([
  Type.Object({ kind: Type.Literal('name'), value: METADATA }),
  Type.Object({ kind: Type.Literal('text'), value: Type.String() }),
]);

it.each<[string, Type.TSchema, unknown, unknown]>([
  ['a listed string', Type.Enum(['open']), 'open', 'open'],
  ['a string that its enum lacks', Type.Enum(['open']), SECRET, null],
  ['metadata that can be null', nullable(METADATA), 'Bash', 'Bash'],
  ['a string in the place of a number', nullable(Type.Number()), SECRET, null],
  ['an object in the place of metadata', METADATA, { text: SECRET }, {}],
  ['a value of any type', Type.Unknown(), [SECRET, 1, { a: SECRET }], [null, 1, {}]],
  ['a tuple', Type.Tuple([METADATA, Type.String()]), ['a', SECRET, SECRET], ['a', null, null]],
  ['names that are content', record(Type.String(), Type.Number()), { [SECRET]: 1 }, {}],
  ['names that are metadata', record(METADATA, Type.String()), { a: SECRET }, { a: null }],
  ['a property of the prototype', Type.Object({}), { constructor: 1 }, {}],
  ['a branch with metadata', ROW, { kind: 'name', value: 'a' }, { kind: 'name', value: 'a' }],
  ['a branch with content', ROW, { kind: 'text', value: SECRET }, { kind: 'text', value: null }],
  ['a string that fits two branches', Type.Union([METADATA, Type.String()]), SECRET, null],
  ['a prefiltered value', prefiltered(Type.Unknown()), { a: 'b' }, { a: 'b' }],
])('visibleTo shows a guest only the harmless part of %s', (_, schema, value, visible) => {
  expect(visibleTo(GUEST, schema, value)).toEqual(visible);
});

it('a handler cannot bypass the schema with a finished response', async () => {
  const route = defineRoute('GET /raw', { summary: '', scope: 'observe', response: Type.String() });
  // @ts-expect-error The response is not prefiltered.
  const app = appWith(route, () => new Response(SECRET), GUEST);
  expect((await app.request('/raw')).status).toBe(500);
});

// The log shares the module `pg` with the app, which may have changed its global settings.
import { connect as connectClient } from '@aepkit/client';
import { createServer } from '@aepkit/server';
import { buildEvent } from '@aepkit/testkit';
import pg from 'pg';
import { beforeEach, expect, it, onTestFinished } from 'vitest';

import { connect } from '../../src/database.js';
import { open, server, url, useDatabase } from './support.js';

/** PostgreSQL's own types, including their arrays, have ids below 10,000. */
const TYPES = Array.from({ length: 10_000 }, (_, oid) => oid);
const appParser = (): string => 'parsed by the app';
const APP_DEFAULTS = {
  binary: true,
  client_encoding: 'latin1',
  options: '-c default_transaction_read_only=on',
  lock_timeout: 1,
  idle_in_transaction_session_timeout: 1,
  statement_timeout: 1,
  query_timeout: 1,
  replication: 'database',
};

useDatabase();
beforeEach(() => {
  const parsers = TYPES.map((oid) => pg.types.getTypeParser(oid) as () => unknown);
  const defaults = Object.keys(APP_DEFAULTS).map((key) => [key, Reflect.get(pg.defaults, key)]);
  for (const oid of TYPES) pg.types.setTypeParser(oid, appParser);
  Object.assign(pg.defaults, APP_DEFAULTS);
  return () => {
    for (const oid of TYPES) pg.types.setTypeParser(oid, parsers[oid]!);
    Object.assign(pg.defaults, Object.fromEntries(defaults));
  };
});

it("Events and commands pass between servers, whatever the app's parsers and defaults", async () => {
  const token = 'a-token-of-the-tests';
  await using first = createServer({ token, events: await open() });
  await using second = createServer({ token, events: await open() });
  const commands: string[] = [];
  await using agent = connectClient(await first.listen(0), {
    token,
    identity: { agent: 'bot' },
    capabilities: { control: { accepts: ['control.cancel'] } },
    onCommand: ({ event }) => void commands.push(event.id),
  });
  const base = await second.listen(0);
  await using person = connectClient(base, { token });

  const event = buildEvent({ agent: 'bot', session: 'zwölf', seq: 1 });
  await agent.send(event);
  for (const from of ['all', JSON.stringify([{ session: 'zwölf', epoch: 0, seq: 0 }])]) {
    const query = new URLSearchParams({ from, live: '0', access_token: token });
    const replay = async () => (await fetch(`${base}/stream?${query}`)).text();
    await expect.poll(replay).toContain(JSON.stringify(event));
  }
  const cancel = buildEvent({ type: 'control.cancel', session: 'zwölf', seq: undefined, data: {} });
  expect(await person.command(cancel)).toMatchObject({ type: 'sent' });
  await expect.poll(() => commands).toEqual([cancel.id]);

  expect(TYPES.filter((oid) => pg.types.getTypeParser(oid) !== appParser)).toEqual([]);
  expect(pg.defaults).toMatchObject(APP_DEFAULTS);
});

async function select(address: string, columns: string): Promise<unknown> {
  const db = connect(address, server.password);
  onTestFinished(() => db.close());
  // Only a statement with a parameter can get binary results.
  return (await db.read(`SELECT ${columns} WHERE $1`, true))[0];
}

it("no column is read with one of the app's parsers", async () => {
  const id = crypto.randomUUID();
  const columns = `true AS yes, false AS no, 2::int2, 4::int4, 8::int8, '[1]'::json, '{}'::jsonb,
    '${id}'::uuid, 'ö'::text, '{1}'::int8[] AS list, 'a'::bytea`;
  expect(await select(url, columns)).toEqual({
    ...{ yes: true, no: false, int2: 2, int4: 4, int8: 8, json: [1], jsonb: {} },
    ...{ uuid: id, text: 'ö', list: '{1}', bytea: '\\x61' },
  });
});

it("a connection gets the settings in the URL, but not those in the app's defaults", async () => {
  const columns = `current_setting('lock_timeout') AS lock, current_setting('work_mem') AS memory,
    current_setting('idle_in_transaction_session_timeout') AS idle`;
  expect(await select(url, columns)).toMatchObject({ lock: '0', idle: '0' });
  const query = '?lock_timeout=7&idle_in_transaction_session_timeout=9000&options=-cwork_mem%3D3MB';
  expect(await select(url + query, columns)).toEqual({ lock: '7ms', idle: '9s', memory: '3MB' });
});

import { writeFile } from 'node:fs/promises';

import { startMonitor } from '@aepkit/monitor-plugins/monitor';
import {
  buildEvent,
  ENDPOINT_REQUESTS,
  ENDPOINT_VARYING,
  httpRequest,
  recordResponses,
  tempDir,
} from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { recordsOf } from './spool-support.js';

const TOKEN = 'secret-secret-secret-secret-0001';
const event = (seq: number, more: Readonly<Record<string, unknown>> = {}): string =>
  JSON.stringify(buildEvent({ id: `e${seq}`, session: 's1', seq, ...more }));
const command = event(9, { type: 'control.cancel', seq: undefined, data: {} });
const json = (path: string, body: string, ...headers: readonly string[]): Buffer =>
  httpRequest(`POST ${path}`, ['Content-Type: application/json', ...headers], body);
const lines = (path: string, body: string, ...headers: readonly string[]): Buffer =>
  httpRequest(`POST ${path}`, ['Content-Type: application/x-ndjson', ...headers], body);

const START = '{"session_id":"h1","hook_event_name":"SessionStart","source":"startup"}';
const KEY = 'Idempotency-Key: 01JAAA00000000000000000003';
const records = recordsOf()
  .slice(0, 2)
  .map((record) => JSON.stringify({ ...record, time: 1_767_225_600_000 }));

const HOOKS = {
  'a hook call': json('/hooks/claude-code', START),
  'a hook call with a key': json('/hooks/claude-code', START.replace('h1', 'h2'), KEY),
  'the same hook call again': json('/hooks/claude-code', START.replace('h1', 'h2'), KEY),
  'a hook call with a malformed key': json('/hooks/claude-code', START, 'Idempotency-Key: x'),
  'a hook call that may be held, and asks nothing': json(
    '/hooks/claude-code',
    START.replace('h1', 'h3'),
    'AEP-Hold: 1000',
  ),
  'records of hook calls': lines('/hooks/claude-code', `${records.join('\n')}\n{"v":1,\n`),
  'a record without a key that asks to wait': lines(
    '/hooks/claude-code',
    records[0] ?? '',
    'AEP-Hold: 1000',
  ),
  'a hook of an unknown agent': json('/hooks/other', START),
  'a hook payload that is no JSON': json('/hooks/claude-code', 'hello'),
  'a hook payload without a session': json('/hooks/claude-code', '{}'),
  'a hook payload of a type that a page may send': httpRequest(
    'POST /hooks/claude-code',
    ['Content-Type: text/plain'],
    START,
  ),
  'a hook payload in an unknown coding': json(
    '/hooks/claude-code',
    START,
    'Content-Encoding: zstd',
  ),
  'a hook payload that is too large': json('/hooks/claude-code', 'x'.repeat(5000)),
  'too many records of hook calls': lines('/hooks/claude-code', '{}\n'.repeat(6)),
  'another method on hooks': httpRequest('GET /hooks/claude-code'),
};

const IMPORT = {
  'an import': lines('/api/import/events', `${event(0)}\n${event(1)}\n`, 'AEP-Version: 0.1'),
  'an import with a duplicate and a command': lines(
    '/api/import/events',
    `${event(1)}\n${command}\n`,
    'AEP-Version: 0.1',
  ),
  'an import without a version': lines('/api/import/events', event(0)),
  'an import with a bad line': lines('/api/import/events', `${event(0)}\n{}\n`, 'AEP-Version: 0.1'),
  'discovery under import': httpRequest('GET /api/import/events'),
};

const QUERIES = {
  'sessions with a limit out of range': httpRequest('GET /api/sessions?limit=1001'),
  'another method on sessions': httpRequest('PUT /api/sessions'),
  'an export': httpRequest(`GET /api/export?filter=${encodeURIComponent('{"session":"s1"}')}`),
  'an export of nothing': httpRequest('GET /api/export?through=0'),
  'an export with an invalid filter': httpRequest('GET /api/export?filter=x'),
  'an export with an invalid position': httpRequest('GET /api/export?after=-1'),
  'sessions with another Host': httpRequest('GET /api/sessions', ['Host: evil.example']),
};

const OBSERVER = `Authorization: Bearer ${TOKEN}`;
const AUTHORIZED = {
  'health without a token': httpRequest('GET /healthz'),
  'sessions without a token': httpRequest('GET /api/sessions'),
  'sessions with a token in the URL': httpRequest(`GET /api/sessions?access_token=${TOKEN}`),
  'an export with a token': httpRequest('GET /api/export', [OBSERVER]),
  'an export without a token': httpRequest('GET /api/export'),
  'a hook call without a token': json('/hooks/claude-code', START),
  'a hook call with a token that may only observe': json('/hooks/claude-code', START, OBSERVER),
  'an import without a token': lines('/api/import/events', event(0), 'AEP-Version: 0.1'),
  'an import of a command with a token that may not control': lines(
    '/api/import/events',
    command,
    'AEP-Version: 0.1',
    `${OBSERVER}-emit`,
  ),
};

// To record anew after a change on purpose: npx vitest run test/answers.test -u
it('monitor answers as recorded in answers.txt, byte for byte', async () => {
  await using folder = await tempDir();
  const tokens = folder.file('tokens');
  await writeFile(tokens, `reader observe ${TOKEN}\nemitter emit ${TOKEN}-emit\n`, { mode: 0o600 });
  const limits = { 'max-batch': 5, 'max-body-bytes': 4000, 'max-event-bytes': 2000 };
  const open = await startMonitor({
    port: 0,
    'local-read': 'metadata',
    data: folder.file('open'),
    spool: 'off',
    ...limits,
  });
  const closed = await startMonitor({
    port: 0,
    'local-read': 'metadata',
    data: folder.file('closed'),
    spool: 'off',
    'token-file': tokens,
  });
  const records = [
    await recordResponses(
      open.port,
      { ...ENDPOINT_REQUESTS, ...IMPORT, ...QUERIES, ...HOOKS },
      ENDPOINT_VARYING,
    ),
    await recordResponses(closed.port, AUTHORIZED, ENDPOINT_VARYING),
  ];
  await Promise.all([open.close(), closed.close()]);
  await expect(records.join('')).toMatchFileSnapshot('answers.txt');
});

import { buildWire, httpRequest, recordResponses } from '@aepkit/testkit';
import { afterEach, expect, it } from 'vitest';

import { closeAll, endpoint } from './support.js';

afterEach(closeAll);

const TOKEN = 'secret-secret-secret-secret-0001';
const PAGE = 'Origin: https://console.example';
const get = (query: string, ...headers: readonly string[]): Buffer =>
  httpRequest(`GET /stream${query}`, headers);
const event = (seq: number, more: Readonly<Record<string, unknown>> = {}) =>
  buildWire({ id: `e${seq}`, seq, ...more });

const REPLAYS = {
  'a replay of everything': get('?from=all&live=0'),
  'a replay with a gap marker': get(
    `?live=0&from=${encodeURIComponent('[{"session":"s1","epoch":0,"seq":1}]')}`,
  ),
  'a replay after a position that is held': get(
    `?live=0&from=${encodeURIComponent('[{"session":"s1","epoch":0,"seq":4}]')}`,
  ),
  'a replay after Last-Event-ID': get('?live=0', 'Last-Event-ID: s1:0:5'),
  'a Last-Event-ID that cannot be read': get('?live=0', 'Last-Event-ID: hello'),
  'a replay at a lower capture level': get('?from=all&live=0&capture=none'),
  'a replay of some Events': get(
    `?from=all&live=0&filter=${encodeURIComponent('{"session":"s2"}')}`,
  ),
};

const REJECTED = {
  'a filter that is no JSON': get('?filter=x'),
  'a filter with an unknown operator': get(
    `?filter=${encodeURIComponent('{"session":{"near":1}}')}`,
  ),
  'a parameter that comes twice': get('?live=0&live=1'),
  'a parameter that is not UTF-8': get('?filter=%ff'),
  'an unknown capture level': get('?capture=all'),
  'positions that are none': get('?from=%5B1%5D'),
  'another media type': get('', 'Accept: application/json'),
  'another method': httpRequest('POST /stream'),
  'another Host': get('', 'Host: evil.example'),
  'another Origin': get('', 'Origin: http://evil.example'),
  'a proxy without a token': get('', 'X-Forwarded-For: 10.0.0.1'),
  'a preflight of another origin': httpRequest('OPTIONS /stream', [
    'Origin: http://evil.example',
    'Access-Control-Request-Method: GET',
  ]),
};

const AUTHORIZED = {
  'no token': get(''),
  'a wrong token in the URL': get('?access_token=wrong-wrong-wrong-wrong-wrong-01'),
  'a token that may only emit': get('', `Authorization: Bearer ${TOKEN}-emit`),
  'no token from an allowed page': get('', PAGE),
  'the token in the URL from an allowed page': get(`?live=0&access_token=${TOKEN}`, PAGE),
  'a preflight of an allowed page': httpRequest('OPTIONS /stream', [
    PAGE,
    'Access-Control-Request-Method: GET',
  ]),
};

// To record intended changes: npx vitest run binding-sse/test/answers -u
it('SSE binding answers as recorded in answers.txt, byte for byte', async () => {
  const open = await endpoint({
    buffer: { perSession: 3 },
    hub: { maxConnections: 1 },
  });
  await open.emit(
    ...[0, 1, 2, 3, 4, 5].map((seq) => event(seq)),
    event(0, { id: 'other', session: 's2', epoch: 2, data: { tool: { name: 'größe' } } }),
  );
  const records = [await recordResponses(open.port, { ...REPLAYS, ...REJECTED })];
  const live = {
    'a live stream until the endpoint shuts down': [
      get(''),
      /: stream\n\n/,
      async () =>
        records.push(
          await recordResponses(open.port, {
            'more connections than the endpoint serves': get(''),
          }),
        ),
      () =>
        open.emit(
          event(6),
          event(7, {
            id: 'agent',
            type: 'agent.registered',
            session: undefined,
            seq: undefined,
            data: undefined,
          }),
        ),
      () => open.hub.close(),
    ],
  };
  records.push(
    await recordResponses(open.port, live),
    await recordResponses(open.port, { 'a hub that is closing': get('') }),
  );

  const closed = await endpoint({
    access: {
      tokens: [
        { name: 'reader', token: TOKEN, scopes: ['observe'] },
        { name: 'emitter', token: `${TOKEN}-emit`, scopes: ['emit'] },
      ],
      allowedOrigins: ['https://console.example'],
    },
  });
  records.push(await recordResponses(closed.port, AUTHORIZED));
  await expect(records.join('')).toMatchFileSnapshot('answers.txt');
});

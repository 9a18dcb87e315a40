import { createRouter } from '@aepkit/hub';
import {
  buildEvent,
  buildWire,
  clientFrame,
  httpRequest,
  recordResponses,
  type Step,
  upgradeRequest,
} from '@aepkit/testkit';
import { afterEach, expect, it } from 'vitest';

import { BOTH, closeAll, CONSUMER, EMITTER, endpoint, TOKEN } from './server-support.js';

afterEach(closeAll);

type Message = object | string | Buffer | RegExp;

const frame = (message: Message): Buffer | RegExp =>
  Buffer.isBuffer(message) || message instanceof RegExp
    ? message
    : clientFrame(typeof message === 'string' ? message : JSON.stringify(message));
const CLOSE = clientFrame(Buffer.from([0x03, 0xe8]), { opcode: 8 });
const END = [frame({ type: 'ping', t: 'end' }), /"t":"end"/, CLOSE] as const;
/**
 * Wait for the answer to the hello, because a protocol error in the same packet would end the
 * connection before it.
 */
const GREETED = /"hello"/;
const event = (seq: number, more: Readonly<Record<string, unknown>> = {}) =>
  buildEvent({ id: `e${seq}`, seq, ...more });
const command = { type: 'control.cancel', seq: undefined, data: {} };

/** Sends these messages, waits until they are handled, and disconnects. */
const say = (...messages: readonly Message[]): Step[] => [
  upgradeRequest(),
  ...messages.map(frame),
  ...END,
];
/** Sends these messages, and disconnects when the endpoint does. */
const ended = (...messages: readonly Message[]): Step[] => [
  upgradeRequest(),
  ...messages.map(frame),
  /\x88[^]{3}/,
  CLOSE,
];

const CONVERSATIONS = {
  'a consumer': say(CONSUMER),
  'an emitter': say(EMITTER, event(0), event(1), event(2), event(3)),
  'both, with a subscription': say(
    BOTH,
    { type: 'subscribe', id: 'live' },
    event(4),
    event(4),
    /"id":"e4"[^]*"id":"e4"/,
    { type: 'unsubscribe', id: 'live' },
    event(5),
  ),
  'a replay of everything': say(
    CONSUMER,
    { type: 'subscribe', id: 'all', from: 'all' },
    { type: 'subscribe', id: 'none', from: 'all', capture: 'none' },
    /"seq":5,"capture"/,
  ),
  'a replay with a gap marker': say(
    CONSUMER,
    {
      type: 'subscribe',
      id: 'gap',
      from: [{ session: 's1', epoch: 0, seq: 0 }],
      filter: { agent: 'a1' },
    },
    /"seq":5/,
  ),
  'a subscription with an invalid filter': say(CONSUMER, {
    type: 'subscribe',
    id: 'bad',
    filter: { session: { near: 1 } },
  }),
  'a subscription without id': say(CONSUMER, { type: 'subscribe' }),
  'one subscription more than allowed': say(
    CONSUMER,
    ...['a', 'b', 'c'].map((id) => ({ type: 'subscribe', id })),
  ),
  'a roster': say(BOTH, event(6), { type: 'ping', t: 'kept' }, { type: 'roster', id: 'r' }),
  'an Event from a consumer': say(CONSUMER, event(7)),
  'an invalid Event': say(EMITTER, event(7, { time: 'yesterday' })),
  'an Event that is too large': say(EMITTER, event(7, { subject: 'x'.repeat(1500) })),
  'a command without a token': say(BOTH, event(7, command)),
  'a second hello': say(CONSUMER, CONSUMER),
  'an unknown frame': say(CONSUMER, { type: 'future' }),
  'messages that cannot be read': say(
    CONSUMER,
    'hello',
    '[]',
    '{}',
    '{"type":"ping","type":"ping"}',
  ),
  'a ping of the protocol below': [
    upgradeRequest(),
    frame(CONSUMER),
    clientFrame('are you there', { opcode: 9 }),
    ...END,
  ],
  'a closing': [
    upgradeRequest(),
    frame(CONSUMER),
    frame({ type: 'closing', reason: 'done' }),
    CLOSE,
  ],
};

const ENDED = {
  'a first message that is no hello': ended({ type: 'subscribe', id: 's' }),
  'a first message that is binary': ended(clientFrame('x', { opcode: 2 })),
  'no version in common': ended({ ...CONSUMER, versions: ['9.9'] }),
  'a hello without a role': ended({ type: 'hello', versions: ['0.1'] }),
  'an emitter without an agent': ended({ ...EMITTER, identity: {} }),
  'a hello that is too large': ended({ ...CONSUMER, capabilities: { x: 'x'.repeat(1000) } }),
  'a binary message': ended(CONSUMER, GREETED, clientFrame('x', { opcode: 2 })),
  'too many messages that cannot be read': ended(
    CONSUMER,
    GREETED,
    ...Array.from({ length: 5 }, () => 'x'),
  ),
  'a message that is too large': ended(CONSUMER, GREETED, 'x'.repeat(3000)),
  'text that is not UTF-8': ended(CONSUMER, GREETED, clientFrame(Buffer.from([0x22, 0xff, 0x22]))),
  'a frame without a mask': ended(CONSUMER, GREETED, clientFrame('x', { mask: false })),
};

const UPGRADES = {
  'another path': upgradeRequest('/other'),
  'another Host': upgradeRequest('/socket', ['Host: evil.example']),
  'another Origin': upgradeRequest('/socket', ['Origin: http://evil.example']),
  'a proxy without a token': upgradeRequest('/socket', ['X-Forwarded-For: 10.0.0.1']),
  'two tokens in the URL': upgradeRequest('/socket?access_token=a&access_token=b'),
  'a token that is not UTF-8': upgradeRequest('/socket?access_token=%ff'),
  'a URL that is too long': upgradeRequest(`/socket?${'x'.repeat(200)}`),
  'another version of WebSocket': upgradeRequest('/socket', ['Sec-WebSocket-Version: 7']),
  'no key': upgradeRequest('/socket', ['Sec-WebSocket-Key:']),
  'another method': httpRequest('POST /socket', ['Upgrade: websocket', 'Connection: Upgrade']),
  'subprotocols and compression': [
    upgradeRequest('/socket', [
      'Sec-WebSocket-Protocol: aep, chat',
      'Sec-WebSocket-Extensions: permessage-deflate',
    ]),
    frame(CONSUMER),
    ...END,
  ],
};

const AUTHORIZED = {
  'no token': upgradeRequest(),
  'a wrong token': upgradeRequest('/socket', [
    'Authorization: Bearer wrong-wrong-wrong-wrong-wrong-01',
  ]),
  'the token in the URL': [upgradeRequest(`/socket?access_token=${TOKEN}`), frame(BOTH), ...END],
  'a subscription with a token that may only emit': [
    upgradeRequest(`/socket?access_token=${TOKEN}-emit`),
    frame(BOTH),
    frame({ type: 'subscribe', id: 's' }),
    ...END,
  ],
  'a command that finds no target': [
    upgradeRequest(`/socket?access_token=${TOKEN}`),
    frame(BOTH),
    frame(event(7, command)),
    ...END,
  ],
};

// To record intended changes: npx vitest run binding-ws/test/answers -u
it('WebSocket binding answers as recorded in answers.txt', async () => {
  const hub = { commands: createRouter(), maxSubscriptions: 2 };
  const open = await endpoint({
    hub,
    buffer: { perSession: 3 },
    ws: {
      maxUrlChars: 150,
      maxHelloBytes: 900,
      maxEventBytes: 1000,
      maxMessageBytes: 2000,
      maxInvalidMessages: 4,
    },
  });
  const records = [await recordResponses(open.port, { ...CONVERSATIONS, ...ENDED, ...UPGRADES })];
  const live = {
    'a shutdown': [
      upgradeRequest(),
      frame(CONSUMER),
      frame({ type: 'subscribe', id: 's' }),
      /"subscribed"/,
      () => open.emit(buildWire({ id: 'e9', seq: 9 })),
      () => open.hub.close(),
      /\x88[^]{3}/,
      CLOSE,
    ],
    'a hub that is closing': ended(CONSUMER),
  };
  records.push(await recordResponses(open.port, live));
  await open.binding.close();
  records.push(await recordResponses(open.port, { 'a binding that is closed': upgradeRequest() }));

  const tokens = [
    { name: 'all', token: TOKEN, scopes: ['emit', 'observe', 'control'] as const },
    { name: 'emitter', token: `${TOKEN}-emit`, scopes: ['emit'] as const },
  ];
  const closed = await endpoint({ hub: { commands: createRouter() }, access: { tokens } });
  records.push(await recordResponses(closed.port, AUTHORIZED));
  const text = records.join('').replaceAll(/(?<="aepkit\.memory":\{"id":")\w+/g, '<id>');
  await expect(text).toMatchFileSnapshot('answers.txt');
});

import { own } from '@aepkit/utils';

import { Warning } from './errors.js';
import { expectEqual, expectRefusal, expectVersions, type Message } from './expect.js';
import type { Check, Credentials, Probe } from './probe.js';

/** Covers discovery, ingestion and authentication. */
export const HTTP_CHECKS: readonly Check[] = [
  {
    name: 'discovery',
    rule: 'GET /events describes the endpoint',
    section: 'AEP-0003 §3.4',
    run: checkDiscovery,
  },
  {
    name: 'versions',
    rule: 'an unknown version gets 426',
    section: 'AEP-0003 §3.2',
    run: checkVersions,
  },
  {
    name: 'refusals',
    rule: 'invalid requests get their errors',
    section: 'AEP-0003 §3.2',
    run: checkInvalidRequests,
  },
  {
    name: 'validation',
    rule: 'invalid Events reach no consumer',
    section: 'AEP-0003 §3.2',
    run: checkValidation,
  },
  {
    name: 'tolerance',
    rule: 'unusual but valid Events are delivered',
    section: 'AEP-0001 §5 to §7',
    run: checkTolerance,
  },
  {
    name: 'authentication',
    rule: 'every binding rejects a wrong token',
    section: 'AEP-0003 §8.1',
    run: checkWrongTokens,
  },
  {
    name: 'anonymous',
    rule: 'all bindings require a token, or none does',
    section: 'AEP-0003 §8.1',
    run: checkAnonymous,
  },
];

const INVALID_MEMBERS: Readonly<Record<string, Message>> = {
  'without id': { id: undefined },
  'without source': { source: undefined },
  'without agent': { agent: undefined },
  'without seq': { seq: undefined },
  'with an invalid time': { time: 'noon' },
  'with a negative seq': { seq: -1 },
  'with seq as a string': { seq: '1' },
  'with an upper-case type': { type: 'Run.Started' },
  'with an unknown severity': { severity: 'fatal' },
  'with an unknown capture level': { capture: 'all' },
};

async function checkDiscovery(probe: Probe): Promise<void> {
  const { status, type, body } = await probe.get(new URL('events', probe.target.url));
  expectEqual('status and type', [status, type], [200, 'application/json']);
  expectVersions('aep', body?.aep);
  expectEqual('type of endpoints.events', typeof own(body?.endpoints, 'events'), 'string');
  const replay = probe.advertised('capabilities', 'replay');
  if (replay !== undefined) {
    expectEqual('type of capabilities.replay.buffer', typeof own(replay, 'buffer'), 'number');
  }

  if (new URL(probe.target.url).pathname !== '/') return;
  const wellKnown = await probe.get(new URL('.well-known/aep', probe.target.url));
  if (wellKnown.body?.aep === undefined) {
    throw new Warning('the document should also be at /.well-known/aep');
  }
}

async function checkVersions(probe: Probe): Promise<void> {
  const { status, body } = await probe.post([probe.event()], {
    headers: { 'aep-version': '99.0' },
  });
  expectEqual('status for AEP-Version: 99.0', status, 426);
  expectVersions('versions in the response', body?.versions);
}

async function checkInvalidRequests(probe: Probe): Promise<void> {
  for (const [subject, members] of Object.entries(INVALID_MEMBERS)) {
    const { status, body } = await probe.post([probe.event(members)]);
    expectEqual(
      `status and error for an Event ${subject}`,
      [status, body?.error],
      [400, 'invalid-event'],
    );
  }
  for (const body of ['{', 'null']) {
    expectRefusal(`the body ${body}`, (await probe.post([body])).status);
  }
  const plainText = await probe.post([probe.event()], {
    headers: { 'content-type': 'text/plain' },
  });
  expectEqual('status for text/plain', plainText.status, 415);
}

async function checkValidation(probe: Probe): Promise<void> {
  const readers = await probe.subscribe();
  const valid = probe.event();
  const { status } = await probe.post([valid, probe.event({ time: 'noon' })]);
  // An endpoint may answer line by line, and accept the valid ones.
  if (status !== 207) expectEqual('status for a batch with an invalid line', status, 400);
  if (probe.has('socket')) {
    const emitter = await probe.hello('emitter');
    emitter.send(probe.event({ time: 'noon' }));
    await emitter.roundTrip();
  }
  await probe.expectEvents('Events after invalid ones', readers, status === 207 ? [valid] : []);
}

async function checkTolerance(probe: Probe): Promise<void> {
  const session = `${probe.session}/é: &..`;
  const readers = await probe.subscribe({ filter: { session: [probe.session, session] } });
  const first = probe.event();
  const events = [
    first,
    probe.event({ id: 'not a ULID', time: '2001-02-03T04:05:06.789+05:30' }),
    probe.event({ aepkitflag: true, aepkitcount: 1, aepkitname: 'x' }),
    probe.event({ type: 'run.started', run: 'r', data: { trigger: 'user', unknown: 1 } }),
    probe.event({ seq: 100 }),
    // Ids are only unique within a source.
    probe.event({ id: first.id, source: 'aep://conformance/second-source' }),
    probe.event({ session }),
  ];
  for (const event of events) await probe.emit(event);
  const last = [probe.event(), probe.event({ session })];
  await probe.expectEvents('valid Events', readers, events, last);
}

/** Whether each of the endpoint's bindings admits a caller. */
type Admissions = Readonly<Record<string, boolean>>;

async function probeReadAccess(probe: Probe, credentials: Credentials): Promise<Admissions> {
  const admitted: Record<string, boolean> = {};
  if (probe.has('stream')) admitted.SSE = (await probe.requestStream({}, { credentials })).ok;
  if (probe.has('socket')) {
    // A refusal can be an HTTP status, an error frame, or the end of the connection.
    const subscribing = probe.socketSubscription({}, credentials);
    admitted.WebSocket = (await subscribing.catch(() => undefined)) !== undefined;
  }
  return admitted;
}

/** An endpoint may reserve a session for its first sender, so each attempt has its own. */
async function probeSendAccess(probe: Probe, credentials: Credentials): Promise<Admissions> {
  const posted = probe.event({ session: `${probe.session}-post` });
  const POST = (await probe.post([posted], { credentials })).status < 400;
  if (!probe.has('socket')) return { POST };

  const emitter = await probe.hello('emitter', {}, credentials).catch(() => undefined);
  if (emitter === undefined) return { POST, WebSocket: false };
  const event = probe.event({ session: `${probe.session}-socket` });
  const filter = { session: [probe.session, event.session] };
  const consumer = await probe.socketSubscription({ filter });
  emitter.send(event);
  await emitter.roundTrip();
  await probe.drain([consumer]);
  return { POST, WebSocket: consumer.count(event) > 0 };
}

const filterBindings = (admissions: Admissions, isAdmitted: boolean): string[] =>
  Object.keys(admissions).filter((name) => admissions[name] === isAdmitted);

async function checkWrongTokens(probe: Probe): Promise<void> {
  const token = probe.requireToken();
  const wrongToken = `wrong-${probe.session}`;
  const { status } = await probe.post([probe.event()], { credentials: { header: wrongToken } });
  if (status !== 403) expectEqual('status of a POST with a wrong token', status, 401);
  const senders = filterBindings(await probeSendAccess(probe, { header: wrongToken }), true);
  expectEqual('bindings that take Events with a wrong token', senders, []);

  const attempts: Record<string, Credentials> = {
    'a wrong token': { header: wrongToken },
    'the start of the token': { header: token.slice(0, -1) || wrongToken },
    'the token and one more character': { header: `${token}x` },
  };
  // An endpoint may ignore `access_token`, and then treats such a caller as anonymous.
  if (filterBindings(await probeReadAccess(probe, {}), true).length === 0) {
    attempts['a wrong access_token'] = { query: wrongToken };
  }
  for (const [subject, credentials] of Object.entries(attempts)) {
    const readable = filterBindings(await probeReadAccess(probe, credentials), true);
    expectEqual(`bindings that can be read with ${subject}`, readable, []);
  }
}

/** A token is optional on localhost, but it's useless unless every binding requires it. */
async function checkAnonymous(probe: Probe): Promise<void> {
  probe.requireToken();
  const rights = { read: await probeReadAccess(probe, {}), send: await probeSendAccess(probe, {}) };
  const allowed: string[] = [];
  for (const [verb, admissions] of Object.entries(rights)) {
    const [open] = filterBindings(admissions, true);
    const [guarded] = filterBindings(admissions, false);
    if (open === undefined) continue;
    if (guarded !== undefined) {
      throw new Error(`${guarded} needs a token to ${verb} Events, but ${open} does not`);
    }
    allowed.push(verb);
  }
  if (allowed.length === 0) return;
  throw new Warning(
    `no token is needed to ${allowed.join(' and ')} Events, which is allowed only on localhost`,
  );
}

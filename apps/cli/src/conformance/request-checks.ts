import { own } from '@aepkit/envelope/internal';

import { type Check, expectEqual, type Probe, Skipped } from './probe.js';

/** Checks of single HTTP requests. */
export const REQUEST_CHECKS: readonly Check[] = [
  { name: 'discovery', rule: 'GET /events describes the endpoint', section: 'AEP-0003 §3.4', run: checkDiscovery },
  { name: 'versions', rule: 'an unknown version gets 426', section: 'AEP-0003 §3.2', run: checkVersions },
  { name: 'refusals', rule: 'invalid requests get their errors', section: 'AEP-0003 §3.2', run: checkRefusals },
  { name: 'authentication', rule: 'a wrong token is rejected', section: 'AEP-0003 §8.1', run: checkAuthentication },
];

async function checkDiscovery(probe: Probe): Promise<void> {
  const { status, type, body } = await probe.request(new URL('events', probe.target.url));
  expectEqual('status and type', [status, type], [200, 'application/json']);
  expectVersions('aep', body?.aep);
  for (const route of ['events', 'stream']) expectEqual(`type of endpoints.${route}`, typeof own(body?.endpoints, route), 'string');
  const replay = own(body?.capabilities, 'replay');
  if (replay !== undefined) expectEqual('type of capabilities.replay.buffer', typeof own(replay, 'buffer'), 'number');
}

async function checkVersions(probe: Probe): Promise<void> {
  const { status, body } = await probe.post([probe.event()], { 'aep-version': '99.0' });
  expectEqual('status for AEP-Version: 99.0', status, 426);
  expectVersions('versions in the response', body?.versions);
}

async function checkRefusals(probe: Probe): Promise<void> {
  const stream = await probe.stream();
  for (const [subject, members] of Object.entries({ 'without id': { id: undefined }, 'with an invalid time': { time: 'noon' }, 'with a negative seq': { seq: -1 } })) {
    const { status, body } = await probe.post([probe.event(members)]);
    expectEqual(`status and error for an Event ${subject}`, [status, body?.error], [400, 'invalid-event']);
  }
  expectEqual('status for a body that is not JSON', (await probe.post(['{'])).status, 400);
  expectEqual('status for text/plain', (await probe.post([probe.event()], { 'content-type': 'text/plain' })).status, 415);
  const { status } = await probe.post([probe.event(), probe.event({ id: undefined })]);
  // An endpoint may answer for each line, and accept the valid ones.
  if (status === 207) return;
  expectEqual('status for a batch with an invalid line', status, 400);
  const [delivered] = await probe.collect(stream);
  expectEqual('delivered Events of rejected requests', delivered?.length, 0);
}

async function checkAuthentication(probe: Probe): Promise<void> {
  if (probe.target.token === undefined) throw new Skipped('this check needs a token in AEP_TOKEN');
  const headers = { authorization: `Bearer wrong-${probe.session}` };
  const answers = { POST: await probe.post([probe.event()], headers), stream: await probe.request(probe.url('stream'), undefined, { ...headers, accept: 'text/event-stream' }) };
  for (const [subject, { status }] of Object.entries(answers)) if (status !== 403) expectEqual(`status of a ${subject} with a wrong token`, status, 401);
}

/** Throws unless the value is a list of versions that includes 0.1. */
export function expectVersions(subject: string, versions: unknown): void {
  if (!Array.isArray(versions) || !versions.includes('0.1')) expectEqual(subject, versions, ['0.1']);
}

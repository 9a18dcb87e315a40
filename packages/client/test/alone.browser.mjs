// Runs in a page and on Node, with a relay at `url`: see tools/packaging/README.md.
import { connect } from '@aepkit/client';
import { connect as connectHttp, discover } from '@aepkit/client/http';

export const expected = { versions: ['0.1'], socket: ['é0', 'é1'], http: ['é0', 'é1'] };

/** Sends two Events, and returns the ids that come back. */
async function roundTrip(client) {
  const session = crypto.randomUUID();
  const common = { aep: '0.1', type: 'tool.requested', time: '2026-01-01T00:00:00Z', agent: 'a' };
  await client.send(
    [0, 1].map((seq) => ({ ...common, source: `x:${session}`, id: `é${seq}`, session, seq })),
  );

  const ids = [];
  for await (const { id } of client.subscribe({ filter: { session }, from: 'all' })) {
    if (ids.push(id) === 2) break;
  }
  await client.close();
  return ids;
}

export async function run({ url }) {
  const { versions } = await discover(url);
  return {
    versions,
    socket: await roundTrip(connect(url)),
    http: await roundTrip(connectHttp(url)),
  };
}

import { join } from 'node:path';

import { connect } from '@aepkit/client/http';
import { startRelay } from '@aepkit/relay';
import { buildWire, launchNode, tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished } from 'vitest';

import { start } from '../support.js';

const EXAMPLE = join(import.meta.dirname, '../../../../docs/examples/forward.mjs');
const RELAY_TOKEN = 'a-token-that-only-the-relay-accepts';
const COLLECTOR_TOKEN = 'a-token-that-only-the-collector-accepts';

it('the example forwards each tool call once and redacted, even if it runs twice', async () => {
  const folder = await tempDir();
  onTestFinished(folder.remove);
  const settings = { port: 0, 'shutdown-ms': 0 };
  await using relay = await startRelay({ ...settings, token: RELAY_TOKEN });
  const collector = await start({ ...settings, token: COLLECTOR_TOKEN, data: folder.path });
  const data = { args: { user: 'kim', password: 'tiger-42' } };
  await connect(relay.url, { token: RELAY_TOKEN }).send([
    buildWire({ id: 'call', seq: 0, type: 'tool.requested', capture: 'full', data }),
    buildWire({ id: 'other', seq: 1, type: 'progress.status' }),
    buildWire({ id: 'last', seq: 2, type: 'tool.completed', data: undefined }),
  ]);

  const env = { RELAY_URL: relay.url, RELAY_TOKEN, COLLECTOR_URL: collector.url, COLLECTOR_TOKEN };
  for (let run = 0; run < 2; run += 1) {
    const forwarder = launchNode(EXAMPLE, { env });
    await forwarder.output(/Forwarded last/);
    expect((await forwarder.stop()).stderr).toBe('');
  }

  const reader = connect(collector.url, { token: COLLECTOR_TOKEN });
  expect(await Array.fromAsync(reader.subscribe({ from: 'all', live: false }))).toMatchObject([
    { id: 'call', data: { args: { user: 'kim', password: '[REDACTED:secret]' } } },
    { id: 'last' },
  ]);
});

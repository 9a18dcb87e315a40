import { tempDir } from '@aepkit/testkit';
import { hasQuic } from '@aepkit/testkit/quic';
import { skipUnless } from '@aepkit/testkit/system';
import { expect, it, onTestFinished } from 'vitest';

import { aepIn } from '../support.js';

it('a relay accepts Events over QUIC, and keeps its key across a restart', async () => {
  skipUnless(hasQuic, 'needs npm run build:quic');
  const home = await tempDir();
  onTestFinished(home.remove);
  const aep = aepIn(home.path);
  const key = home.file('key.pem');
  const tokens = ['--token-file', home.file('tokens')];
  const client = (await aep.call(['weida', 'key', key])).stdout.trim();
  await aep.call(['access', 'create-token', 'far', '--scope', 'emit', '--key', client, ...tokens]);

  async function start() {
    const relay = aep.start(['relay', '--port', '0', '--weida', 'weida://127.0.0.1:0', ...tokens]);
    onTestFinished(async () => void (await relay.stop()));
    const [address, fingerprint] = await relay.output(/weida:\/\/(\S+)@\S+:\d+/);
    return { relay, address, fingerprint };
  }

  const { relay, address, fingerprint } = await start();
  const emit = ['emit', '--type', 'progress.status', '--session', 'far'];
  expect(await aep.call([...emit, '--url', address, '--key', key])).toMatchObject({ code: 0 });
  await relay.stop();
  expect(await start()).toMatchObject({ fingerprint });
});

import { connect } from '@aepkit/client';
import { buildSession, buildWire, tempDir } from '@aepkit/testkit';
import { hasQuic, reserveUdpPort } from '@aepkit/testkit/quic';
import { needs, skipUnless } from '@aepkit/testkit/system';
import { createIdentity, loadIdentity } from '@aepkit/weida';
import { afterAll, describe, expect, it } from 'vitest';

import { aepIn, startMonitor } from '../support.js';

needs('Unix sockets');

describe('one history with several ways in and out', async () => {
  const home = await tempDir();
  const aep = aepIn(home.path);
  const socket = home.file('aep.sock');
  const quic = hasQuic ? ['--weida', `weida://127.0.0.1:${await reserveUdpPort()}`] : [];
  const monitor = await startMonitor(aep, [
    '--weida',
    socket,
    ...quic,
    '--subscriptions',
    '--local-read',
    'full',
  ]);
  afterAll(async () => {
    await monitor.process.stop();
    await home.remove();
  });

  const { session = '' } = buildWire().event;
  const line = buildWire({
    type: 'progress.status',
    data: { phase: 'é', total: 1 },
  }).json.replace('"total":1', '"total":18014398509481985');
  const tail = async (...flags: string[]): Promise<string> =>
    (await aep.run(['tail', '--json', '--no-follow', '--session', session, ...flags])).stdout;

  it('one Event goes in by JSONL, and comes out unchanged by SSE, WebSocket, weida and the subscription model', async () => {
    expect(await aep.call(['emit', '-'], { input: `${line}\n` })).toMatchObject({ code: 0 });

    const byWeida = ['--url', socket, '--state', home.file('positions')];
    const byModel = ['--state', home.file('cursor'), '--delivery'];
    const ways = [[], byWeida, [...byModel, 'replayable']];
    expect(await Promise.all(ways.map((flags) => tail(...flags)))).toEqual(
      ways.map(() => `${line}\n`),
    );

    await using client = connect(monitor.url);
    for await (const item of client.subscribe({ from: 'all' }).items()) {
      if (item.type === 'open') continue;
      expect(item).toMatchObject({ json: line });
      break;
    }

    // The next one goes in by weida, and each tail continues where it stopped.
    const next = buildWire().json;
    const sent = await aep.call(['emit', '-', '--url', socket], { input: `${next}\n` });
    expect(sent).toMatchObject({ code: 0, stderr: expect.stringContaining('1 accepted') });
    const resumed = [byWeida, [...byModel, 'at_least_once']];
    expect(await Promise.all(resumed.map((flags) => tail(...flags)))).toEqual(
      resumed.map(() => `${next}\n`),
    );
  });

  it.each([
    ['SSE', []],
    ['weida', ['--url', socket]],
    ['subscriptions', ['--delivery', 'at_least_once']],
  ])('by %s, tail --count continues after the last Event that it showed', async (name, flags) => {
    const lines = buildSession(3, { session: name }).map(({ json }) => `${json}\n`);
    await aep.call(['emit', '-'], { input: lines.join('') });
    const next = ['--session', name, '--count', '1', '--state', home.file(`${name}.json`)];
    for (const expected of lines) {
      const result = await aep.run(['tail', '--json', ...next, ...flags]);
      expect(result).toMatchObject({ code: 0, stdout: expected });
    }
  });

  it('a key is rejected with the command that lets it in, and then sends by QUIC', async () => {
    skipUnless(hasQuic, 'needs npm run build:quic');
    const [address = ''] =
      /weida:\/\/\S+:\d+/.exec(monitor.process.stdout() + monitor.process.stderr()) ?? [];
    await loadIdentity(home.file('key.pem'), { create: true });
    const emit = ['emit', '--type', 'progress.status', '--session', 'far'];
    const send = () => aep.call([...emit, '--url', address, '--key', home.file('key.pem')]);

    const rejected = await send();
    const [, command = ''] = /aep (access create-token .* sha256:\w+)/.exec(rejected.stderr) ?? [];
    expect(await aep.call(command.split(' '))).toMatchObject({ code: 0, stdout: '' });
    expect(await send()).toMatchObject({ code: 0 });
    expect((await aep.call(['access', 'list', 'senders'])).stdout).toContain('NAME');
  });

  it.each([
    [`tail --url weida://${createIdentity().fingerprint}@host:1`, /needs --key/],
    ['tail --url /aep.sock --delivery replayable', /--delivery needs/],
    ['access create-token x --scope emit --key sha256:12', /must be a fingerprint/],
    ['access create-token x --scope emit --user 99999999999', /must be a numeric user id/],
    ['access create-token x --scope control --user 1001', /emit and observe scopes/],
  ])('aep %s is a usage error', async (command, message) => {
    expect(await aep.call(command.split(' '))).toMatchObject({
      code: 2,
      stderr: expect.stringMatching(message),
    });
  });
});

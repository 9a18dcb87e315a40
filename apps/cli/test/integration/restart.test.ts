// While a server is down, any user of the machine can listen on its port.
import { once } from 'node:events';
import { createServer } from 'node:net';

import { buildWire, reservePort, tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { expect, it, onTestFinished } from 'vitest';

import { aepIn } from '../support.js';

it('tail and emit follow your collector through a crash, and avoid a stranger on its port', async () => {
  needs('signals');
  const home = await tempDir();
  onTestFinished(home.remove);
  const port = await reservePort();
  const url = `http://127.0.0.1:${port}`;
  function start(...args: string[]) {
    const command = aepIn(home.path).start(args);
    onTestFinished(async () => void (await command.stop('SIGKILL')));
    return command;
  }
  const startCollector = () => start('collector', '--port', String(port), '--subscriptions');
  const [before, after] = ['before', 'after'].map((session) => `${buildWire({ session }).json}\n`);

  const collector = startCollector();
  await collector.output(/ready at/);
  const emit = start('emit', '-', '--url', url);
  const tails = [[], ['--url', url, '--delivery', 'at_least_once']].map((flags) =>
    start('tail', '--json', '--count', '2', ...flags),
  );
  emit.child.stdin!.write(before);
  await Promise.all(tails.map((tail) => tail.output(/before/)));

  await collector.stop('SIGKILL');
  let connections = 0;
  const stranger = createServer((socket) => {
    connections += 1;
    socket.destroy();
  });
  await once(stranger.listen(port, '127.0.0.1'), 'listening');
  emit.child.stdin!.end(after);
  await emit.output(/waiting for/);
  await Promise.all(tails.map((tail) => tail.output(/your server has stopped/)));
  await once(stranger.close(), 'close');
  expect(connections).toBe(0);

  startCollector();
  for (const { exit } of tails) {
    expect(await exit).toMatchObject({ code: 0, stdout: `${before}${after}` });
  }
}, 60_000);

it('tail recognizes your collector even if it was down at first', async () => {
  needs('signals');
  await using home = await tempDir();
  const aep = aepIn(home.path);
  const port = String(await reservePort());
  const tail = aep.start(['tail', '--url', `http://127.0.0.1:${port}`, '--count', '1']);
  onTestFinished(async () => void (await tail.stop('SIGKILL')));
  await tail.output(/no answer/);
  // The token file only appears a moment after the port has opened.
  tail.child.kill('SIGSTOP');

  const collector = aep.start(['collector', '--port', port]);
  onTestFinished(async () => void (await collector.stop('SIGKILL')));
  await collector.output(/ready at/);
  await aep.call([
    'emit',
    '--type',
    'progress.status',
    '--session',
    's',
    '--data',
    '{"message":"private"}',
  ]);
  tail.child.kill('SIGCONT');
  expect(await tail.exit).toMatchObject({ code: 0, stdout: expect.stringContaining('private') });
  await collector.stop();
}, 60_000);

import { type Monitor, startMonitor } from '@aepkit/monitor-plugins/monitor';
import { buildSession, buildWire, reservePort, tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { aepIn } from '../../support.js';

it('emit - sends each line at once, and outlasts bad lines, a restart of the monitor and Ctrl-C', async () => {
  await using home = await tempDir();
  const data = home.file('data');
  const first = await startMonitor({ port: await reservePort(), data });
  const taken = buildWire({ id: 'taken', session: 'of-another' });
  await fetch(`${first.url}/events`, {
    method: 'POST',
    headers: { 'aep-version': '0.1', 'content-type': 'application/json' },
    body: taken.json,
  });
  const emit = aepIn(home.path).start(['emit', '-'], { env: { AEP_DATA: data } });
  const [a, b, c, d] = buildSession(4, { session: 's' }).map(({ json }) => `${json}\n`);
  const write = (text = '') => emit.stdin.write(text);
  const stored = (monitor: Monitor, count: number) =>
    expect.poll(() => monitor.stats().admitted).toBe(count);

  write(a);
  await stored(first, 2);
  write(`Starting the agent…\n${taken.json}\n${b}`);
  await stored(first, 3);

  await first.close();
  write(c);
  await emit.output(/waiting for/);
  const second = await startMonitor({ port: first.port, data });
  await stored(second, 1);

  void emit.stop('SIGINT');
  emit.stdin.end(`${d}{"aep":"0.1","id":"torn`);
  const { code, stderr } = await emit.exit;
  expect(second.stats().admitted).toBe(2);
  expect(code).toBe(1);
  expect(stderr).toMatch(/-:2: [^]*-:3: .*session-taken[^]*-:7: [^]*4 accepted\n3 lines skipped/);
  await second.close();
});

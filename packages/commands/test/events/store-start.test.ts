import { startRelay } from '@aepkit/relay';
import { buildWire, tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';

import { aepIn } from '../support.js';

it('tail --since says if the store starts later, whatever the filter matches', async () => {
  using _processStart = vi.spyOn(performance, 'timeOrigin', 'get').mockReturnValue(0);
  await using home = await tempDir();
  const aep = aepIn(home.path);
  const relay = await startRelay({ port: 0, buffer: 2, 'local-read': 'full' });
  onTestFinished(() => relay.close());
  const events = ['x.shop.order.failed', 'x.shop.order.placed', 'x.shop.order.failed'].map(
    (type, seq) =>
      buildWire({ type, seq, time: new Date(2020, 0, seq + 1, 0, 0, 0, 500).toISOString() }).json,
  );
  await aep.run(['emit', '-', '--url', relay.url], { input: events.join('\n') });
  const tail = (since: string) =>
    aep.run(['tail', relay.url, '--type', 'x.shop.order.failed', '--since', since, '--no-follow']);

  expect(await tail('2020-01-01')).toEqual({
    code: 0,
    stdout: expect.stringMatching(/^2020-01-03 .*\n$/),
    stderr: 'the store starts at 2020-01-02 00:00:00, so earlier Events may be missing\n',
  });
  expect(await tail('2020-01-02')).toMatchObject({ code: 0, stderr: '' });
});

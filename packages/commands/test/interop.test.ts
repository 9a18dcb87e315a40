import { buildSession, tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { TOKEN, toyEndpoint } from '../../../conformance/test/toy/endpoint.js';
import { aepIn } from './support.js';

const EVENTS = buildSession(5).map(({ json }) => `${json}\n`);

async function run(url: string, args: readonly string[], input = '') {
  await using home = await tempDir();
  return await aepIn(home.path).run(args, { input, env: { AEP_URL: url, AEP_TOKEN: TOKEN } });
}

it('emit, tail and roster work with an awkward endpoint', async () => {
  using toy = await toyEndpoint(
    'sits behind a path prefix',
    'sends headers with the first message',
    'takes only small batches',
    'delivers everything twice',
    'sends unknown frames and pings',
  );
  expect(await run(toy.url, ['emit', '-'], EVENTS.join(''))).toMatchObject({ code: 0 });
  const tail = await run(toy.url, ['tail', '--no-follow', '--json']);
  expect([tail.code, tail.stdout]).toEqual([0, EVENTS.join('')]);
  expect(await run(toy.url, ['roster'])).toMatchObject({ code: 0 });
});

it('tail --no-follow says what to do about an endpoint without replay-all', async () => {
  using toy = await toyEndpoint('has no replay-all');
  await run(toy.url, ['emit', '-'], EVENTS.join(''));
  expect(await run(toy.url, ['tail', '--no-follow'])).toMatchObject({
    code: 1,
    stderr: expect.stringContaining(
      'cannot replay all its Events. Name a whole session with --session',
    ),
  });
  expect(await run(toy.url, ['tail', '--no-follow', '--json', '--session', 's1'])).toMatchObject({
    stdout: EVENTS.slice(1).join(''),
    stderr: expect.stringContaining('Events may be missing'),
  });
});

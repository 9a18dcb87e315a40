import { startMonitor } from '@aepkit/monitor-plugins/monitor';
import { buildSession, buildWire, tempDir, watchLogger } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { ndjson, post, readLive, readReplay } from '../../monitor/support.js';

it('a monitor stores the Events of another one byte for byte, and gets none twice after a restart [E-002]', async () => {
  await using first = await tempDir();
  await using second = await tempDir();
  const near = await startMonitor({
    port: 0,
    'local-read': 'metadata',
    data: first.path,
    spool: 'off',
  });
  const events = buildSession(6, {
    session: 'chained',
    data: { tool: { name: 'shell' }, n: 1e2, text: 'é 👩‍💻' },
  });
  const texts = events.map(({ json }) => json);
  await post(near.url, ndjson(events.slice(0, 3)));

  const far = async () => {
    const { logger, until } = watchLogger();
    const monitor = await startMonitor(
      { port: 0, 'local-read': 'metadata', data: second.path, spool: 'off', upstream: [near.url] },
      { logger },
    );
    await until(/^reading from upstream/);
    return monitor;
  };
  const before = await far();
  expect(await readLive(await fetch(`${before.url}/stream?from=all`), 3)).toEqual(
    texts.slice(0, 3),
  );
  await before.close();
  await post(near.url, ndjson(events.slice(3)));

  const after = await far();
  expect(await readLive(await fetch(`${after.url}/stream?from=all`), 6)).toEqual(texts);
  expect(after.stats()).toMatchObject({ admitted: 3, duplicates: 0 });
  expect((await readReplay(after.url)).data).toEqual((await readReplay(near.url)).data);
  await Promise.all([near.close(), after.close()]);
});

it('a request from an upstream says to answer it there', async () => {
  await using home = await tempDir();
  const settings = { port: 0, 'local-read': 'metadata', spool: 'off' } as const;
  const near = await startMonitor({ ...settings, data: home.file('near') });
  const data = { kind: 'permission', prompt: 'make', respond_via: ['control'] };
  await post(near.url, ndjson([buildWire({ type: 'attention.requested', data })]));
  const far = await startMonitor({
    ...settings,
    data: home.file('far'),
    upstream: [near.url],
  });
  await expect
    .poll(async () => (await fetch(`${far.url}/api/requests`)).text(), { timeout: 30_000 })
    .toContain('copied from an upstream server');
  await Promise.all([near.close(), far.close()]);
});

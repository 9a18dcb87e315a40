import { reservePort } from '@aepkit/testkit';
import { startNats } from '@aepkit/testkit/nats';
import { needsNats } from '@aepkit/testkit/stores';
import { expect, it, vi } from 'vitest';

import { createStream, padded, PATIENT, readIds } from './support.js';

needsNats();

it('reads back commits of any size through a leaf node', async () => {
  const port = await reservePort();
  const common = "max_payload: 65536\ndefault_js_domain { '$G': '' }";
  await using hub = await startNats({
    config: `${common}\nleafnodes { listen: "127.0.0.1:${port}" }`,
  });
  await using leaf = await startNats({
    config: `${common}\njetstream: false\nleafnodes { remotes: [{ url: "nats://127.0.0.1:${port}" }] }`,
  });
  const stream = createStream(leaf);
  // The link takes a moment to come up.
  const first = await vi.waitFor(() => stream.open(), PATIENT);
  const lengths = [46_000, 48_000, 60_000, 200_000];
  for (const [seq, length] of lengths.entries()) await first.append([padded('s', seq, length)]);

  expect(await readIds(await stream.open())).toEqual(['s-0', 's-1', 's-2', 's-3']);
  expect(await hub.members[0]?.monitor('jsz')).toMatchObject({ streams: 2 });
});

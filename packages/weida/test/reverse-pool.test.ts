import { rmSync } from 'node:fs';

import { expect, it } from 'vitest';

import { WeidaError } from '../src/index.js';
import { resolveSettings } from '../src/options.js';
import { Session } from '../src/session.js';
import { connectUnix } from '../src/transport/unix.js';
import { pair } from './support.js';

it('stops waiting for reverse sockets if the link ends before any can open', async () => {
  const { path } = await pair('unix');
  const link = await connectUnix(path, resolveSettings({}, {}));
  await new Session(link, { onTransfer: () => undefined }).ready;
  rmSync(path);

  const parking = link.expectStreams?.();
  const reason = new WeidaError('connection-lost');
  link.close(reason);

  await expect(parking).rejects.toBe(reason);
});

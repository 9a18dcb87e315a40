import { expect, it } from 'vitest';

import { noop, WeidaError } from '../src/errors.js';
import { Inbox } from '../src/inbox.js';
import { resolveSettings } from '../src/options.js';

it('a failed inbox throws its error only until it is closed', async () => {
  const inbox = new Inbox(resolveSettings({}, {}), noop, noop);
  const error = new WeidaError('connection-lost', 'the peer is gone');
  inbox.end(error);
  await expect(inbox.next()).rejects.toBe(error);

  inbox.close();
  await expect(inbox.next()).resolves.toEqual({ done: true, value: undefined });
});

import { inspect } from 'node:util';

import { reservePort } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { openPostgresLog } from '../src/index.js';
import { ReplicaKey } from '../src/replica-key.js';

it.each([
  ['postgres://me:hunter2@127.0.0.1:PORT/db', 'no database is listening'],
  ['postgres://me:p@hunter2@127.0.0.1:PORT/db', 'no database is listening'],
  ['postgres://127.0.0.1:PORT/db?user=me@example.com', 'no database is listening'],
  ['postgres://me:p@hunter2#1@127.0.0.1/db', 'Percent-encode'],
  ['postgres://me:p@hunter2?a=b@127.0.0.1/db', 'Percent-encode'],
  ['postgres://me:@hunter2?1@127.0.0.1/db', 'Percent-encode'],
  ['postgres://me:hunter2%@127.0.0.1/db', 'Percent-encode'],
  ['postgres://me:hunter2@/db?host=/cloudsql/x', '@localhost/'],
  ['postgres://me:1/hunter2@127.0.0.1/db', 'Percent-encode'],
  ['postgres://me@127.0.0.1/db?password=hunter2', 'must not contain the password'],
  ['postgres://me:hunter2/@[', 'must have the form'],
  ['mysql://me:hunter2@127.0.0.1/db', 'must have the form'],
  ['postgres://me@127.0.0.1:PORT/db', 'no database is listening'],
])('opening %s fails without showing the password', async (template, reason) => {
  const url = template.replace('PORT', String(await reservePort()));
  const text = await openPostgresLog({ url, password: 'hunter2' }).catch(inspect);
  expect(text).toContain(reason);
  expect(text).not.toContain('hunter2');
});

it('only its recipient can open a message between processes', () => {
  const [sender, recipient] = [new ReplicaKey(), new ReplicaKey()];
  const sealed = sender.seal(recipient.replica, 'hunter2 ✓');
  expect(recipient.open(sender.replica, sealed)).toBe('hunter2 ✓');
  expect(() => new ReplicaKey().open(sender.replica, sealed)).toThrow('authenticate');
});

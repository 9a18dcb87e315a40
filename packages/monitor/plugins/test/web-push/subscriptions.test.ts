import { expect, it } from 'vitest';

import { Subscriptions } from '../../src/web-push/subscriptions.js';

type PushStore = ConstructorParameters<typeof Subscriptions>[0];

it('without saved keys, adding fails and removing does nothing', async () => {
  const update: PushStore['update'] = (change) => Promise.resolve(change(undefined));
  const subscriptions = new Subscriptions({ update } as PushStore);
  const subscription = { endpoint: 'https://push.example', keys: { p256dh: '', auth: '' } };
  await expect(subscriptions.replace(() => true, ['phone', subscription])).rejects.toThrow('VAPID');
  await expect(subscriptions.remove(() => true)).resolves.toBeUndefined();
});

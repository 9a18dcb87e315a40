import '@aepkit/testkit/home-guard';

import { expect, it, vi } from 'vitest';

import { checkTopicReaders } from '../../src/notify/check-topic.js';
import type { NotifyValues } from '../../src/notify/settings.js';

it.each([
  ['ntfy', 200, 1],
  ['public-url', 200, 1],
  ['ntfy', 403, 0],
  ['off', 200, 0],
])(
  'with the buttons %s and the status %i for the topic, doctor has %i warnings',
  async (buttons, status, count) => {
    using _fetch = vi.spyOn(globalThis, 'fetch').mockResolvedValue(new Response('', { status }));
    const values = { 'notify-ntfy': 'https://ntfy.example/topic', 'notify-buttons': buttons };
    expect(await Array.fromAsync(checkTopicReaders(values as NotifyValues))).toHaveLength(count);
  },
);

import { buildWire } from '@aepkit/testkit';
import { expect, it, vi } from 'vitest';

import { createCentralClient } from '../../src/uplink/central-client.js';

it.each([
  [400, { error: 'invalid-event', index: 0 }, 'events-rejected'],
  [400, { error: 'Bad Request', index: 0 }, 'request-rejected'],
  [400, { error: 'invalid-event' }, 'request-rejected'],
  [413, {}, 'events-rejected'],
])('a %i with %j is %s', async (status, body, code) => {
  using _fetch = vi.spyOn(globalThis, 'fetch').mockResolvedValue(Response.json(body, { status }));
  const settings = { url: 'http://127.0.0.1:1/' } as Parameters<typeof createCentralClient>[0];
  const client = createCentralClient(settings, 'id', new AbortController().signal);
  const sending = client.send([buildWire()], { after: 0, through: 1, isKeyless: false });
  await expect(sending).rejects.toMatchObject({ code });
});

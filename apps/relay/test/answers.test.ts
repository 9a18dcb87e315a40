import { ENDPOINT_REQUESTS, ENDPOINT_VARYING, recordResponses } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { startRelay } from '../src/index.js';

// To record intended changes: npx vitest run relay/test/answers -u
it('relay answers as recorded in answers.txt', async () => {
  const relay = await startRelay({ port: 0, 'local-read': 'metadata' });
  try {
    await expect(
      await recordResponses(relay.port, ENDPOINT_REQUESTS, ENDPOINT_VARYING),
    ).toMatchFileSnapshot('answers.txt');
  } finally {
    await relay.close();
  }
});

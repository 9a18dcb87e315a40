import { writeFile } from 'node:fs/promises';

import { tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished } from 'vitest';

import { type RelaySettings, startRelay } from '../src/index.js';

async function start(settings: RelaySettings): Promise<string> {
  const relay = await startRelay({ port: 0, ...settings });
  onTestFinished(() => relay.close());
  return relay.url;
}

it.for<[RelaySettings, string]>([
  [{ token: undefined }, 'token is undefined'],
  [{ token: '' }, 'must be a non-empty string'],
  [{ 'token-file': undefined }, 'token-file is undefined'],
  [{ 'upstream-token': undefined }, 'upstream-token is undefined'],
  [{ 'identity-keys': undefined }, 'identity-keys is undefined'],
  [{ 'identity-required': ['*'], 'identity-keys': 'keys' }, 'exact agent names'],
])("doesn't start with %o", async ([settings, message]) => {
  await expect(start(settings)).rejects.toThrow(message);
});

it.for(['', '\n', '# Tokens of the team\n', '# no tokens\n'])(
  'admits nobody if its token file holds %j',
  async (text) => {
    await using dir = await tempDir();
    await writeFile(dir.file('tokens'), text, { mode: 0o600 });
    const url = await start({ 'token-file': dir.file('tokens'), 'private-discovery': true });
    const responses = await Promise.all([
      fetch(`${url}/events`, { method: 'POST' }),
      fetch(`${url}/stream`),
      fetch(`${url}/events`),
    ]);
    expect(responses.map(({ status }) => status)).toEqual([401, 401, 401]);
  },
);

it("doesn't fall back to the owner's token if the upstream's token file is empty", async () => {
  await using dir = await tempDir();
  await writeFile(dir.file('token'), '', { mode: 0o600 });
  const settings = { upstream: ['http://127.0.0.1:9'], 'upstream-token-file': dir.file('token') };
  await expect(start(settings)).rejects.toThrow('contains no token');
});

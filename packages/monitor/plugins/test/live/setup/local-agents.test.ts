import { existsSync } from 'node:fs';
import { readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { dataFolder } from '@aepkit/config/internal/folders';
import { type AgentKey, createProof, PROOF_PATH } from '@aepkit/emitter/internal/agent-key';
import { fakeService, startPlugins } from '@aepkit/endpoint/testing';
import { DATA_FOLDER } from '@aepkit/history/storage';
import { definePlugin, json } from '@aepkit/plugin';
import { tempDir, watchLogger } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { expect, it, onTestFinished, vi } from 'vitest';

import { localAgentsPlugin } from '../../../src/live/setup/local-agents.js';

const SCOPES = ['emit', 'observe', 'control', 'metrics', 'owner'] as const;

const whoAmI = definePlugin({
  name: 'who-am-i',
  setup(host) {
    for (const scope of SCOPES) {
      host.route(`/as/${scope}`, ['GET'], scope, (_c, { name, sender, authenticated }) =>
        json({ sender: sender ?? name, authenticated }),
      );
    }
  },
});

async function createStage() {
  const dir = await tempDir();
  onTestFinished(() => dir.remove());
  const file = dir.file('hook', 'agent-key');
  const { logger, messages } = watchLogger();
  return {
    dir,
    file,
    messages,
    start: () =>
      startPlugins([fakeService(DATA_FOLDER, dir.path), localAgentsPlugin, whoAmI], { logger }),
    readKey: async () => JSON.parse(await readFile(file, 'utf8')) as AgentKey,
  };
}

it('the agent key can only emit, as a sender of its own', async () => {
  const { start, readKey } = await createStage();
  await using endpoint = await start();
  const { url, token } = await readKey();
  const call = (scope: string, given = token) =>
    endpoint.call(`GET /as/${scope}`, { headers: { authorization: `Bearer ${given}` } });

  expect(url).toBe(endpoint.url);
  expect((await call('emit')).body).toEqual({ sender: 'local:agents', authenticated: true });
  for (const scope of SCOPES.slice(1)) expect((await call(scope)).status).toBe(403);
  expect((await call('emit', `${token}x`)).status).toBe(401);
});

it('the monitor proves that it knows the key, without a token', async () => {
  const { start, readKey } = await createStage();
  await using endpoint = await start();
  await endpoint.authorize({ scopes: ['emit'] });
  const { body } = await endpoint.call(`GET ${PROOF_PATH}?nonce=abc`, { as: 'anonymous' });
  expect(body).toEqual({ proof: createProof((await readKey()).token, 'abc') });
});

it('the key file is private, and a monitor removes only its own', async () => {
  needs('file modes');
  const { start, readKey, file } = await createStage();
  const first = await start();
  const { token } = await readKey();
  expect((await stat(file)).mode & 0o777).toBe(0o600);
  const second = await start();
  await first.close();
  expect((await readKey()).token).not.toBe(token);
  await second.close();
  expect(existsSync(file)).toBe(false);
});

it('the key is written to the data folder, even if that is the default one', async () => {
  await using dir = await tempDir();
  // As on macOS and Windows, the default hook folder is then outside the data folder.
  vi.stubEnv('XDG_DATA_HOME', dir.path);
  onTestFinished(() => void vi.unstubAllEnvs());
  await using _ = await startPlugins([fakeService(DATA_FOLDER, dataFolder()), localAgentsPlugin]);
  expect(existsSync(join(dataFolder(), 'hook', 'agent-key'))).toBe(true);
});

it('a monitor that cannot write the key says so, and runs', async () => {
  const { dir, start, messages } = await createStage();
  await writeFile(dir.file('hook'), '');
  await using _ = await start();
  expect(messages).toMatchObject([[expect.stringContaining('cannot write the agent key'), {}]]);
});

// Collectors that share a PostgreSQL database follow no agents.
import { OWNER } from '@aepkit/access';
import { redactPlugin } from '@aepkit/endpoint/plugins';
import { fakeService, startPlugins } from '@aepkit/endpoint/testing';
import { DATA_FOLDER, HISTORY } from '@aepkit/history/storage';
import type { Plugin } from '@aepkit/plugin';
import { tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished } from 'vitest';

import { apiPlugin } from '../../src/core/index.js';
import { LIVE_PLUGINS } from '../../src/live/index.js';
import { fakeSessions } from './fakes.js';

const TURNED_ON = {
  spool: '/var/spool/aepkit',
  capture: 'full',
  'capture-category': ['tool=full'],
  autostart: true,
  hold: ['60'],
  replies: true,
  'guardrail-failures': 3,
  'guardrail-turn-usd': 5,
  'guardrail-day-usd': 50,
};

async function start(settings: object) {
  const dir = await tempDir();
  onTestFinished(() => dir.remove());
  const session = { sessionId: 1, agent: 'claude-code', session: 's', sender: OWNER };
  const history = { sessions: fakeSessions(() => [session]), rows: () => Promise.resolve([]) };
  return await startPlugins(
    [
      apiPlugin,
      redactPlugin,
      fakeService(HISTORY, history),
      fakeService(DATA_FOLDER, dir.path),
      ...LIVE_PLUGINS,
    ],
    { settings: { store: 'postgres://db/aep', ...settings } },
  );
}

it('the tests below cover every setting of the live plugins', () => {
  const keys = LIVE_PLUGINS.flatMap(({ settings }: Plugin) => Object.keys(settings ?? {}));
  expect(keys.toSorted()).toEqual([...Object.keys(TURNED_ON), 'keep-importing'].toSorted());
});

it.for(Object.entries(TURNED_ON))('%s is rejected beside store', async ([key, value]) => {
  await expect(start({ [key]: value })).rejects.toThrow(`${key} has no effect together with store`);
});

it('a live setting cannot be turned on while the collector runs', async () => {
  await using endpoint = await start({ spool: 'off', 'keep-importing': false });
  for (const changes of [{ replies: true }, { 'guardrail-day-usd': 1 }, { capture: 'full' }]) {
    await expect(endpoint.configure(changes)).rejects.toThrow('together with store');
  }
});

it('the routes that the page reads stay, and hook calls are not taken', async () => {
  await using endpoint = await start({});
  const paths = ['agents', 'limits', 'sessions/1/terminal', 'sessions/1/commands'];
  for (const path of [...paths, 'preview?session=s&event=e']) {
    expect([path, (await endpoint.call(`GET /api/${path}`)).status]).toEqual([path, 200]);
  }
  expect((await endpoint.call('POST /hooks/codex', { body: {} })).status).toBe(404);
});

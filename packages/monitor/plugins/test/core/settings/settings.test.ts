import { readFile, writeFile } from 'node:fs/promises';

import { integer, string } from '@aepkit/config';
import { type Caller, startPlugins } from '@aepkit/endpoint/testing';
import type { SettingState } from '@aepkit/model/api';
import { definePlugin } from '@aepkit/plugin';
import { tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished } from 'vitest';

import { apiPlugin, settingsPlugin } from '../../../src/core/index.js';

const FILE = '# My lamp\nbrightness = 1\n';
const EDITABLE = { live: true, editable: true, help: 'A setting of the lamp.' } as const;
/** The settings allow this brightness, but the plugin refuses it. */
const UNLUCKY = 13;

async function start(settings: Record<string, unknown> = {}) {
  const dir = await tempDir();
  onTestFinished(() => dir.remove());
  const config = dir.file('config.toml');
  await writeFile(config, FILE, { mode: 0o600 });

  const applied: unknown[] = [];
  const lamp = definePlugin({
    name: 'lamp',
    settings: {
      brightness: integer({ ...EDITABLE, default: 0, max: 100 }),
      warmth: integer({ ...EDITABLE, default: 0 }),
      password: string({ ...EDITABLE, secret: true }),
      voltage: integer({ default: 230, live: true, help: 'Not editable.' }),
    },
    setup: () => ({
      reload({ brightness, warmth }) {
        if (brightness === UNLUCKY) throw new Error('unlucky');
        applied.push({ brightness, warmth });
      },
    }),
  });
  const plugins = [apiPlugin, settingsPlugin, lamp];
  const endpoint = await startPlugins(plugins, { settings, sources: { config } });
  onTestFinished(() => endpoint.close());

  interface List {
    settings: Record<string, SettingState>;
  }
  return {
    endpoint,
    config,
    applied,
    readConfig: () => readFile(config, 'utf8'),
    get: (as?: Caller) => endpoint.call<List>('GET /api/settings', { as }),
    put: (body: object, as?: Caller) => endpoint.call<List>('PUT /api/settings', { as, body }),
  };
}

it('writes and applies several settings, and null restores the default of only one', async () => {
  const { applied, put, readConfig } = await start();

  await put({ brightness: 2, warmth: 3 });
  expect(await readConfig()).toBe('# My lamp\nbrightness = 2\nwarmth = 3\n');
  expect(applied.at(-1)).toEqual({ brightness: 2, warmth: 3 });

  expect((await put({ brightness: null })).body.settings).toMatchObject({
    brightness: { value: 0, origin: 'default', plugin: 'lamp' },
    warmth: { value: 3, origin: 'file' },
  });
  expect(await readConfig()).toBe('# My lamp\nwarmth = 3\n');
});

it('reads text as a flag would, by the type of its setting', async () => {
  const { put, readConfig } = await start();
  await put({ brightness: '20', password: '007' });
  expect(await readConfig()).toBe('# My lamp\nbrightness = 20\npassword = "007"\n');
});

it('keeps both of two changes that cross', async () => {
  const { get, put } = await start();
  await Promise.all([put({ brightness: 2 }), put({ warmth: 3 })]);
  expect((await get()).body.settings).toMatchObject({
    brightness: { value: 2 },
    warmth: { value: 3 },
  });
});

it('lists only editable settings, and never the value of a secret', async () => {
  const { get, put, readConfig } = await start();
  const responses = [await put({ password: 'kumquat' }), await get()];

  expect(await readConfig()).toContain('kumquat');
  for (const { body } of responses) {
    expect(body.settings.password).toMatchObject({ value: null, isSecret: true, origin: 'file' });
    expect(body.settings).not.toHaveProperty('voltage');
    expect(JSON.stringify(body)).not.toContain('kumquat');
  }
});

it.each<[Caller, number]>([
  ['anonymous', 401],
  ['owner-file', 403],
  [{ scopes: ['emit', 'observe', 'control'] }, 403],
])('%j can neither read nor change settings', async (as, status) => {
  const { endpoint, get, put, readConfig } = await start();
  await endpoint.authorize({ scopes: ['emit'] });

  expect([await get(as), await put({ brightness: 2 }, as)]).toMatchObject([{ status }, { status }]);
  expect(await readConfig()).toBe(FILE);
});

it.each([
  [{ brightness: 101 }, 400, 'invalid-setting'],
  [{ brightness: 'bright' }, 400, 'invalid-setting'],
  [{ brightness: '1.000' }, 400, 'invalid-setting'],
  [{ brightness: '1,000' }, 400, 'invalid-setting'],
  [{ brightness: '1e1' }, 400, 'invalid-setting'],
  [{ brightness: '0x10' }, 400, 'invalid-setting'],
  [{ unknown: 1 }, 400, 'invalid-setting'],
  [{ voltage: 110 }, 400, 'invalid-setting'],
  [{ plugins: ['./evil.js'] }, 400, 'invalid-setting'],
  [{ brightness: UNLUCKY }, 409, 'setting-not-applied'],
])('refuses %j, and with it the valid part of the change', async (change, status, error) => {
  const { get, put, readConfig } = await start();

  expect(await put({ warmth: 3, ...change })).toMatchObject({ status, body: { error } });
  expect(await readConfig()).toBe(FILE);
  expect((await get()).body.settings.warmth).toMatchObject({ value: 0 });
});

it('refuses to change a setting that an option fixes, but changes another', async () => {
  const { put, readConfig } = await start({ warmth: 5 });

  expect(await put({ warmth: 3 })).toMatchObject({ status: 409, body: { error: 'setting-fixed' } });
  expect(await readConfig()).toBe(FILE);
  expect((await put({ brightness: 2 })).status).toBe(200);
});

it('leaves a file alone that someone has broken since the start', async () => {
  const { config, put, readConfig } = await start();
  await writeFile(config, 'brightness = [');

  expect(await put({ warmth: 3 })).toMatchObject({
    status: 409,
    body: { error: 'setting-not-applied' },
  });
  expect(await readConfig()).toBe('brightness = [');
});

import '@aepkit/testkit/home-guard';

import { expect, it } from 'vitest';

import { resolveSettings } from '../src/index.js';
import { describeSettings, settingsList } from '../src/reference.js';
import { collectorSettings } from './settings.js';

it('the reference lists every setting with its names, default and range', () => {
  const rows = settingsList(collectorSettings).split('\n');
  expect(rows).toEqual(
    expect.arrayContaining([
      '  heartbeat-ms = 15000   --heartbeat-ms <n>   AEP_HEARTBEAT_MS',
      '      A time. 1000 to 30000 ms.',
      '  token   AEP_TOKEN',
      expect.stringMatching(/^ {2}data \(a folder per user\) /),
    ]),
  );
});

it('the settings in force are listed with their origin, and never with a secret', () => {
  const resolved = resolveSettings(collectorSettings, {
    env: { AEP_TOKEN: 'hunter2hunter2' },
    flags: { port: '9' },
  });
  const lines = describeSettings(collectorSettings, resolved).split('\n');
  expect(lines).toEqual(
    expect.arrayContaining([
      'token = (set) (environment)',
      'port = 9 (flag)',
      'token-file = (none) (default)',
    ]),
  );
  expect(lines.join()).not.toContain('hunter2');
});

it('describeSettings hides a URL that contains a password', () => {
  const flags = {
    store: 'postgres://db/aep?password=hunter2',
    upstream: 'http://a,https://kim:hunter2@b',
    uplink: 'https://aep.example',
  };
  const text = describeSettings(collectorSettings, resolveSettings(collectorSettings, { flags }));
  expect([text.includes('hunter2'), text.includes(flags.uplink)]).toEqual([false, true]);
});

it.each([
  'postgres://kim:ab/cd#hunter2@db/aep',
  'postgres://kim:hunter2@/aep?host=/run/postgresql',
  'host=db password=hunter2',
  'https://hunter2@aep.example',
  'https://aep.example/?access_token=hunter2',
  'nats://hunter2@a:4222,b:4222',
  'nats://a:4222?token=hunter2',
])('describeSettings hides the secret in %s', (store) => {
  expect(
    describeSettings(collectorSettings, resolveSettings(collectorSettings, { flags: { store } })),
  ).toContain('store = (set)');
});

it('describeSettings shows the URL of a database with a user and a port', () => {
  const store = 'postgres://kim@db:5432/aep';
  expect(
    describeSettings(collectorSettings, resolveSettings(collectorSettings, { flags: { store } })),
  ).toContain(store);
});

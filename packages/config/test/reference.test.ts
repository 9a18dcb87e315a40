import { expect, it } from 'vitest';

import {
  collectorSettings,
  describeSettings,
  flagHelp,
  relaySettings,
  resolveSettings,
  settingsReference,
} from '../src/index.js';

it('the reference has a row for every setting with its names, default and range', () => {
  const rows = settingsReference().split('\n');
  for (const key of Object.keys({ ...collectorSettings, ...relaySettings })) {
    expect(rows.filter((row) => row.startsWith(`| \`${key}\` |`)).length, key).toBe(
      key === 'buffer' ? 2 : 1,
    );
  }
  expect(rows).toEqual(
    expect.arrayContaining([
      '| `port` | `--port <n>` | `AEP_PORT` | `8787` | Port to listen on. 0 takes a free port. 0 to 65535. |',
      expect.stringMatching(/^\| `token` \| {2}\| `AEP_TOKEN` \| {2}\| /),
      expect.stringMatching(
        /^\| `synchronous` \| `--synchronous <normal\\\|full>` \| `AEP_SYNCHRONOUS` \| `normal` \| /,
      ),
    ]),
  );
});

it('the help of a flag names its default', () => {
  expect(flagHelp(collectorSettings['shutdown-ms'])).toMatch(/ \(default: 5000 ms\)$/);
  expect(flagHelp(collectorSettings.data)).toMatch(/ \(default: a folder per user\)$/);
  expect(flagHelp(collectorSettings['token-file'])).not.toContain('default');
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

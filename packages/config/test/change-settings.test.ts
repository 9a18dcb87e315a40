import { expect, it } from 'vitest';

import { changeSettings, ConfigError, type SettingChanges } from '../src/index.js';
import { collectorSettings } from './settings.js';

const change = (text: string, changes: SettingChanges): string =>
  changeSettings(collectorSettings, { text, name: 'config.toml' }, changes);

it.each([
  ['', 'capture = "redacted"\n'],
  ['port = 1', 'port = 1\ncapture = "redacted"\n'],
  [
    '# what to keep\r\ncapture = "default" # for now\r\nport = 1\r\n',
    '# what to keep\r\ncapture = "redacted" # for now\r\nport = 1\r\n',
  ],
  ["'capture'='none'\nport=1 # mine", 'capture = "redacted"\nport=1 # mine'],
  [
    'capture-category = ["tool=none"]\n# capture = "full"\n',
    'capture-category = ["tool=none"]\n# capture = "full"\ncapture = "redacted"\n',
  ],
])('a new value in %j leaves comments, order and other lines as they are', (before, after) => {
  expect(change(before, { capture: 'redacted' })).toBe(after);
});

it('several values can be replaced, also a quoted one with a hash', () => {
  expect(change('data = "a#b" # here\nport = 1\n', { data: 'c "d"', port: 2 })).toBe(
    'data = "c \\"d\\"" # here\nport = 2\n',
  );
});

it.each([
  ['port = = 1', { capture: 'none' }],
  ['', { capture: 'all' }],
  ['', { unknown: true }],
  // The list spans lines, so that a line alone cannot be replaced.
  ['redact-env = [\n  "A",\n]\n', { 'redact-env': ['B'] }],
  // Adding a line would put it into the table.
  ['port = 1\n[table]\n', { capture: 'none' }],
])('%j with %j is rejected, since the file would be invalid', (text, changes: SettingChanges) => {
  expect(() => change(text, changes)).toThrow(ConfigError);
});

import '@aepkit/testkit/home-guard';

import { endpointSettings, resolveSettings } from '@aepkit/config';
import { expect, it } from 'vitest';

import {
  checkNotifySettings,
  isQuietTime,
  type NotifyValues,
  settings,
} from '../../src/notify/settings.js';

const TOPIC = 'a-topic-that-nobody-guesses';
const DEFAULTS = resolveSettings({ ...endpointSettings, ...settings }).values as NotifyValues;

it('quiet hours include their start but not their end, also across midnight', () => {
  const quiet = (hours: string | undefined): number[] =>
    [0, 6, 7, 12, 22].filter((hour) => isQuietTime(hours, new Date(2026, 0, 1, hour)));
  expect(['22:00-07:00', '07:00-22:00', undefined].map(quiet)).toEqual([[0, 6, 22], [7, 12], []]);
  expect(['9:00-17:00', '22:00 - 7:00'].map(quiet)).toEqual([[12], [0, 6, 22]]);
});

it.each<[string, Partial<NotifyValues>]>([
  ['notify-quiet must be a time range', { 'notify-quiet': '24:00-7:00' }],
  ['notify-on can list only', { 'notify-on': ['done'] }],
  ['notify-ntfy must be the URL of a topic', { 'notify-ntfy': 'https://ntfy' }],
  [
    'notify-ntfy must use https',
    { 'notify-ntfy': `http://ntfy.example/${TOPIC}`, 'notify-buttons': 'ntfy' },
  ],
  [
    'notify-ntfy needs a topic of at least 16',
    { 'notify-ntfy': 'https://ntfy.example/TOPIC', 'notify-buttons': 'ntfy' },
  ],
  ['notify-ntfy-token must be', { 'notify-ntfy-token': 'tk_a\nHost: other' }],
  ['notify-buttons needs a topic', { 'notify-buttons': 'ntfy' }],
  ['notify-buttons needs an address', { 'notify-buttons': 'public-url' }],
  ['notify-webhook must be an http', { 'notify-webhook': 'https://me:password@example.com' }],
  [
    'notify-webhook-secret must have',
    { 'notify-webhook': 'https://example.com', 'notify-webhook-secret': 'whsec_SECRET' },
  ],
])('invalid settings are rejected: %s', (message, values) => {
  expect(() => checkNotifySettings({ ...DEFAULTS, ...values })).toThrow(message);
});

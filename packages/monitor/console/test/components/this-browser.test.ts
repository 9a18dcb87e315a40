// @vitest-environment happy-dom
import { screen } from '@testing-library/dom';
import { expect, vi } from 'vitest';

import { preferences } from '../../src/data/preferences.js';
import { vapidKey } from '../../src/pairing/push.js';
import { BrowserNotifications } from '../../src/views/settings/notifications.js';
import { alertText, click, it, show } from './support/fixtures.js';

const SUBSCRIPTION = { endpoint: 'https://push.example/1', keys: { p256dh: 'p', auth: 'a' } };

/** Fakes a browser whose user responds to the permission prompt with `permission`. */
function stubBrowser(permission: NotificationPermission) {
  const notification = {
    permission: 'default',
    requestPermission: () => Promise.resolve((notification.permission = permission)),
  };
  const registration = {
    pushManager: { subscribe: vi.fn().mockResolvedValue({ toJSON: () => SUBSCRIPTION }) },
    unregister: vi.fn(),
  };
  const serviceWorker = {
    register: vi.fn(),
    ready: Promise.resolve(registration),
    getRegistration: () => Promise.resolve(registration),
  };
  vi.stubGlobal('Notification', notification).stubGlobal('navigator', { serviceWorker });
  return registration;
}

const toggle = () => click(screen.getByRole('switch'));

it.beforeEach(() => {
  const before = preferences.value;
  vapidKey.value = 'key-of-the-monitor';
  return () => {
    preferences.value = before;
    vapidKey.value = undefined;
  };
});

it('Web Push subscribes with the key of the monitor, and turning it off undoes that', async ({
  monitor,
}) => {
  const { pushManager, unregister } = stubBrowser('granted');
  await show(BrowserNotifications, {});
  await toggle();
  expect(pushManager.subscribe.mock.calls).toMatchObject([
    [{ applicationServerKey: vapidKey.value }],
  ]);
  expect(preferences.value.push).toBe('on');

  await toggle();
  expect(monitor.writes).toEqual([
    ['PUT /api/push', { body: SUBSCRIPTION }],
    ['DELETE /api/push', undefined],
  ]);
  expect([preferences.value.push, unregister.mock.calls.length]).toEqual(['off', 1]);
});

it('Web Push stays off if the user denies the permission', async ({ monitor }) => {
  stubBrowser('denied');
  await show(BrowserNotifications, {});
  await toggle();
  expect(alertText()).toMatch(/^Allow notifications for this page/);
  expect([monitor.writes, preferences.value.push]).toEqual([[], 'ask']);
});

it('Web Push stays off if the monitor refuses the subscription', async ({ monitor }) => {
  stubBrowser('granted');
  monitor.refuse('PUT /api/push', 'unknown push service');
  await show(BrowserNotifications, {});
  await toggle();
  expect(alertText()).toMatch(/^Unknown push service/);
  expect(preferences.value.push).toBe('ask');
});

it.for([
  ['granted', true],
  ['default', false],
] as const)(
  'without Web Push, the permission %s turns on notifications from the tab: %s',
  async ([permission, isOn]) => {
    stubBrowser(permission);
    vapidKey.value = undefined;
    await show(BrowserNotifications, {});
    await toggle();
    expect(preferences.value.notify).toBe(isOn);
  },
);

import '@aepkit/testkit/home-guard';

import { expect, it } from 'vitest';

import {
  checkPushServices,
  isPushService,
  PUSH_SERVICES,
} from '../../src/web-push/push-services.js';

it.each([
  'https://fcm.googleapis.com/fcm/send/a',
  'https://updates.push.services.mozilla.com/wpush/v2/a',
  'https://web.push.apple.com/a',
  'https://wns2-par02p.notify.windows.com/w/?token=a',
])('%s is a push service', (endpoint) => {
  expect(isPushService(endpoint, PUSH_SERVICES)).toBe(true);
});

it.each([
  'http://fcm.googleapis.com/a',
  'https://fcm.googleapis.com:8443/a',
  'https://fcm.googleapis.com.evil.example/a',
  'https://fcm.googleapis.com@10.0.0.1/a',
  'https://evilpush.apple.com/a',
  'https://10.0.0.1/.push.apple.com',
  'https://10.0.0.1\\.push.apple.com',
  'blob:https://web.push.apple.com/a',
  'nothing',
])('%s is not a push service', (endpoint) => {
  expect(isPushService(endpoint, PUSH_SERVICES)).toBe(false);
});

it.each(['https://*', 'https://*example.com', 'http://push.example', 'push.example'])(
  'the setting cannot have %s',
  (origin) => {
    expect(() => checkPushServices([origin])).toThrow('push-services');
  },
);

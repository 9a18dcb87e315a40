import '@aepkit/testkit/home-guard';

import { startPushService } from '@aepkit/testkit/phone';
import { expect, it, onTestFinished, vi } from 'vitest';
import { generateVAPIDKeys } from 'web-push';

import type { Message } from '../../src/notify/index.js';
import { sendPush } from '../../src/web-push/send.js';

/** Returns the claims that the push service got. */
async function send(origin: string): Promise<unknown> {
  using service = await startPushService();
  const target = { subscription: service.subscription, vapid: generateVAPIDKeys(), origin };
  await sendPush(target, { title: 'Hi' } as Message, new AbortController().signal);
  const claims = service.pushes[0]?.headers.authorization?.split('.')[1] ?? '';
  return JSON.parse(Buffer.from(claims, 'base64url').toString());
}

it.for([
  ['https://laptop.example:8443', 'https://laptop.example:8443'],
  ['http://localhost:7000', 'mailto:aepkit@example.com'],
  ['https://laptop.local', 'mailto:aepkit@example.com'],
  ['https://192.168.1.2', 'mailto:aepkit@example.com'],
] as const)('a page at %s pushes as %s', async ([origin, sub]) => {
  expect(await send(origin)).toMatchObject({ sub });
});

it.for([
  ['BadJwtToken', /403: BadJwtToken$/],
  ['no access to /send/1', /403\. On the phone, turn notifications off/],
] as const)('a refusal with the reason "%s" is reported as %s', async ([reason, message]) => {
  const spy = vi
    .spyOn(globalThis, 'fetch')
    .mockResolvedValue(Response.json({ reason }, { status: 403 }));
  onTestFinished(() => spy.mockRestore());
  await expect(send('https://laptop.example')).rejects.toThrow(message);
});

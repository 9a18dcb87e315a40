// Subscribes this browser to Web Push.
import { ignoreNotFound } from '@aepkit/model/api/client';
import { CodedError, errorMessage } from '@aepkit/utils';
import { signal } from '@preact/signals';

import { changePreferences, preferences } from '../data/preferences.js';
import { api, errorText } from '../data/source.js';
import { ROOT } from '../lib/route.js';
import { extraBanner } from '../shell/banners.js';
import { useAction } from '../ui/action.js';
import { Button } from '../ui/button.js';
import * as icons from '../ui/icons.js';
import { Banner, BannerAction } from '../ui/states.js';

/** The subset of the Trusted Types API that we use. */
interface TrustedTypes {
  createPolicy(name: string, rules: ScriptPolicy): ScriptPolicy;
}
interface ScriptPolicy {
  createScriptURL(url: string): string;
}

const WORKER_URL = `${ROOT}service-worker.js`;

/** The monitor's public key in base64url, or undefined if Web Push is unavailable. */
export const vapidKey = signal<string>();
/** The error to show if setting up Web Push failed. */
export const pushError = signal<string>();

/**
 * Offers to turn on notifications, or renews the subscription if they're on, since it can expire.
 */
export async function offerPush(): Promise<void> {
  if (!('PushManager' in window)) return;
  const { push } = preferences.peek();
  try {
    vapidKey.value = (await api.call('GET /api/push').catch(ignoreNotFound))?.publicKey;
    if (vapidKey.value === undefined) return;
    if (push === 'on' && Notification.permission === 'granted') await subscribe();
    else if (push !== 'off') extraBanner.value = <PushOffer />;
  } catch (error) {
    pushError.value = errorText(error);
    if (push === 'on' && vapidKey.value !== undefined) extraBanner.value = <PushOffer />;
  }
}

/** Rejects unless the user allows notifications. Must be called from a user gesture. */
export async function requestPermission(): Promise<void> {
  if ((await Notification.requestPermission()) !== 'granted') {
    throw new CodedError('denied', 'allow notifications for this page in your browser’s settings');
  }
}

export async function turnPushOn(): Promise<void> {
  await requestPermission();
  await subscribe();
  extraBanner.value = undefined;
  pushError.value = undefined;
  changePreferences({ push: 'on' });
}

/** Unsubscribes and unregisters the service worker. */
export async function turnPushOff(): Promise<void> {
  await api.call('DELETE /api/push');
  await (await navigator.serviceWorker.getRegistration(ROOT))?.unregister();
  extraBanner.value = undefined;
  changePreferences({ push: 'off' });
}

async function subscribe(): Promise<void> {
  const subscription = await createSubscription().catch((error: unknown) => {
    const reason = errorMessage(error);
    throw new CodedError('no-subscription', `this browser can’t receive notifications: ${reason}`);
  });
  const { endpoint = '', keys: { p256dh = '', auth = '' } = {} } = subscription.toJSON();
  await api.call('PUT /api/push', { body: { endpoint, keys: { p256dh, auth } } });
}

async function createSubscription(): Promise<PushSubscription> {
  await navigator.serviceWorker.register(trustWorkerUrl());
  const { pushManager } = await navigator.serviceWorker.ready;
  const options = { userVisibleOnly: true, applicationServerKey: vapidKey.value ?? null };
  try {
    return await pushManager.subscribe(options);
  } catch {
    // Subscribing fails if a subscription with a different VAPID key exists, such as another app's.
    await (await pushManager.getSubscription())?.unsubscribe();
    return await pushManager.subscribe(options);
  }
}

/** The page's content security policy requires script URLs to be Trusted Types. */
function trustWorkerUrl(): string {
  const { trustedTypes } = globalThis as { trustedTypes?: TrustedTypes };
  const policy = trustedTypes?.createPolicy('worker', { createScriptURL: () => WORKER_URL });
  return policy?.createScriptURL('') ?? WORKER_URL;
}

function PushOffer() {
  const { run, isBusy, alert } = useAction();
  const actions = (
    <>
      <BannerAction label="No, thanks" onClick={() => run(turnPushOff)} />
      <Button disabled={isBusy} onClick={() => run(turnPushOn)}>
        Turn on
      </Button>
    </>
  );
  return (
    <Banner icon={icons.bell} action={actions}>
      {alert || 'Get a notification when an agent needs you.'}
    </Banner>
  );
}

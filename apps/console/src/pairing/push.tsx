// Subscribes this browser to Web Push.
import { ignoreNotFound } from '@aepkit/api/client';
import { CodedError } from '@aepkit/utils';
import { signal } from '@preact/signals';

import { changePreferences, preferences } from '../data/preferences.js';
import { api, errorText } from '../data/source.js';
import { extraBanner } from '../shell/banners.js';
import { ROOT } from '../shell/route.js';
import { useAction } from '../ui/action.js';
import { Button } from '../ui/button.js';
import * as icons from '../ui/icons.js';
import { Banner } from '../ui/states.js';

/** The part of Trusted Types that the page uses. */
interface TrustedTypes {
  createPolicy(name: string, rules: ScriptPolicy): ScriptPolicy;
}
interface ScriptPolicy {
  createScriptURL(url: string): string;
}

const WORKER_URL = `${ROOT}service-worker.js`;

/** Key of the collector, in base64url. Undefined while this browser cannot get Web Push. */
export const vapidKey = signal<string>();
/** Why the collector sends no Web Push to this browser, as a sentence. */
export const pushProblem = signal<string>();

/** Offers notifications once. If they are on, it renews the subscription, since those expire. */
export async function offerPush(): Promise<void> {
  if (!('PushManager' in window)) return;
  const { push } = preferences.peek();
  try {
    vapidKey.value = (await api.call('GET /api/push').catch(ignoreNotFound))?.publicKey;
    if (vapidKey.value === undefined) return;
    if (push === 'on' && Notification.permission === 'granted') await subscribe();
    else if (push !== 'off') extraBanner.value = <PushOffer />;
  } catch (error) {
    pushProblem.value = errorText(error);
    if (push === 'on' && vapidKey.value !== undefined) extraBanner.value = <PushOffer />;
  }
}

/** Asks for the permission, and subscribes. Call it in a click. */
export async function turnPushOn(): Promise<void> {
  if ((await Notification.requestPermission()) !== 'granted') {
    throw new CodedError(
      'denied',
      'allow notifications for this page in the settings of your browser',
    );
  }
  await subscribe();
  extraBanner.value = undefined;
  pushProblem.value = undefined;
  changePreferences({ push: 'on' });
}

/** Ends the subscription, and removes the service worker. */
export async function turnPushOff(): Promise<void> {
  await api.call('DELETE /api/push');
  await (await navigator.serviceWorker.getRegistration(ROOT))?.unregister();
  extraBanner.value = undefined;
  changePreferences({ push: 'off' });
}

async function subscribe(): Promise<void> {
  const subscription = await findSubscription().catch((error: unknown) => {
    const reason = (error as Error).message;
    throw new CodedError('no-subscription', `this browser cannot get notifications: ${reason}`);
  });
  const { endpoint = '', keys: { p256dh = '', auth = '' } = {} } = subscription.toJSON();
  await api.call('PUT /api/push', { body: { endpoint, keys: { p256dh, auth } } });
}

async function findSubscription(): Promise<PushSubscription> {
  await navigator.serviceWorker.register(trustWorkerUrl());
  const { pushManager } = await navigator.serviceWorker.ready;
  const options = { userVisibleOnly: true, applicationServerKey: vapidKey.value ?? null };
  try {
    return await pushManager.subscribe(options);
  } catch {
    // That fails if there is a subscription with another key, such as that of another program.
    await (await pushManager.getSubscription())?.unsubscribe();
    return await pushManager.subscribe(options);
  }
}

/** The policy of the page accepts no plain string as the address of a script. */
function trustWorkerUrl(): string {
  const { trustedTypes } = globalThis as { trustedTypes?: TrustedTypes };
  const policy = trustedTypes?.createPolicy('worker', { createScriptURL: () => WORKER_URL });
  return policy?.createScriptURL('') ?? WORKER_URL;
}

function PushOffer() {
  const { run, isBusy, alert } = useAction();
  const actions = (
    <>
      <Button variant="ghost" onClick={() => run(turnPushOff)}>
        No, thanks
      </Button>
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

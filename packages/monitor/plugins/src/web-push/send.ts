import type { PushSubscription, VapidKeys } from 'web-push';

import { type Message, post, SendError } from '../notify/index.js';

/** How long the push service keeps a message for an offline phone. */
const LIFETIME_S = 3600;
/** An IP address, a name without a dot, or one that only a local network resolves. */
const LOCAL_HOST = /^[\d.]+$|^[^.]+$|\.(?:localhost|local|lan|internal|home\.arpa)$/;

export interface PushTarget {
  readonly subscription: PushSubscription;
  readonly vapid: VapidKeys;
  /** The page's origin, since push services require a contact address. */
  readonly origin: string;
}

/**
 * Encrypts a message for one browser (RFC 8291) and posts it to its push service.
 *
 * @throws {@link SendError} if the keys are invalid, or the service doesn't accept the message
 */
export async function sendPush(
  target: PushTarget,
  message: Message,
  signal: AbortSignal,
): Promise<void> {
  const { headers, body } = await createRequest(target, message).catch(() => {
    throw new SendError('rejected', 'the keys for this phone are not valid');
  });
  const entries = Object.entries(headers).map(
    ([name, value]) => [name.toLowerCase(), value] as const,
  );
  // The library could send this itself, but can't abort or limit the response size.
  await post(
    target.subscription.endpoint,
    { headers: Object.fromEntries(entries), body: new Uint8Array(body), signal },
    'On the phone, turn notifications off and on again',
  );
}

/** `web-push` (MPL-2.0) encrypts and signs the message, as in RFC 8291 and RFC 8292. */
async function createRequest({ subscription, vapid, origin }: PushTarget, message: Message) {
  const { generateRequestDetails } = await import('web-push');
  const { id, reason, title, text, url, session } = message;
  // Sharing a tag makes the phone show only a session's latest notification.
  const payload = JSON.stringify({ title, text, url, tag: session?.slice(0, 200) ?? id });
  return generateRequestDetails(subscription, payload, {
    vapidDetails: { ...vapid, subject: toSubject(origin) },
    TTL: LIFETIME_S,
    urgency: reason === 'asks-you' ? 'high' : 'normal',
  });
}

/** Returns the sender's address (RFC 8292 §2.1). Apple is reported to refuse a local one. */
function toSubject(origin: string): string {
  const { hostname, host } = new URL(origin);
  return LOCAL_HOST.test(hostname) ? 'mailto:aepkit@example.com' : `https://${host}`;
}

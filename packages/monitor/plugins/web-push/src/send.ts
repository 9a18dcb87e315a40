import { type Message, post, SendError } from '@aepkit/plugin-notify';
import type { PushSubscription, VapidKeys } from 'web-push';

/** How long the push service keeps a message for a phone that is offline, in seconds. */
const LIFETIME_S = 3600;
/** An IP address, a name without a dot, or one that only a local network resolves. */
const LOCAL_HOST = /^[\d.]+$|^[^.]+$|\.(?:localhost|local|lan|internal|home\.arpa)$/;

/** The receiver of a push. */
export interface PushTarget {
  readonly subscription: PushSubscription;
  readonly vapid: VapidKeys;
  /** Origin of the page. Push services demand an address of the sender. */
  readonly origin: string;
}

/**
 * Encrypts a message for one browser (RFC 8291), and posts it to its push service. Rejects with
 * SendError.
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
  // The library would send it too, but without a limit on the response or a way to abort.
  await post(
    target.subscription.endpoint,
    { headers: Object.fromEntries(entries), body: new Uint8Array(body), signal },
    'Turn notifications off and on again, on the phone',
  );
}

async function createRequest({ subscription, vapid, origin }: PushTarget, message: Message) {
  const { generateRequestDetails } = await import('web-push');
  const { id, reason, title, text, url, session } = message;
  // With the same tag, the phone shows only the latest notification of a session.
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

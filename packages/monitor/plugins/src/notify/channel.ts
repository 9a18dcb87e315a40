// The interface, the errors and the HTTP request that all channels share.
import { explainNetworkError } from '@aepkit/client/internal';
import { CodedError } from '@aepkit/utils';
import { isWebPage, responseText } from '@aepkit/utils/http';

import type { Message } from './message.js';

/** A way to deliver notifications. */
export interface Channel {
  /** Such as `desktop` or `slack`. */
  readonly name: string;
  /** Tells channels of the same name apart, such as `Chrome on Android`. */
  readonly device?: string;
  /**
   * Whether its messages get buttons when `notify-buttons` is on.
   *
   * @defaultValue false
   */
  readonly hasButtons?: boolean;
  /** @throws {@link SendError} if the message wasn't delivered */
  send(message: Message, signal: AbortSignal): Promise<void>;
}

/**
 * Thrown if a notification isn't delivered. The message contains no secrets, so it's safe to log.
 *
 * - `unavailable`: the server is unreachable or busy, and a retry may work.
 * - `rejected`: the server refused the request.
 * - `gone`: the address doesn't exist, or has expired.
 * - `program-failed`: the program is missing, failed or timed out.
 */
export class SendError extends CodedError<'unavailable' | 'rejected' | 'gone' | 'program-failed'> {
  override readonly name = 'SendError';
}

/** The timeout for each delivery attempt. */
export const TIMEOUT_MS = 10_000;
const MAX_ERROR_BYTES = 4096;

/** The request for {@link post} to send. */
export interface PostOptions {
  /** Use lowercase names. The content type is JSON unless you override it. */
  readonly headers?: Readonly<Record<string, string>>;
  readonly body: string | Uint8Array<ArrayBuffer>;
  readonly signal: AbortSignal;
}

/**
 * Posts to a notification service, without following redirects.
 *
 * @param remedy advice to append if the server rejects the request without a reason
 * @throws {@link SendError} if the service doesn't accept the request
 */
export async function post(
  url: string,
  { headers, body, signal }: PostOptions,
  remedy: string,
): Promise<void> {
  // Errors only name the host, since the path can be a secret.
  const { host } = new URL(url);
  const timeout = AbortSignal.timeout(TIMEOUT_MS);
  const init = {
    method: 'POST',
    headers: { 'content-type': 'application/json', ...headers },
    body,
    redirect: 'manual',
    signal: AbortSignal.any([signal, timeout]),
  } as const;
  const response = await fetch(url, init).catch((error: unknown) => {
    const cause = timeout.aborted
      ? `no response within ${TIMEOUT_MS / 1000}s. Check the address and your network`
      : explainNetworkError(error);
    throw new SendError('unavailable', `cannot reach ${host}: ${cause}`);
  });
  const isPage = response.ok && (await isWebPage(response));
  const reason = response.ok ? undefined : await readReason(response);
  await response.body?.cancel().catch(() => undefined);
  if (isPage) {
    const message = `${host} answered with a web page, perhaps a proxy's login page. ${remedy}`;
    throw new SendError('unavailable', message);
  }
  if (response.status === 429 || response.status >= 500) {
    throw new SendError(
      'unavailable',
      `${host} responded with ${response.status}. Try again later`,
    );
  }
  if (!response.ok) {
    const code = [404, 410].includes(response.status) ? 'gone' : 'rejected';
    const detail = reason === undefined ? `. ${remedy}` : `: ${reason}`;
    throw new SendError(code, `${host} responded with ${response.status}${detail}`);
  }
}

/** Only returns a code such as Apple's `BadJwtToken`, since free text could echo a secret. */
async function readReason(response: Response): Promise<string | undefined> {
  const text = await responseText(response, MAX_ERROR_BYTES).catch(() => undefined);
  return /"reason"\s*:\s*"([A-Za-z]{1,40})"/.exec(text ?? '')?.[1];
}

/** Escapes the characters that start markup in Slack, Telegram and Linux desktops. */
export function escapeMarkup(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}

// The interface, the errors and the HTTP request that all channels share.
import { CodedError } from '@aepkit/utils';
import { errorCode } from '@aepkit/utils/files';
import { isWebPage, responseText } from '@aepkit/utils/http';

import type { Message } from './message.js';

/** A way to reach a person. */
export interface Channel {
  /** Such as `desktop` or `slack`. */
  readonly name: string;
  /** Tells channels of the same name apart, such as `Chrome on Android`. */
  readonly device?: string;
  /** Whether its messages get the buttons of `notify-buttons`. Default `false`. */
  readonly hasButtons?: boolean;
  /** Rejects with {@link SendError}. */
  send(message: Message, signal: AbortSignal): Promise<void>;
}

/**
 * A notification was not delivered. The message has no secret, so it can be logged.
 *
 * - `unavailable`: the server does not respond, or is busy. Another attempt may work.
 * - `rejected`: the server does not accept the request.
 * - `gone`: the server does not know the address, or no longer.
 * - `program-failed`: the program is missing, has failed, or did not end.
 */
export class SendError extends CodedError<'unavailable' | 'rejected' | 'gone' | 'program-failed'> {
  override readonly name = 'SendError';
}

/** Longest time for one attempt to send, in milliseconds. */
export const TIMEOUT_MS = 10_000;
const MAX_ERROR_BYTES = 4096;

/** A request of {@link post}. */
export interface PostOptions {
  /** The default content type is JSON. Names are in lower case. */
  readonly headers?: Readonly<Record<string, string>>;
  readonly body: string | Uint8Array<ArrayBuffer>;
  readonly signal: AbortSignal;
}

/**
 * Sends a request to a service. It does not follow redirects. Rejects with {@link SendError}.
 *
 * @param remedy ends the message if the server rejects the request without a reason
 */
export async function post(
  url: string,
  { headers, body, signal }: PostOptions,
  remedy: string,
): Promise<void> {
  // The path can be a secret.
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
      ? `no response within ${TIMEOUT_MS / 1000}s`
      : (errorCode((error as Error).cause) ?? 'no connection');
    throw new SendError(
      'unavailable',
      `cannot reach ${host}: ${cause}. Check the address and your network`,
    );
  });
  const isPage = response.ok && (await isWebPage(response));
  const reason = response.ok ? undefined : await readReason(response);
  await response.body?.cancel().catch(() => undefined);
  if (isPage) {
    const message = `${host} answered with a web page, such as the login page of a proxy. ${remedy}`;
    throw new SendError('unavailable', message);
  }
  if (response.status === 429 || response.status >= 500) {
    throw new SendError('unavailable', `${host} answered ${response.status}. Try again later`);
  }
  if (!response.ok) {
    const code = [404, 410].includes(response.status) ? 'gone' : 'rejected';
    const detail = reason === undefined ? `. ${remedy}` : `: ${reason}`;
    throw new SendError(code, `${host} answered ${response.status}${detail}`);
  }
}

/** Returns a code such as Apple's `BadJwtToken`. Free text could repeat a secret of the request. */
async function readReason(response: Response): Promise<string | undefined> {
  const text = await responseText(response, MAX_ERROR_BYTES).catch(() => undefined);
  return /"reason"\s*:\s*"([A-Za-z]{1,40})"/.exec(text ?? '')?.[1];
}

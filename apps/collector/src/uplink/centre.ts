// The centre is the collector of a team. An uplink sends the history of this collector there.
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';

import { isLoopbackHost } from '@aepkit/access';
import type { CollectorValues } from '@aepkit/config';
import { EndpointError } from '@aepkit/endpoint';
import type { Capture, WireEvent } from '@aepkit/envelope';
import { bearer, endpointUrl, parseRetryAfter, responseObject, systemTimers, withDeadline } from '@aepkit/envelope/internal';
import { readPrivateFile } from '@aepkit/spool/files';

import { UPLINK_HEADER } from '../import-routes.js';

const TIMEOUT_MS = 60_000;
const MAX_DETAIL_CHARS = 200;

/** Checked settings of an uplink. */
export interface UplinkSettings {
  /** Base URL of the centre. It ends in a slash. */
  readonly url: string;
  readonly token: string | undefined;
  readonly capture: Capture;
  readonly answers: boolean;
}

/** Returns the settings of the uplink, or undefined if there is none. Rejects with EndpointError `config-unreadable`. */
export async function loadUplink(values: CollectorValues): Promise<UplinkSettings | undefined> {
  const { uplink, 'uplink-token-file': file, 'uplink-capture': capture, 'uplink-answers': answers } = values;
  if (uplink === undefined) return undefined;
  try {
    const { protocol, hostname, origin, pathname } = endpointUrl(uplink);
    if (values.store !== undefined) throw new Error('collectors that share a database cannot have one. Remove uplink or store');
    // AEP-0003 §8.1 requires TLS between machines.
    if (protocol === 'http:' && !isLoopbackHost(hostname)) throw new Error(`${hostname} is another machine. Use https`);
    if (answers && (capture === 'none' || capture === 'metadata')) throw new Error('with uplink-answers, people must see what they allow. Set uplink-capture to redacted');
    const token = values['uplink-token'] ?? (file === undefined ? undefined : (await readPrivateFile(file)).trim());
    // Throws if the token does not fit into a header.
    bearer(token);
    return { url: origin + pathname.replace(/\/?$/, '/'), token, capture, answers };
  } catch (error) {
    throw new EndpointError('config-unreadable', `cannot use the uplink: ${(error as Error).message}`, { cause: error });
  }
}

/** The centre has not answered as expected. */
export class CentreError extends Error {
  override readonly name = 'CentreError';
  /** `events-rejected`: because of their size or content. `request-rejected`: for another reason. `not-a-collector`: another program has this URL. */
  readonly code: 'events-rejected' | 'request-rejected' | 'not-a-collector';
  /** Delay that the centre asks for, in milliseconds. */
  readonly retryAfterMs: number;

  constructor(code: CentreError['code'], message: string, retryAfterMs = 0) {
    super(message);
    this.code = code;
    this.retryAfterMs = retryAfterMs;
  }
}

const ADVICE: Readonly<Record<number, string>> = {
  401: 'Check the token in uplink-token-file',
  403: 'The token needs the scope emit, for all agents',
  404: 'Check the URL, and update the collector there',
};

/** Client for the collector that an uplink sends to. Its methods reject with {@link CentreError}, or with the error of `fetch`. */
export class Centre {
  readonly #settings: UplinkSettings;
  readonly #id: string;
  readonly #signal: AbortSignal;

  /** @param id identity of this collector */
  constructor(settings: UplinkSettings, id: string, signal: AbortSignal) {
    this.#settings = settings;
    this.#id = id;
    this.#signal = signal;
  }

  /** Returns the offset in our log up to which the centre has all Events. */
  async offset(): Promise<number> {
    const { offset } = await this.#request(`api/uplinks/${this.#id}`, 200);
    if (typeof offset !== 'number' || !Number.isSafeInteger(offset) || offset < 0) throw new CentreError('not-a-collector', 'it is not a collector. Check the URL');
    return offset;
  }

  /** Sends the Events between two offsets. Resolves when the centre has stored them. */
  async send(events: readonly WireEvent[], after: number, through: number): Promise<void> {
    const body = await promisify(gzip)(events.map(({ json }) => `${json}\n`).join(''));
    const headers = { 'aep-version': '0.1', 'content-type': 'application/x-ndjson', 'content-encoding': 'gzip', [UPLINK_HEADER]: `${this.#id} ${after} ${through}` };
    await this.#request('api/import/events', 202, { method: 'POST', body }, headers);
  }

  #request(path: string, expected: number, init: RequestInit = {}, headers = {}): Promise<Readonly<Record<string, unknown>>> {
    const { url, token } = this.#settings;
    return withDeadline(systemTimers, TIMEOUT_MS, this.#signal, async (signal) => {
      const response = await fetch(url + path, { ...init, headers: { ...headers, ...bearer(token) }, redirect: 'error', signal });
      const { status } = response;
      const answer = await responseObject(response);
      if (status === expected) return answer;
      const said = typeof answer.detail === 'string' ? answer.detail : response.statusText;
      const detail = (token === undefined ? said : said.replaceAll(token, '[token]')).slice(0, MAX_DETAIL_CHARS);
      // The centre names an invalid Event by its index. Any other 400 is about the request, so the same Events are tried again.
      const code = status === 413 || (status === 400 && answer.index !== undefined) ? 'events-rejected' : 'request-rejected';
      const retryAfterMs = parseRetryAfter(response.headers.get('retry-after')) ?? 0;
      throw new CentreError(code, `it answered ${status} (${detail}). ${ADVICE[status] ?? 'The uplink tries again'}`, retryAfterMs);
    });
  }
}

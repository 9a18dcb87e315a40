// An emitter for the current user's collector. Node only.
import { randomUUID } from 'node:crypto';
import { homedir, hostname } from 'node:os';
import { join, resolve } from 'node:path';

import type { Address } from '@aepkit/client';
import type { JsonObject } from '@aepkit/envelope';
import { PREVIEW_DIGEST } from '@aepkit/taxonomy/internal';
import {
  backgroundTimers,
  checkOptionsObject,
  defined,
  delay,
  ignoreErrors,
  ownString,
} from '@aepkit/utils';
import { errorCode, readPrivateFile } from '@aepkit/utils/files';
import { bearer, resolveBelow, responseObject } from '@aepkit/utils/http';

import {
  type AgentKey,
  agentKeyFile,
  createProof,
  digestPreview,
  MAX_PREVIEW_BYTES,
  PREVIEW_PATH,
  PROOF_PATH,
} from './agent-key.js';
import { createEmitter, type Emitter } from './emitter.js';
import { type EmitterOptions, SESSION_COMMANDS } from './options.js';
import type { QuestionPreview, Transport } from './transport.js';
import { webSocketTransport, type WebSocketTransportOptions } from './websocket.js';

export interface LocalEmitterOptions
  extends Omit<EmitterOptions, 'transport'>, Pick<WebSocketTransportOptions, 'lazy'> {
  /**
   * The endpoint's base URL.
   *
   * @defaultValue `AEP_URL`, or else this user's collector
   */
  readonly url?: string | undefined;
  /**
   * The token for that URL.
   *
   * @defaultValue `AEP_TOKEN`, unless `url` is set
   */
  readonly token?: string | undefined;
  /**
   * Lets the process exit while the emitter is open, even during a question.
   *
   * @defaultValue false
   */
  readonly unref?: boolean | undefined;
}

const MAX_KEY_BYTES = 4096;
const PROOF_TIMEOUT_MS = 5000;
/** Checking for a local collector is cheap, so keep the backoff short. */
const MAX_BACKOFF_MS = 2000;
const PREVIEW_RETRY_MS = 500;

/**
 * Creates an emitter that finds this user's collector, even after it restarts, and queues Events in
 * memory while it's down. It authenticates with the agent key, which can send Events and ask
 * questions, but can't read or answer. Its sessions handle answers, cancel, pause and resume
 * through `ask`, `signal` and `resumed`.
 *
 * Questions are stored redacted, but whoever may answer one sees its real text.
 *
 * Set `AEP_DATA` to use another data folder. With `url`, or `AEP_URL` and `AEP_TOKEN`, it uses that
 * endpoint instead, falling back to POST if there's no WebSocket. An open socket keeps your program
 * running until you close the emitter.
 *
 * @throws RangeError, TypeError or {@link EmitterError} if an option is invalid
 *
 * @example
 * ```ts
 * const emitter = createLocalEmitter({ agent: 'night-shift' });
 * const session = await emitter.session();
 * const { option } = await session.ask('Delete the old backups?');
 * ```
 */
export function createLocalEmitter(options: LocalEmitterOptions): Emitter {
  checkOptionsObject(options, '{ agent }');
  const { url, token, unref, lazy, ...emitterOptions } = options;
  const transport: Transport = {
    ...webSocketTransport({
      url: async () => configuredAddress(url, token) ?? (await discoverLocalCollector()),
      maxBackoffMs: MAX_BACKOFF_MS,
      ...defined({ unref, lazy }),
    }),
    // Only send unredacted text to a collector that proves the agent key, never to a configured
    // URL.
    preview: (request) =>
      configuredAddress(url, token) === undefined ? preview(request) : undefined,
  };
  // Deno needs a permission for the host name.
  const host = ignoreErrors(hostname) ?? '';
  const defaults = { host: host || 'localhost', accepts: SESSION_COMMANDS };
  return createEmitter({ ...defaults, ...defined(emitterOptions), transport });
}

function preview(request: JsonObject): QuestionPreview | undefined {
  const body = JSON.stringify({ salt: randomUUID(), request });
  if (Buffer.byteLength(body) > MAX_PREVIEW_BYTES) return undefined;
  let isShown = false;

  async function post(query: URLSearchParams, signal: AbortSignal): Promise<void> {
    const { url, token } = await discoverLocalCollector();
    const response = await fetch(`${resolveBelow(url, PREVIEW_PATH)}?${query.toString()}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', ...bearer(token) },
      body,
      redirect: 'error',
      signal,
    });
    isShown = response.ok;
    await response.arrayBuffer();
  }

  return {
    members: { [PREVIEW_DIGEST]: digestPreview(body) },
    get isShown() {
      return isShown;
    },
    async show(event, signal) {
      // Keep resending, since a collector loses the text when it restarts.
      do {
        await post(new URLSearchParams(event), signal).catch(() => undefined);
        isShown = false;
      } while (await delay(backgroundTimers, PREVIEW_RETRY_MS, signal));
    },
  };
}

function configuredAddress(
  url: string | undefined,
  token: string | undefined,
): Address | undefined {
  if (url !== undefined) return { url, token };
  const { AEP_URL = '', AEP_TOKEN = '' } = process.env;
  const address = { url: AEP_URL, token: token ?? AEP_TOKEN };
  return address.url !== '' && address.token !== '' ? address : undefined;
}

/** Errors from here are shown to users, so they must not contain secrets. */
async function discoverLocalCollector(): Promise<AgentKey> {
  const { AEP_URL: url = '' } = process.env;
  const key = await readKey();
  if (url !== '' && !isSameCollector(url, key?.url)) {
    throw new Error(
      'AEP_URL does not point to your running collector, so this program needs AEP_TOKEN. The owner of that collector creates one: aep access create-token NAME --scope emit',
    );
  }
  if (key === undefined || !(await verifyCollector(key))) {
    throw new Error(
      'no collector is running for this user. Start it: aep. If it has its own data folder, set AEP_DATA for this program. For another endpoint, set AEP_URL and AEP_TOKEN',
    );
  }
  return key;
}

/** Returns undefined if no collector has left a key. */
async function readKey(): Promise<AgentKey | undefined> {
  const { AEP_DATA = '' } = process.env;
  // Mirrors `hookFolder` in `@aepkit/agents`, which this package doesn't depend on.
  const dataFolder =
    AEP_DATA === '' ? join(homedir(), '.local', 'share', 'aepkit') : resolve(AEP_DATA);
  const file = agentKeyFile(join(dataFolder, 'hook'));
  const text = await readPrivateFile(file, MAX_KEY_BYTES).catch((error: unknown) => {
    if (errorCode(error) === 'ENOENT') return '';
    throw error;
  });

  const key: unknown = ignoreErrors(() => JSON.parse(text) as unknown);
  const url = ownString(key, 'url');
  const token = ownString(key, 'token');
  return url === undefined || token === undefined ? undefined : { url, token };
}

function isSameCollector(configuredUrl: string, keyUrl: string | undefined): boolean {
  const origin = URL.parse(configuredUrl)?.origin.replace('//localhost:', '//127.0.0.1:');
  return keyUrl !== undefined && origin === URL.parse(keyUrl)?.origin;
}

async function verifyCollector({ url, token }: AgentKey): Promise<boolean> {
  const nonce = randomUUID();
  try {
    const response = await fetch(`${resolveBelow(url, PROOF_PATH)}?nonce=${nonce}`, {
      redirect: 'error',
      signal: AbortSignal.timeout(PROOF_TIMEOUT_MS),
    });
    return ownString(await responseObject(response), 'proof') === createProof(token, nonce);
  } catch {
    return false;
  }
}

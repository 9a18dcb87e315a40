// Shows a question's unredacted text through the local monitor, which never stores it.
import { randomUUID } from 'node:crypto';

import type { JsonObject } from '@aepkit/envelope';
import { PREVIEW_DIGEST } from '@aepkit/taxonomy/internal';
import { backgroundTimers, delay } from '@aepkit/utils';
import { bearer, resolveBelow } from '@aepkit/utils/http';

import { digestPreview, MAX_PREVIEW_BYTES, PREVIEW_PATH } from './agent-key.js';
import { discoverLocalMonitor } from './local-monitor.js';
import type { QuestionPreview } from './transport.js';

const PREVIEW_RETRY_MS = 500;

export function createPreview(request: JsonObject): QuestionPreview | undefined {
  const body = JSON.stringify({ salt: randomUUID(), request });
  if (Buffer.byteLength(body) > MAX_PREVIEW_BYTES) return undefined;
  let isShown = false;

  async function post(query: URLSearchParams, signal: AbortSignal): Promise<void> {
    const { url, token } = await discoverLocalMonitor();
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
      // Keep resending, since a monitor loses the text when it restarts.
      do {
        await post(new URLSearchParams(event), signal).catch(() => undefined);
        isShown = false;
      } while (await delay(backgroundTimers, PREVIEW_RETRY_MS, signal));
    },
  };
}

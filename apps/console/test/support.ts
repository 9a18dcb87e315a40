import { proveOwner } from '@aepkit/access/owner-token';
import {
  type CollectorOptions,
  type CollectorSettings,
  startCollector as start,
} from '@aepkit/collector';
import type { WireEvent } from '@aepkit/envelope';
import { ownerTokenFile } from '@aepkit/storage/data-folder';

import { consoleFolder } from '../src/files.js';

export type { Collector, CollectorValues } from '@aepkit/collector';

export function startCollector(settings: CollectorSettings, options?: CollectorOptions) {
  return start(settings, { ...options, page: consoleFolder() });
}

export function post(
  url: string,
  body: string | Uint8Array,
  headers: Readonly<Record<string, string>> = {},
): Promise<Response> {
  return fetch(`${url}/events`, {
    method: 'POST',
    headers: { 'aep-version': '0.1', 'content-type': 'application/x-ndjson', ...headers },
    body: body as string,
  });
}

/** Returns the header with which a request comes from the owner of a collector. */
export async function asOwner({
  data,
}: {
  readonly data: string;
}): Promise<{ authorization: string }> {
  return { authorization: `Bearer ${(await proveOwner(ownerTokenFile(data)))?.token}` };
}

export function ndjson(events: readonly WireEvent[]): string {
  return events.map(({ json }) => `${json}\n`).join('');
}

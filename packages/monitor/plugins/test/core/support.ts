import { httpPlugin } from '@aepkit/endpoint';
import { startPlugins, type TestEndpoint } from '@aepkit/endpoint/testing';
import type { WireEvent } from '@aepkit/envelope';
import { historyStore } from '@aepkit/history/storage';
import type { Plugin } from '@aepkit/plugin';

import { apiPlugin, historyApiPlugin } from '../../src/core/index.js';

/** Starts the routes of the history and `POST /events`, with a real history on disk. */
export function startHistory(
  settings: Readonly<Record<string, unknown>> = {},
  more: readonly Plugin[] = [],
): Promise<TestEndpoint> {
  const plugins = [httpPlugin, apiPlugin, historyApiPlugin, ...more];
  return startPlugins(plugins, {
    settings: { 'local-read': 'metadata', ...settings },
    store: historyStore,
  });
}

/** Posts Events, without a token unless `headers` has one. */
export function post(
  url: string,
  body: string,
  headers: Readonly<Record<string, string>> = {},
): Promise<Response> {
  return fetch(`${url}/events`, {
    method: 'POST',
    headers: { 'aep-version': '0.1', 'content-type': 'application/x-ndjson', ...headers },
    body,
  });
}

export function ndjson(events: readonly WireEvent[]): string {
  return events.map(({ json }) => `${json}\n`).join('');
}

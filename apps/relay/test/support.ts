import { fileURLToPath } from 'node:url';

import type { Endpoint } from '@aepkit/endpoint';
import type { WireEvent } from '@aepkit/envelope';
import { type Launched, launchNode, type WatchedLogger, watchLogger } from '@aepkit/testkit';

import { startRelay } from '../src/index.js';

export interface Running {
  readonly process: Launched;
  readonly url: string;
  readonly port: number;
}

const script = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

async function launched(path: string, flags: Readonly<Record<string, string>>): Promise<Running> {
  const process = launchNode(script(path), {
    args: Object.entries({
      port: '0',
      'local-read': 'metadata',
      'log-level': 'error',
      ...flags,
    }).map(([key, value]) => `--${key}=${value}`),
  });
  const match = await process.output(/ready at (http:\/\/[^:]+:(\d+))/);
  return { process, url: match[1] ?? '', port: Number(match[2]) };
}

/** Starts the built relay as a separate process. */
export function launchRelay(flags: Readonly<Record<string, string>> = {}): Promise<Running> {
  return launched('../bin/aep-relay.js', flags);
}

/** Starts the built collector as a separate process. */
export function launchCollector(flags: Readonly<Record<string, string>>): Promise<Running> {
  return launched('../../collector/bin/aep-collector.js', flags);
}

/** Starts a consumer of `/socket` as a separate process. It stores its positions in a file. */
export function launchConsumer(endpoint: string, file: string): Launched {
  return launchNode(script('./fixtures/consume.mjs'), {
    args: [`${endpoint.replace('http', 'ws')}/socket`, file],
  });
}

export async function post(
  url: string,
  events: readonly WireEvent[],
  headers: Readonly<Record<string, string>> = {},
): Promise<number> {
  const response = await fetch(`${url}/events`, {
    method: 'POST',
    headers: { 'aep-version': '0.1', 'content-type': 'application/x-ndjson', ...headers },
    body: events.map(({ json }) => `${json}\n`).join(''),
  });
  await response.body?.cancel();
  return response.status;
}

/** A stream that is read step by step. Data and comments are one line each. */
export interface Lines {
  /** Waits for a matching line and returns all lines so far. */
  until(found: (lines: readonly string[]) => boolean): Promise<readonly string[]>;
  close(): Promise<void>;
}

/** Opens `/stream`. Resolves after the endpoint has accepted the subscription. */
export async function stream(
  url: string,
  query: Readonly<Record<string, string>> = {},
  headers: Readonly<Record<string, string>> = {},
): Promise<Lines> {
  const response = await fetch(`${url}/stream?${new URLSearchParams(query).toString()}`, {
    headers,
  });
  if (response.status !== 200 || response.body === null) {
    throw new Error(`${String(response.status)}: ${await response.text()}`);
  }
  const reader = response.body.getReader();
  const decoder = new TextDecoder();
  const lines: string[] = [];
  let rest = '';
  return {
    async until(found) {
      while (!found(lines)) {
        const { done, value } = await reader.read();
        if (done) throw new Error(`the stream ended: ${lines.slice(-5).join(' | ')}`);
        const parts = (rest + decoder.decode(value, { stream: true })).split('\n');
        rest = parts.pop() ?? '';
        for (const line of parts) {
          if (line.startsWith('data: ')) lines.push(line.slice(6));
          else if (line.startsWith(': replay-exhausted')) lines.push(line);
        }
      }
      return lines;
    },
    close: () => reader.cancel(),
  };
}

/** Starts a relay in this process and waits until it reads from all upstreams. */
export async function reading(
  upstreams: readonly string[],
  given: Parameters<typeof startRelay>[0] = {},
): Promise<{ relay: Endpoint } & WatchedLogger> {
  const watched = watchLogger();
  const relay = await startRelay(
    { port: 0, 'local-read': 'metadata', upstream: upstreams, ...given },
    { logger: watched.logger },
  );
  await watched.until(/^reading from upstream/, upstreams.length);
  return { relay, ...watched };
}

/** Returns the positions of the Events in lines, in order. */
export function seqs(lines: readonly string[]): (number | string)[] {
  return lines.map((line) =>
    line.startsWith(':')
      ? line
      : ((JSON.parse(line) as { seq?: number; id: string }).seq ??
        (JSON.parse(line) as { id: string }).id),
  );
}

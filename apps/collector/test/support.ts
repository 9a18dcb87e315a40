import { fileURLToPath } from 'node:url';

import type { WireEvent } from '@aepkit/envelope';
import { launchNode } from '@aepkit/testkit';
import { onTestFinished } from 'vitest';

import { startCollector } from '../src/index.js';

export const BIN = fileURLToPath(new URL('../bin/aep-collector.js', import.meta.url));

/** Starts a collector in this process, on a free port, for the length of a test. */
export async function start(...[settings, options]: Parameters<typeof startCollector>) {
  const collector = await startCollector(
    { port: 0, 'local-read': 'metadata', 'shutdown-ms': 0, ...settings },
    options,
  );
  onTestFinished(() => collector.close());
  return collector;
}

/** Runs the built `aep-collector`, for the length of a test at most. */
export function launchBin(args: readonly string[], env: Readonly<Record<string, string>> = {}) {
  const program = launchNode(BIN, { args, env });
  onTestFinished(async () => void (await program.stop('SIGKILL')));
  return program;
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

/** Returns the stored Events, as text. */
export async function replay(url: string): Promise<string[]> {
  const text = await (await fetch(`${url}/stream?from=all&live=0`)).text();
  return text.match(/(?<=^data: ).*/gm) ?? [];
}

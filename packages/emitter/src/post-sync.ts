import type * as WorkerThreads from 'node:worker_threads';

import type { HttpClientOptions } from '@aepkit/client/http';
import { httpTarget, splitBatches } from '@aepkit/client/internal';
import { AEP_VERSION, type WireEvent } from '@aepkit/envelope';

interface NodeGlobals {
  readonly process: { getBuiltinModule(id: 'node:worker_threads'): typeof WorkerThreads };
}

/** It's a string so that bundlers leave it alone. `state` is a done flag and a count. */
const WORKER_SOURCE = `import('node:worker_threads').then(async ({ workerData }) => {
  const { url, headers, batches, state } = workerData;
  try {
    for (const lines of batches) {
      const body = lines.join('\\n') + '\\n';
      const response = await fetch(url, { method: 'POST', headers, body, redirect: 'manual' });
      if (response.status !== 202) break;
      Atomics.add(state, 1, lines.length);
      await response.arrayBuffer();
    }
  } finally {
    Atomics.store(state, 0, 1);
    Atomics.notify(state, 0);
  }
}).catch(() => {})`;

/**
 * Posts Events from a worker thread while this one blocks, because after a crash its event loop
 * never runs again. Returns how many were accepted. Throws outside Node.
 */
export function postSync(
  options: Parameters<typeof httpTarget>[0] & HttpClientOptions,
  events: readonly WireEvent[],
  timeoutMs: number,
): number {
  const target = httpTarget(options, 'events');
  // Functions can't move to another thread.
  if (typeof target === 'function' || options.fetch !== undefined) return 0;
  const deadline = performance.now() + timeoutMs;
  const { maxBatchEvents: maxEvents = 500, maxBatchBytes: maxBytes = 1_048_576 } = options;
  const batches = splitBatches(
    events.map(({ json }) => json),
    { maxEvents, maxBytes },
  ).map(({ lines }) => lines);
  const headers = {
    ...target.headers,
    'content-type': 'application/x-ndjson',
    'aep-version': AEP_VERSION,
  };
  const state = new Int32Array(new SharedArrayBuffer(2 * Int32Array.BYTES_PER_ELEMENT));
  const { process: runtime } = globalThis as unknown as NodeGlobals;
  const { Worker } = runtime.getBuiltinModule('node:worker_threads');
  const workerData = { url: target.url, headers, batches, state };
  // It must neither run the program's preloads nor add to its output.
  new Worker(WORKER_SOURCE, { eval: true, execArgv: [], stdout: true, stderr: true, workerData });
  Atomics.wait(state, 0, 0, deadline - performance.now());
  return Atomics.load(state, 1);
}

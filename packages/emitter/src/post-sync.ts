import type * as WorkerThreads from 'node:worker_threads';

import type { Address, AddressLookup, HttpClientOptions } from '@aepkit/client/http';
import { httpTarget, splitBatches } from '@aepkit/client/internal';
import { AEP_VERSION, type WireEvent } from '@aepkit/envelope';

interface NodeGlobals {
  readonly process: {
    readonly env: Readonly<Record<string, string | undefined>>;
    getBuiltinModule(id: 'node:worker_threads'): typeof WorkerThreads;
  };
}

/**
 * It's a string so that bundlers leave it alone. `state` is a done flag, and then one for each
 * accepted Event. A refused batch is halved, so that one bad Event doesn't cost the others.
 */
const WORKER_SOURCE = `import('node:worker_threads').then(async ({ workerData }) => {
  const { url, headers, batches, state, proof } = workerData;
  async function post(lines, offset) {
    const body = lines.join('\\n') + '\\n';
    const response = await fetch(url, { method: 'POST', headers, body, redirect: 'manual' });
    if (response.status === 202) state.fill(1, 1 + offset, 1 + offset + lines.length);
    await response.arrayBuffer();
    if (![202, 400, 409, 413].includes(response.status)) throw new Error();
    if (response.status === 202 || lines.length === 1) return;
    const half = Math.ceil(lines.length / 2);
    await post(lines.slice(0, half), offset);
    await post(lines.slice(half), offset + half);
  }
  try {
    const shown = proof && (await (await fetch(proof.url, { redirect: 'error' })).json());
    if (shown?.proof !== proof?.expected) return;
    for (const { lines, offset } of batches) await post(lines, offset);
  } finally {
    Atomics.store(state, 0, 1);
    Atomics.notify(state, 0);
  }
}).catch(() => {})`;

/** Where to ask a server for `{ proof }` before it gets anything, and what that has to be. */
export interface Proof {
  readonly url: string;
  readonly expected: string;
}

/**
 * A lookup can't be awaited after a crash, so this keeps its latest result. Returns what to use in
 * the place of `url`, and a function that gives the address.
 */
export function rememberAddress(
  url: string | URL | AddressLookup,
): [url: string | URL | AddressLookup, latest: () => Address | undefined] {
  if (typeof url !== 'function') return [url, () => ({ url })];
  let latest: Address | undefined;
  async function lookUp(find: AddressLookup): Promise<Address> {
    try {
      latest = await find();
      return latest;
    } catch (error) {
      latest = undefined;
      throw error;
    }
  }
  function lookUpNow(find: AddressLookup): Address | undefined {
    const result = find();
    return 'url' in result ? result : latest;
  }
  return [() => lookUp(url), () => lookUpNow(url)];
}

/**
 * Posts Events from a worker thread while this one blocks, because after a crash its event loop
 * never runs again. Says of each if it was accepted. Throws outside Node.
 */
export function postSync(
  address: (Address & { readonly proof?: Proof }) | undefined,
  options: HttpClientOptions,
  events: readonly WireEvent[],
  timeoutMs: number,
): readonly boolean[] {
  if (address === undefined) return [];
  const { url, token = options.token, proof } = address;
  const target = httpTarget({ ...options, url, token }, 'events');
  // Functions can't move to another thread.
  if (typeof target === 'function' || options.fetch !== undefined) return [];
  const deadline = performance.now() + timeoutMs;
  const { maxBatchEvents: maxEvents = 500, maxBatchBytes: maxBytes = 1_048_576 } = options;
  const batches = splitBatches(
    events.map(({ json }) => json),
    { maxEvents, maxBytes },
  );
  const headers = {
    ...target.headers,
    'content-type': 'application/x-ndjson',
    'aep-version': AEP_VERSION,
  };
  const state = new Int32Array(
    new SharedArrayBuffer((1 + events.length) * Int32Array.BYTES_PER_ELEMENT),
  );
  const { process: runtime } = globalThis as unknown as NodeGlobals;
  const { Worker } = runtime.getBuiltinModule('node:worker_threads');
  const workerData = { url: target.url, headers, batches, state, proof };
  // It must neither run the program's preloads nor add to its output.
  const env = { ...runtime.env, NODE_OPTIONS: '' };
  new Worker(WORKER_SOURCE, {
    eval: true,
    execArgv: [],
    env,
    stdout: true,
    stderr: true,
    workerData,
  });
  Atomics.wait(state, 0, 0, deadline - performance.now());
  return events.map((_, index) => Atomics.load(state, 1 + index) === 1);
}

import { parentPort } from 'node:worker_threads';

import {
  type AdapterDefinition,
  AdapterError,
  commonSpec,
  defineAdapter,
  own,
  parsePayload,
} from '@aepkit/adapter-kit';
import { loadAgent } from '@aepkit/agents';
import { captureOptions } from '@aepkit/hook-client/protocol';

import type { LargeCall, LargeRecord, ThreadResult } from './large-calls.js';

// The thread that reads large calls. An agent waits while the thread starts, so this file imports
// little. The thread only turns calls into records. The main thread creates the Events and gives
// them their positions.
parentPort?.on('message', (call: LargeCall | LargeRecord) => {
  void read(call).then((result) => parentPort?.postMessage(result));
});

async function read(call: LargeCall | LargeRecord): Promise<ThreadResult> {
  try {
    const definition = await findDefinition(call);
    // A record has no host, so any name works here.
    const adapter = definition.create({ host: 'localhost', ...captureOptions(call.settings) });
    if ('json' in call) return { record: adapter.parse(JSON.parse(call.json)), transcript: null };

    const payload = parsePayload(call.bytes);
    const record = adapter.read(payload, call.options);
    return { record, transcript: own(payload, 'transcript_path') };
  } catch (error) {
    // An unexpected error ends the thread. `LargeCalls` rejects the call, and starts a new thread
    // for the next one.
    if (!(error instanceof AdapterError)) throw error;
    const { code, path, message } = error;
    // The message starts with `path: `, and the main thread adds that again.
    return { code, path, message: message.slice(path.length + 2) };
  }
}

async function findDefinition(call: LargeCall | LargeRecord): Promise<AdapterDefinition> {
  if ('bytes' in call && call.hasCommonHooks === true) return defineAdapter(commonSpec(call.agent));
  return (await loadAgent(call.agent)).adapter;
}

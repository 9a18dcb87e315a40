import { parentPort } from 'node:worker_threads';

import { AdapterError, own, parsePayload } from '@aepkit/adapter-kit';
import { loadAgent } from '@aepkit/agents';
import { captureOptions } from '@aepkit/hook-client/protocol';

import type { LargeCall, ThreadResult } from './large-calls.js';

// The thread that reads large calls. An agent waits while the thread starts, so this file imports
// little. The thread only turns calls into records. The main thread creates the Events and gives
// them their positions.
parentPort?.on('message', (call: LargeCall) => {
  void read(call).then((result) => parentPort?.postMessage(result));
});

async function read({ agent, bytes, options, settings }: LargeCall): Promise<ThreadResult> {
  try {
    const { adapter } = await loadAgent(agent);
    const payload = parsePayload(bytes);
    // A record has no host, so any name works here.
    const record = adapter
      .create({ host: 'localhost', ...captureOptions(settings) })
      .read(payload, options);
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

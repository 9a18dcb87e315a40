// Entry of the thread that reads large calls. An agent waits while the thread starts, so this file
// imports little. The thread only turns calls into records. The main thread creates the Events and
// gives them their positions.
import {
  type AdapterDefinition,
  commonSpec,
  defineAdapter,
  type HookAdapter,
  parsePayload,
} from '@aepkit/adapter-kit';
import { findCaller, loadAgent } from '@aepkit/agents';
import { captureOptions, type CaptureSettings } from '@aepkit/hook-client/protocol';
import { serial } from '@aepkit/utils';
import { serveTasks } from '@aepkit/utils/threads';

import type { CallTasks, LargeCall, LargeRecord } from './large-calls.js';
import { type ReadCall, readPayload } from './read-payload.js';

// The calls of a session must keep their order.
const inOrder = serial();
serveTasks<CallTasks>(() => ({ read: (call) => inOrder(() => read(call)) }));

async function read(call: LargeCall | LargeRecord): Promise<ReadCall | undefined> {
  if (!('json' in call)) return await readLargeCall(call);
  const { adapter } = await loadAgent(call.agent);
  return { record: createAdapter(adapter, call.settings).parse(JSON.parse(call.json)) };
}

async function readLargeCall(call: LargeCall): Promise<ReadCall | undefined> {
  const { agent, options, settings } = call;
  const payload = parsePayload(call.bytes);
  if (call.hasCommonHooks === true) {
    return readPayload(createAdapter(defineAdapter(commonSpec(agent)), settings), payload, options);
  }
  const caller = await findCaller(agent, payload);
  if (caller === undefined) return undefined;
  const { adapter } = await loadAgent(caller);
  return readPayload(createAdapter(adapter, settings), payload, options);
}

function createAdapter(definition: AdapterDefinition, settings: CaptureSettings): HookAdapter {
  // A record has no host, so any name works here.
  return definition.create({ host: 'localhost', ...captureOptions(settings) });
}

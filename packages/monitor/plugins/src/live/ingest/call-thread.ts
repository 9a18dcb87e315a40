// The worker thread that turns large calls into records. Creating and numbering Events is left to
// the main thread. An agent is waiting while the worker starts, so keep its imports light.
import { type AdapterOptions, commonSpec, defineAdapter, parsePayload } from '@aepkit/adapters/kit';
import { findCaller, loadAgent } from '@aepkit/agents';
import { captureOptions, type CaptureSettings } from '@aepkit/agents/hook-client/protocol';
import { SessionSecrets } from '@aepkit/redaction';
import { serial } from '@aepkit/utils';
import { serveTasks } from '@aepkit/utils/threads';

import type { CallTasks, LargeCall, LargeRecord, Secrets } from './large-calls.js';
import { type ReadCall, readPayload } from './read-payload.js';

// A session's calls must stay in order.
const inOrder = serial();
serveTasks<CallTasks>(() => ({ read: (...args) => inOrder(() => readCall(...args)) }));

async function readCall(
  call: LargeCall | LargeRecord,
  settings: CaptureSettings,
  knownSecrets: Secrets,
): ReturnType<CallTasks['read']> {
  const secrets = new SessionSecrets();
  const { stranger } = call.options;
  secrets.addAll(knownSecrets, stranger);
  // A record has no host, so any name works here.
  const options = { host: 'localhost', ...captureOptions(settings), secrets };
  const read = await ('json' in call ? readRecord(call, options) : readLargeCall(call, options));
  const session = read?.record.session ?? '';
  return { read, sessionSecrets: [[session, secrets.of(session, stranger).values()]] };
}

async function readRecord(call: LargeRecord, options: AdapterOptions): Promise<ReadCall> {
  const { adapter } = await loadAgent(call.agent);
  return { record: adapter.create(options).parse(JSON.parse(call.json), call.options) };
}

async function readLargeCall(
  call: LargeCall,
  options: AdapterOptions,
): Promise<ReadCall | undefined> {
  const payload = parsePayload(call.bytes);
  if (call.hasCommonHooks === true) {
    const common = defineAdapter(commonSpec(call.agent));
    return readPayload(common.create(options), payload, call.options);
  }
  const caller = await findCaller(call.agent, payload);
  if (caller === undefined) return undefined;
  const { adapter } = await loadAgent(caller);
  return readPayload(adapter.create(options), payload, call.options);
}

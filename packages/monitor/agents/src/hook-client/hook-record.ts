// The hook command's slow path, loaded on demand. It turns a hook call into a record: the call
// reduced to its capture level.
//
// Records omit the transcript's path, even though the monitor then can't add the turn's tokens.
// It would also store error messages from the transcript, and might not know the secrets in the
// agent's environment that have to be redacted from them.
import { existsSync } from 'node:fs';
import { join } from 'node:path';

import {
  AdapterError,
  type AdapterOptions,
  type Decision,
  formatTicket,
  type HookAdapter,
  type HookRecord,
  isExpendable,
  MAX_PAUSE_S,
  STOP_REASON,
} from '@aepkit/adapters/kit';
import {
  findMisplacedSecrets,
  readSecretList,
  redactorOptions,
} from '@aepkit/config/internal/redaction';
import { SessionSecrets } from '@aepkit/redaction';
import {
  type DrainOutcome,
  openSpool,
  type Spool,
  SpoolError,
  type SpoolLine,
} from '@aepkit/spool';
import { defined, errorMessage, parseBoundedJson } from '@aepkit/utils';

import { hookFolder } from '../folders/index.js';
import { findCaller, loadAgent } from '../index.js';
import { locateRequest } from '../locate/index.js';
import { countLostCalls } from '../lost-calls.js';
import { describeParent, findAgentProcess, readArguments } from '../process.js';
import { isCi } from './environment.js';
import { type HookRequest, postHook } from './hook-post.js';
import type { HookCall, HookTarget } from './hook-target.js';
import { createRecordFilter } from './listed-secrets.js';
import { captureOptions, type CaptureSettings } from './protocol/capture-options.js';
import { ARMED_FILE, type PauseResponse } from './protocol/pause-point.js';
import { report } from './report.js';
import { sendCall } from './send-call.js';
import { saveSettingsProblem } from './settings-problem.js';
import { monitorLog, startMonitor } from './start-monitor.js';

export { loadAgent } from '../index.js';
export { parsePayload } from '@aepkit/adapters/kit';

/** Records per request. */
const BATCH_LINES = 200;
/** Don't start another request with less time left than this. */
const MIN_REQUEST_MS = 20;

/** A plugin's hook command keeps running, so it can remember secrets across calls. */
const secrets = new SessionSecrets();

/**
 * Reduces a call to its capture level and sends the record, spooling it instead if that fails or
 * there's a backlog. Rejects if the call is lost. `maySend` is false if the monitor is absent or
 * has already failed to accept this call.
 */
export async function forwardRecord(
  call: HookCall,
  { maySend }: { readonly maySend: boolean },
): Promise<void> {
  const { agent, target } = call;
  // `readRecord` reports a payload that is not JSON.
  const caller = await findCaller(agent, await call.payload().catch(() => undefined));
  if (caller === undefined) {
    call.onExpectsJson();
    return;
  }
  const { adapter: definition } = await loadAgent(caller);
  const { options, filter } = await loadCapturing(target);
  // Records have no host, so any name will do. The monitor adds its own to the Events.
  const adapter = definition.create({ host: 'localhost', ...options, secrets });
  const deadline = Date.now() + target.timeoutMs;
  // Only a monitor on this machine can watch the agent's process.
  const isLocal = target.isOwn || target.folder !== undefined;
  const agentProcess = isLocal ? await findAgentProcess(describeParent()) : undefined;
  const record = defined({ ...filter(await readRecord(call, adapter)), process: agentProcess });

  // Calls in the spool have to arrive first.
  const { hasBacklog } = target;
  if (maySend && !hasBacklog && (await sendRecord(call, record, adapter, filter))) return;

  if (await mayBeArmed(record, target)) call.onTicket(formatTicket(record));
  const spool = await addToSpool(call, {
    text: JSON.stringify(record),
    expendable: isExpendable(record),
  });
  if (maySend && hasBacklog) await deliverSpool(spool, target, deadline);
  else {
    report(`queued the call in ${String(target.spool)}. To see the queue, run: aep monitor status`);
  }

  // Start the monitor last, so that it finds this call in the spool.
  if (!maySend && (await startMonitor(target, process.env))) {
    report(`started the monitor. Its log is ${monitorLog()}`);
  }
}

async function readRecord(call: HookCall, adapter: HookAdapter): Promise<HookRecord> {
  const { agent, idempotencyKey } = call;
  try {
    return adapter.read(await call.payload(), { idempotencyKey, hooksOf: agent });
  } catch (error) {
    // Spool the reason, so that the monitor counts the lost call. This is safe because an
    // AdapterError never quotes the call.
    if (error instanceof AdapterError) {
      const text = JSON.stringify({ agent, lost: error.message });
      await addToSpool(call, { text, expendable: true });
    }
    throw error;
  }
}

async function mayBeArmed(record: HookRecord, { folder }: HookTarget): Promise<boolean> {
  const { pausePoints = {} } = (await loadAgent(record.agent)).steering ?? {};
  if (folder === undefined || !Object.hasOwn(pausePoints, record.hook)) return false;
  return existsSync(join(folder, ARMED_FILE));
}

/** If the call can't be spooled, counts it as lost and rejects. */
async function addToSpool({ agent, target }: HookCall, line: SpoolLine): Promise<Spool> {
  let spool: Spool | undefined;
  try {
    if (target.spool === undefined) {
      throw new Error('this call is lost: AEP_SPOOL=off turns the spool off');
    }
    spool = await openSpool({ path: target.spool, maxBytes: target.spoolBytes });
    const { dropped } = await spool.append([line], agent);
    if (dropped > 0) report('the spool is full');
    return spool;
  } catch (error) {
    // An open spool keeps its own count of the lines lost to a full disk.
    const isFull = error instanceof SpoolError && error.code === 'no-space';
    if (spool === undefined || !isFull) {
      await countLostCall(target, errorMessage(error));
    }
    throw error;
  }
}

/** Records a lost call for `aep doctor`. Never rejects. */
export function countLostCall(target: HookTarget, reason: string): Promise<void> {
  return countLostCalls(folderOf(target), 1, reason);
}

const folderOf = ({ folder }: HookTarget): string => folder ?? hookFolder(process.env.AEP_DATA);

/** Resolves a request's paths here, since a remote monitor can't. */
async function resolveRequestPaths(record: HookRecord): Promise<HookRecord> {
  const { hookSettings } = await loadAgent(record.agent);
  return await locateRequest(record, hookSettings.findStartFolder?.(process));
}

/** Returns false if the record has to be resent later. */
async function sendRecord(
  call: HookCall,
  record: HookRecord,
  adapter: HookAdapter,
  filter: Capturing['filter'],
): Promise<boolean> {
  const { target, idempotencyKey, approvalWaitMs } = call;
  const payload = await call.payload();
  // On plain HTTP, any machine between this one and the monitor could forge the decision.
  const isTrusted = target.isOwn || target.url.protocol === 'https:';
  // The monitor needs these secrets to redact later calls. They never leave this machine.
  const knownSecrets = target.isOwn ? secrets.of(record.session).values() : [];
  const secretFields = knownSecrets.length === 0 ? {} : { secrets: knownSecrets };

  if (approvalWaitMs > 0 && isTrusted && adapter.terminalPrompt(payload) !== undefined) {
    const expiresAt = Date.now() + approvalWaitMs;
    const requestRecord = adapter.read(payload, { idempotencyKey, isWaiting: true, expiresAt });
    const heldRecord = target.isOwn ? requestRecord : await resolveRequestPaths(requestRecord);
    // The preview is unredacted, so it never leaves this machine.
    const preview = target.isOwn ? heldRecord.preview : undefined;
    const line = JSON.stringify({
      ...filter(heldRecord),
      ...secretFields,
      preview,
      process: record.process,
    });
    const result = await sendCall(call, toRequest([line]));
    // A monitor that won't hold the request rejects it, so resend it as an ordinary call.
    if (result !== 'rejected') return result === 'accepted';
  }

  const result = await sendCall(
    { ...call, approvalWaitMs: 0 },
    toRequest([JSON.stringify({ ...record, ...secretFields })]),
  );
  // Drop a rejected or oversized record, since retrying wouldn't help.
  return result !== 'failed';
}

/** Returns how long an agent may wait at a pause point, which is 0 if it's unattended. */
export async function findPauseMs(agent: string): Promise<number> {
  const { hookSettings } = await loadAgent(agent);
  if (isCi(process.env) || hookSettings.isAttended?.(process.env) === false) return 0;
  // The arguments are only read if there's an `isScript`, since that spawns `ps` on macOS.
  return hookSettings.isScript?.(await readAgentArguments()) === true ? 0 : 1000 * MAX_PAUSE_S;
}

/** Returns the verdict for a held call that nobody can allow anymore. */
export async function findRefusal(agent: string, hook: string): Promise<PauseResponse> {
  const { stop, deny } = (await loadAgent(agent)).steering?.pausePoints?.[hook] ?? {};
  return { verdict: 'stop', reason: STOP_REASON, output: stop ?? deny?.(STOP_REASON) };
}

async function readAgentArguments(): Promise<readonly string[]> {
  return readArguments((await findAgentProcess(describeParent())) ?? '');
}

/** The response to a held request. `held` says how the wait ended. */
interface ApprovalResponse {
  readonly held?: string;
  readonly decision?: Decision;
}

/** Prints the decision for the agent, if the response contains one. */
export async function printOutput({ agent, payload }: HookCall, response: string): Promise<void> {
  const { held: outcome, decision } = parseBoundedJson(response) as ApprovalResponse;
  // Only a clear `allow` or `deny` may reach the agent.
  const isDecisive = decision?.behavior === 'allow' || decision?.behavior === 'deny';
  if (outcome !== 'answered' || !isDecisive) {
    report(`no answer: ${outcome}`);
    return;
  }

  const { adapter } = await loadAgent(agent);
  const output = adapter.output(await payload(), decision);
  await new Promise((resolve) => process.stdout.write(`${output}\n`, resolve));
}

function toRequest(lines: readonly string[]): HookRequest {
  return { type: 'application/x-ndjson', body: Buffer.from(`${lines.join('\n')}\n`) };
}

export async function reportEmptySetting(target: HookTarget): Promise<void> {
  if (target.emptySetting === undefined) return;
  const problem = `${target.emptySetting} is empty. Give it a value, or unset it if you don't need it`;
  report(problem);
  await saveSettingsProblem(folderOf(target), problem);
}

interface Capturing {
  readonly options: Partial<AdapterOptions>;
  readonly filter: (record: HookRecord) => HookRecord;
}

/** Fails closed: with an invalid setting, the call is stored without content. */
async function loadCapturing(target: HookTarget): Promise<Capturing> {
  const { capture, monitorCapture } = target;
  // The monitor has checked its own variables, which needn't be set here.
  const misplaced = findMisplacedSecrets(capture);
  const problems = [...misplaced.problems];

  /** The file may be a pipe, which can only be read once. */
  function withFileSecrets(settings: CaptureSettings): CaptureSettings {
    const file = settings['redact-file'];
    const list = file === undefined ? undefined : readSecretList(file);
    problems.push(...(list?.problems.slice(0, 1) ?? []));
    return { ...settings, fileSecrets: [...misplaced.secrets, ...(list?.secrets ?? [])] };
  }

  let capturing: Capturing = { options: { ceiling: 'none' }, filter: (record) => record };
  try {
    const own = withFileSecrets(capture);
    const others = monitorCapture === undefined ? [] : [withFileSecrets(monitorCapture)];
    const filter = createRecordFilter(redactorOptions(own, ...others));
    capturing = { options: captureOptions(own, ...others), filter };
  } catch (error) {
    problems.unshift(`${errorMessage(error)}. The call was stored without content`);
  }
  const [problem] = problems;
  if (problem !== undefined) {
    report(problem);
    await saveSettingsProblem(folderOf(target), problem);
  }
  return capturing;
}

/**
 * Delivers spooled calls. Only those that the monitor accepts are removed, so a wrong token loses
 * nothing.
 *
 * @param deadline when to stop making requests, in Unix milliseconds
 */
export async function deliverSpool(
  spool: Spool,
  target: HookTarget,
  deadline: number,
): Promise<DrainOutcome> {
  const isLate = (): boolean => deadline - Date.now() < MIN_REQUEST_MS;
  const drain = (maxLines: number, isDone: () => boolean): Promise<DrainOutcome> => {
    const stop = new AbortController();
    const deliver = async (lines: readonly string[]): Promise<void> => {
      const remainingMs = Math.max(MIN_REQUEST_MS, deadline - Date.now());
      await postHook(target, toRequest(lines), Math.min(target.timeoutMs, remainingMs));
      if (isDone()) stop.abort();
    };
    return spool.drain(deliver, { maxLines, signal: stop.signal });
  };

  // Probe the monitor with one line before reading the rest from disk.
  const first = await drain(1, () => true);
  // `busy` means that another process is draining the spool.
  if (!first.left || first.busy || isLate()) return first;
  const rest = await drain(BATCH_LINES, isLate);
  return { ...rest, delivered: first.delivered + rest.delivered };
}

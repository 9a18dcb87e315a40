import { AGENTS } from '@aepkit/agents';
import { captureOptions, type CaptureSettings, CaptureSettingError } from '@aepkit/collector/capture-options';
import { type AdapterDefinition, AdapterError, type AdapterOptions, type HookAdapter, type HookRecord, isExpendable } from '@aepkit/emitter/hooks';
import type { JsonObject } from '@aepkit/envelope';
import { type DrainOutcome, openSpool, type Spool, type SpoolLine } from '@aepkit/spool';
import { hasLines } from '@aepkit/spool/peek';

import { isFinal, isTaken, postHook } from './hook-post.js';
import type { HookCall, HookTarget } from './hook-target.js';
import { collectorLog, startCollector } from './start-collector.js';

export { parsePayload } from '@aepkit/emitter/hooks';

/** Records in one request. */
const BATCH_LINES = 200;
/** Minimum time for another request, in milliseconds. */
const LEAST_MS = 20;

/**
 * Reduces a call to its capture level and sends the record. If that fails, or other calls wait, it puts the record into the spool. Rejects if the
 * call is lost.
 *
 * @param reachable whether the collector may be there
 */
export async function passRecord(call: HookCall, reachable: boolean): Promise<void> {
  const { agent, target, key, report } = call;
  const definition = await definitionOf(agent);
  const adapter = definition.create({ host: 'localhost', ...(await optionsOf(target.capture, report)) });
  const deadline = Date.now() + target.timeoutMs;
  let record: HookRecord;
  try {
    record = adapter.read(await call.payload(), { key });
  } catch (error) {
    // The log of the collector then says that a call is lost. Errors of adapters quote nothing.
    if (error instanceof AdapterError) await keep(call, { text: JSON.stringify({ agent, lost: error.message }), expendable: true });
    throw error;
  }
  // The user's own collector takes the calls that wait before it takes this one. Others get them from here.
  const others = !target.own && target.spool !== undefined && hasLines(target.spool);
  if (reachable && !others && (await sendRecord(call, record, adapter))) return;
  const spool = await keep(call, { text: JSON.stringify(record), expendable: isExpendable(record) });
  if (reachable && others) await deliverSpool(spool, target, { timeoutMs: target.timeoutMs, deadline });
  else await report(`the call waits in ${String(target.spool)}. To see all that wait, run: aep spool`);
  // Last, so that the collector finds this call.
  if (!reachable && (await startCollector(target, process.env))) await report(`started the collector. Its log is ${collectorLog()}`);
}

async function keep({ target, report }: HookCall, line: SpoolLine): Promise<Spool> {
  if (target.spool === undefined) throw new Error('this call is lost: AEP_SPOOL=off turns the spool off');
  const spool = await openSpool({ path: target.spool, maxBytes: target.spoolBytes });
  const { dropped } = await spool.append([line]);
  if (dropped > 0) await report('the spool is full');
  return spool;
}

/** Sends the record of a call. Returns false if it has to be sent again later. */
async function sendRecord(call: HookCall, record: HookRecord, adapter: HookAdapter): Promise<boolean> {
  const { target, key, report } = call;
  const payload = await call.payload();
  // On plain HTTP, any machine between this one and the collector could answer.
  const waits = call.holdMs > 0 && (target.own || target.url.protocol === 'https:') && adapter.question(payload) !== undefined;
  try {
    for (const holdMs of waits ? [call.holdMs, 0] : [0]) {
      const sent = holdMs === 0 ? record : adapter.read(payload, { key, held: true, expiresAt: Date.now() + holdMs });
      const answer = await postHook(target, { type: 'application/x-ndjson', key, body: Buffer.from(`${JSON.stringify(sent)}\n`), holdMs, onPending: call.onPending }, target.timeoutMs);
      if (isTaken(answer)) {
        if (answer.said !== '') await printReply(call, answer.said);
        return true;
      }
      await report(`${target.url.host} answered ${answer.status}: ${answer.said}`);
      if (holdMs === 0) return isFinal(answer);
    }
  } catch (error) {
    await report(error);
  }
  return false;
}

/** Prints the answer to the question of the agent, if there is one. */
export async function printReply(call: HookCall, said: string): Promise<void> {
  const { held, decision } = JSON.parse(said) as { readonly held?: unknown; readonly decision?: { readonly behavior?: unknown; readonly message?: unknown; readonly values?: unknown } };
  const { behavior, message, values } = decision ?? {};
  // Anything else must not count as an answer.
  if (held !== 'answered' || (behavior !== 'allow' && behavior !== 'deny')) {
    await call.report(`no answer: ${String(held)}`);
    return;
  }
  const definition = await definitionOf(call.agent);
  const text = definition.reply(await call.payload(), { behavior, ...(typeof message === 'string' ? { message } : {}), ...(typeof values === 'object' && values !== null ? { values: values as JsonObject } : {}) });
  await new Promise((resolve) => process.stdout.write(`${text}\n`, resolve));
}

async function definitionOf(agent: string): Promise<AdapterDefinition> {
  const loaded = await AGENTS.get(agent)?.();
  if (loaded === undefined) throw new Error(`there is no adapter for ${agent}`);
  return loaded.adapter;
}

/** Returns the options of an adapter. If the environment has an invalid setting, the call is stored without content. */
async function optionsOf(settings: CaptureSettings, report: HookCall['report']): Promise<Partial<AdapterOptions>> {
  try {
    return captureOptions(settings);
  } catch (error) {
    if (!(error instanceof CaptureSettingError)) throw error;
    await report(error);
    return { ceiling: 'none' };
  }
}

/** Options of {@link deliverSpool}. */
export interface DeliverOptions {
  /** Timeout of one request in milliseconds. */
  readonly timeoutMs: number;
  /** Time after which no other request starts, in milliseconds since 1970. Default: none. */
  readonly deadline?: number;
}

/**
 * Delivers the calls that wait in the spool. Removes only calls that the collector has accepted, so that a wrong token does not lose any.
 */
export async function deliverSpool(spool: Spool, target: HookTarget, { timeoutMs, deadline = Infinity }: DeliverOptions): Promise<DrainOutcome> {
  const deliver = (maxLines: number, over: () => boolean): Promise<DrainOutcome> => {
    const stop = new AbortController();
    return spool.drain(
      async (lines) => {
        const body = Buffer.from(`${lines.join('\n')}\n`);
        const answer = await postHook(target, { type: 'application/x-ndjson', body }, Math.min(timeoutMs, Math.max(LEAST_MS, deadline - Date.now())));
        if (!isTaken(answer)) throw new Error(`${target.url.host} answered ${answer.status}: ${answer.said}`);
        if (over()) stop.abort();
      },
      { maxLines, signal: stop.signal },
    );
  };
  const late = (): boolean => deadline - Date.now() < LEAST_MS;
  // One line shows whether the collector answers, before the others are read from the disk.
  const first = await deliver(1, () => true);
  if (!first.left || first.busy || late()) return first;
  const rest = await deliver(BATCH_LINES, late);
  return { ...rest, delivered: first.delivered + rest.delivered };
}

import { ignoreErrors } from '@aepkit/utils';

import { passLines } from './hook-lines.js';
import { HOLD_SLACK_MS, notRunning, report, sendCall } from './hook-post.js';
import { createIdempotencyKey, findHookTarget, type HookCall } from './hook-target.js';

/** Maximum size of a hook call in bytes. The rest of a larger one is ignored. */
const MAX_HOOK_BYTES = 67_108_864;
/** How long an agent may take to write its call, in milliseconds. */
const MAX_INPUT_MS = 10_000;
/** How long the agent may be silent before its call is complete, in milliseconds. */
const MAX_SILENCE_MS = 1000;
/**
 * How long the agent may be silent after a complete call, in milliseconds. Some agents never close
 * the pipe.
 */
const MAX_FINAL_SILENCE_MS = 50;
/** How long writing a call to the spool may take, in milliseconds. */
const MAX_DISK_MS = 5000;
/** A plugin does not block its agent, so its questions wait as long as the collector allows. */
const PLUGIN_OPTIONS = ['--hold', '3600'];

/**
 * Loads adapters, redaction and spool. A usual call does not need them, so import them only here:
 * see `scripts/bundle-hook.mjs`.
 */
const slowPart = () => import('./hook-record.js');

/**
 * Runs `aep hook AGENT [--hold SECONDS [--hold-subagents SECONDS]]`: sends a hook call from
 * standard input to the collector, or puts it into the spool.
 *
 * It ends soon, with exit code 0 unless it hangs and kills itself. For an agent, exit code 2 means
 * "block this call", and output is an answer. So it prints nothing but the answer to a question of
 * the agent. With `--hold` it waits for that answer, if the collector allows it.
 *
 * Plugins run `aep hook AGENT --lines`, which takes a call from each line until the input ends.
 */
export async function runHook([agent = '', ...options]: readonly string[]): Promise<void> {
  if (options[0] === '--lines') {
    await passLines((line, onPending) => takeCall(agent, PLUGIN_OPTIONS, line, onPending));
  } else await takeCall(agent, options);
}

/** Passes on one call: a line, or else all of standard input. Never rejects. */
async function takeCall(
  agent: string,
  options: readonly string[],
  line?: Buffer,
  onPending?: () => void,
): Promise<void> {
  try {
    // Read the input before anything can fail. If an agent cannot write its call, it reports a
    // broken hook.
    const body = line ?? (await readInput(process.stdin));
    let parsed: Promise<unknown> | undefined;
    const payload = (): Promise<unknown> =>
      (parsed ??= slowPart().then(({ parsePayload }) => parsePayload(body)));
    const holdMs = options.length === 0 ? 0 : await holdTimeMs(agent, payload, options);
    const target = await findHookTarget(agent, process.env);
    // A disk that hangs must not hang the agent. `process.exit` would wait for the blocked threads,
    // so only a signal helps. `timeoutMs` counts twice, because `pass` may send twice: the whole
    // call, and a reduced one if that was too large.
    const giveUp = setTimeout(
      () => process.kill(process.pid, 'SIGKILL'),
      2 * target.timeoutMs + MAX_DISK_MS + (holdMs === 0 ? 0 : holdMs + HOLD_SLACK_MS),
    );
    // If `AEP_HOOK_KEY` is set, the launcher has sent the call already, and the collector may have
    // taken it. With the same key, the call is stored only once.
    const sentKey = /^[0-9A-Z]{26}$/.exec(process.env.AEP_HOOK_KEY ?? '')?.[0];
    const printReply = async (answer: string): Promise<void> =>
      (await slowPart()).printReply(call, answer);
    const call: HookCall = {
      agent,
      target,
      payload,
      key: sentKey ?? createIdempotencyKey(),
      holdMs,
      onPending,
      printReply,
    };
    await pass(call, body, { wasSent: sentKey !== undefined }).finally(() => clearTimeout(giveUp));
  } catch (error) {
    report(error);
  }
}

/**
 * Returns how long a call may wait for an answer. A call with a problem does not wait, but is still
 * passed on.
 */
async function holdTimeMs(
  agent: string,
  payload: HookCall['payload'],
  options: readonly string[],
): Promise<number> {
  try {
    // Installed hooks may still have `--hold-helpers`, the former name of `--hold-subagents`.
    const [, seconds, subagentSeconds = 0] =
      /^--hold[ =](\d{1,4})(?: --hold-(?:subagents|helpers) (\d{1,4}))?$/.exec(options.join(' ')) ??
      [];
    if (seconds === undefined) {
      throw new Error(
        'the options are --hold SECONDS and then --hold-subagents SECONDS, each at most 9999',
      );
    }
    const { adapter, hookSettings } = await (await slowPart()).loadAgent(agent);
    // Without a person at its terminal, the agent continues without an answer, and must not wait
    // for one.
    if (hookSettings.isAttended?.(process.env) === false) return 0;
    const terminal = adapter.question(await payload());
    // `either`: the agent may ask in its terminal only after this wait, so a separate limit
    // applies. This is so for subagents of Claude Code.
    return terminal === undefined
      ? 0
      : 1000 * Number(terminal === 'either' ? subagentSeconds : seconds);
  } catch (error) {
    report(error);
    return 0;
  }
}

async function pass(
  call: HookCall,
  body: Buffer,
  { wasSent }: { readonly wasSent: boolean },
): Promise<void> {
  const { target } = call;
  // Without TLS, a call goes only to a collector whose identity can be checked: see
  // `HookTarget.collector`.
  let maySend = !wasSent && (target.collector !== undefined || target.url.protocol === 'https:');
  if (!maySend && !wasSent) report(notRunning(target.url));
  // Only the user's own collector gets a payload as it came. It reduces the payload to its capture
  // level.
  if (maySend && target.isOwn && !target.mustReduce) {
    const sent = await sendCall(call, { type: 'application/json', body });
    if (sent === 'taken' || sent === 'rejected') return;
    // A record is the call reduced to its capture level. It is small, even if the payload was too
    // large.
    maySend = sent === 'too-large';
  }
  const { passRecord } = await slowPart();
  await passRecord(call, { maySend });
}

/**
 * Reads standard input, and discards what is too large. If we stopped reading there, the agent
 * could report the broken pipe as a broken hook.
 */
async function readInput(input: NodeJS.ReadStream): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  let silence: NodeJS.Timeout | undefined;
  await new Promise<void>((resolve) => {
    const isWhole = (): boolean =>
      ignoreErrors<unknown>(() => JSON.parse(Buffer.concat(chunks).toString())) !== undefined;
    silence = setTimeout(resolve, MAX_SILENCE_MS);
    setTimeout(resolve, MAX_INPUT_MS).unref();
    input.on('data', (chunk: Buffer) => {
      clearTimeout(silence);
      silence = setTimeout(
        () => (isWhole() ? resolve() : (silence = setTimeout(resolve, MAX_SILENCE_MS))),
        MAX_FINAL_SILENCE_MS,
      );
      if (size < MAX_HOOK_BYTES) chunks.push(chunk);
      size += chunk.length;
    });
    input.on('error', resolve).on('end', resolve);
  });
  clearTimeout(silence);
  // An open pipe would keep this process running.
  input.destroy();
  return Buffer.concat(chunks);
}

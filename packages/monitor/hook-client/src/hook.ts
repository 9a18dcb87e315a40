import { ownString } from '@aepkit/utils';

import { exitWithParent } from './exit-with-parent.js';
import { passLines } from './hook-lines.js';
import { createListener } from './hook-listen.js';
import { waitForNote } from './hook-note.js';
import { waitAtPausePoint } from './hook-pause.js';
import { APPROVAL_SLACK_MS, describeNotRunning } from './hook-post.js';
import { findHookTarget, type HookCall, type HookTarget } from './hook-target.js';
import { createIdempotencyKey, readSentIdempotencyKey } from './idempotency-key.js';
import { readInput } from './read-input.js';
import { report } from './report.js';
import { sendCall } from './send-call.js';

/** How long writing a call to the spool may take, in milliseconds. */
const MAX_DISK_MS = 5000;
/** How long a hook that has timed out may take to count its call as lost, in milliseconds. */
const MAX_COUNTING_MS = 2000;
/** A plugin does not block its agent, so its requests wait as long as the collector allows. */
const PLUGIN_OPTIONS = ['--hold', '3600'];
/**
 * How long a request waits for a collector that is busy or restarts, in milliseconds. If the
 * terminal asks only after the hook, the person is kept waiting as well.
 */
const PATIENCE_MS = { meanwhile: 300_000, afterwards: 15_000, either: 15_000 };
/** How long a Git command waits for a guardrail's check on a busy machine, in milliseconds. */
const GIT_CHECK_MS = 20_000;
/** Agents give only the hook before a call that much time. */
const BEFORE_CALL = /"(?:PreToolUse|BeforeTool)"/;

type ApprovalWait = Pick<HookCall, 'approvalWaitMs' | 'patienceMs'>;
const NO_WAIT: ApprovalWait = { approvalWaitMs: 0, patienceMs: 0 };

/**
 * Loads adapters, redaction and spool. A usual call does not need them, so import them only here:
 * see `scripts/bundle-hook.mjs`.
 */
const loadSlowPart = () => import('./hook-record.js');

/**
 * Runs `aep hook AGENT [--hold SECONDS [--hold-subagents SECONDS]]`: sends a hook call from
 * standard input to the collector, or puts it into the spool.
 *
 * It ends soon, with exit code 0 unless it hangs and kills itself. For an agent, exit code 2 means
 * "block this call", and output is an answer. So it prints nothing but the answer to a request of
 * the agent, a stop, or `{}` for an agent that expects JSON. With `--hold` it waits for that
 * answer, if the collector allows it.
 *
 * Plugins pass `--lines`, which takes a call from each line until the input ends.
 * With `--notes`, it runs in the background, and passes on no call: see `hook-note.ts`.
 * The launcher passes `--gate TICKET` if it has sent the call itself.
 */
export async function runHook([agent = '', ...options]: readonly string[]): Promise<void> {
  if (options[0] === '--lines') {
    await passLines({
      pass: async (line, onPending) =>
        (await takeCall(agent, PLUGIN_OPTIONS, { line, onPending })).ticket,
      waitAtPausePoint: (ticket) => waitAtPausePoint(ticket, findPauseMs),
      listen: createListener(agent),
    });
    return;
  }
  if (options[0] === '--notes') return listenForNote(agent).catch(report);
  const { ticket, expectsJson }: CallResult =
    options[0] === '--gate' ? { ticket: options[1] } : await takeCall(agent, options);
  const verdict = ticket === undefined ? undefined : await passPausePoint(ticket);
  const output = verdict ?? (expectsJson === true ? {} : undefined);
  if (output === undefined) return;
  // The agent may have closed the pipe. That must not change the exit code.
  process.stdout.on('error', () => undefined);
  await new Promise((resolve) => process.stdout.write(`${JSON.stringify(output)}\n`, resolve));
}

async function listenForNote(agent: string): Promise<void> {
  const session = ownString(await parseOnDemand(await readInput(process.stdin))(), 'session_id');
  const { hookSettings, replies } = await (await loadSlowPart()).loadAgent(agent);
  const variable = replies?.note?.sessionVariable ?? '';
  if (session === undefined || process.env[variable] !== session) return;
  // Without a terminal, an agent waits for its hooks before it exits.
  if (hookSettings.isAttended?.(process.env) === false) return;
  await waitForNote(agent, session);
}

async function findPauseMs(agent: string): Promise<number> {
  return (await loadSlowPart()).findPauseMs(agent);
}

/** Returns what the hook prints after the pause point, if anything. */
async function passPausePoint(ticket: string): Promise<object | undefined> {
  // After Esc, the agent may end only the parent shell of this process.
  const parentCheck = exitWithParent();
  const { output } = await waitAtPausePoint(ticket, findPauseMs);
  clearInterval(parentCheck);
  return output;
}

/** Result of passing a call on. */
interface CallResult {
  /** Set if the agent is at an armed pause point. */
  ticket?: string | undefined;
  expectsJson?: boolean;
}

/** A call that a plugin has written on one line. */
interface PluginCall {
  readonly line: Buffer;
  readonly onPending: () => void;
}

/** Passes on one call: that of a plugin, or else all of standard input. Never rejects. */
async function takeCall(
  agent: string,
  options: readonly string[],
  pluginCall?: PluginCall,
): Promise<CallResult> {
  let watchdog: NodeJS.Timeout | undefined;
  const result: CallResult = {};
  try {
    // Read the input before anything can fail. If an agent cannot write its call, it reports a
    // broken hook.
    const body = pluginCall?.line ?? (await readInput(process.stdin));
    const payload = parseOnDemand(body);
    const wait = options.length === 0 ? NO_WAIT : await findApprovalWait(agent, payload, options);
    const target = allowForGuard(await findHookTarget(agent, process.env), body);
    const sentIdempotencyKey = readSentIdempotencyKey(process.env);

    const call: HookCall = {
      agent,
      target,
      payload,
      idempotencyKey: sentIdempotencyKey ?? createIdempotencyKey(),
      ...wait,
      onPending: pluginCall?.onPending,
      onTicket: (ticket) => {
        result.ticket = ticket;
      },
      onExpectsJson: () => {
        result.expectsJson = true;
      },
      printOutput: async (response) => (await loadSlowPart()).printOutput(call, response),
    };
    watchdog = startWatchdog(call);
    // The launcher gives up after a second, which may be too soon for a guardrail's verdict.
    await pass(call, body, {
      wasSent: sentIdempotencyKey !== undefined && target.isGuarded !== true,
    });
  } catch (error) {
    report(error);
  } finally {
    clearTimeout(watchdog);
  }
  return result;
}

function allowForGuard(target: HookTarget, body: Buffer): HookTarget {
  const mayBeChecked =
    target.isGuarded === true && body.includes('git') && BEFORE_CALL.test(body.toString());
  return mayBeChecked ? { ...target, timeoutMs: GIT_CHECK_MS } : target;
}

/** Returns a function that parses the body at its first call. */
function parseOnDemand(body: Buffer): HookCall['payload'] {
  let parsed: Promise<unknown> | undefined;
  return () => {
    parsed ??= loadSlowPart().then(({ parsePayload }) => parsePayload(body));
    return parsed;
  };
}

/**
 * Kills this process if a call takes too long. A disk that hangs must not hang the agent.
 * `process.exit` would wait for the blocked threads, so only a signal helps.
 */
function startWatchdog({ target, approvalWaitMs }: HookCall): NodeJS.Timeout {
  // `pass` may send twice: the whole call, and a reduced one if that was too large.
  const sendingMs = 2 * target.timeoutMs;
  const waitingMs = approvalWaitMs === 0 ? 0 : approvalWaitMs + APPROVAL_SLACK_MS;
  const kill = (): void => void process.kill(process.pid, 'SIGKILL');
  return setTimeout(
    () => {
      setTimeout(kill, MAX_COUNTING_MS);
      const reason = 'a hook timed out, because the machine was too busy or its disk hung';
      loadSlowPart()
        .then(({ countLostCall }) => countLostCall(target, reason))
        .then(kill, kill);
    },
    sendingMs + MAX_DISK_MS + waitingMs,
  );
}

const WAIT_OPTIONS = /^--hold[ =](\d{1,4})(?: --hold-subagents (\d{1,4}))?$/;

/**
 * Returns how long a call may wait for a decision. A call with a problem does not
 * wait, but is still passed on.
 */
async function findApprovalWait(
  agent: string,
  payload: HookCall['payload'],
  options: readonly string[],
): Promise<ApprovalWait> {
  try {
    const match = WAIT_OPTIONS.exec(options.join(' '));
    if (match === null) {
      throw new Error(
        'the options are --hold SECONDS and then --hold-subagents SECONDS, each at most 9999',
      );
    }
    const waitS = Number(match[1]);
    const subagentWaitS = Number(match[2] ?? 0);

    const { loadAgent } = await loadSlowPart();
    const { adapter, hookSettings } = await loadAgent(agent);
    // Without a person at its terminal, the agent continues without a decision, and must not wait
    // for one.
    if (hookSettings.isAttended?.(process.env) === false) return NO_WAIT;

    const terminal = adapter.terminalPrompt(await payload());
    if (terminal === undefined) return NO_WAIT;
    // `either`: the agent may ask in its terminal only after this wait, so a separate limit
    // applies. This is so for subagents of Claude Code.
    const approvalWaitMs = 1000 * (terminal === 'either' ? subagentWaitS : waitS);
    return { approvalWaitMs, patienceMs: PATIENCE_MS[terminal] };
  } catch (error) {
    report(error);
    return NO_WAIT;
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
  if (!maySend && !wasSent) report(describeNotRunning(target.url));
  // Only the user's own collector gets a payload as it came. It reduces the payload to its capture
  // level.
  if (maySend && target.isOwn && !target.mustReduce && !target.hasBacklog) {
    const sent = await sendCall(call, { type: 'application/json', body });
    if (sent === 'taken' || sent === 'rejected') return;
    // A record is the call reduced to its capture level. It is small, even if the payload was too
    // large.
    maySend = sent === 'too-large';
  }
  const { passRecord } = await loadSlowPart();
  await passRecord(call, { maySend });
}

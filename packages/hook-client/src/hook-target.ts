// Decides where `aep hook` sends a call: to the socket of your collector, to a URL, or into a
// spool.
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';

import { type OwnerToken, readOwnerToken } from '@aepkit/access/owner-token';
import { hookFolder, spoolFolder } from '@aepkit/config/folders';
import { isLoopback, targetName } from '@aepkit/spool/place';

import type { CaptureSettings } from './protocol/capture-options.js';
import { type CommandSettings, readCommandSettings } from './protocol/command-settings.js';
import { hookKeyFile } from './protocol/proof.js';

/** Default for `AEP_HOOK_TIMEOUT_MS` with a collector on this machine. */
const DEFAULT_HOOK_TIMEOUT_MS = 250;
/** Default for `AEP_HOOK_TIMEOUT_MS` with a collector on another machine. */
const DEFAULT_REMOTE_HOOK_TIMEOUT_MS = 2000;
/** Default for `AEP_SPOOL_BYTES`, the maximum size of a spool: 256 MiB. */
const DEFAULT_HOOK_SPOOL_BYTES = 268_435_456;

/** Environment of a process. */
export type Environment = Readonly<Record<string, string | undefined>>;

/** Destination of hook calls, and the spool for those that do not arrive. */
export interface HookTarget {
  /** The route for hooks of the agent. */
  readonly url: URL;
  readonly token: string | undefined;
  readonly timeoutMs: number;
  /**
   * Whether the destination is this user's collector on this machine. Only that one may get a call
   * with all its content.
   */
  readonly isOwn: boolean;
  /**
   * How to reach the collector without TLS. Only its owner can open a `socket`. At a `url`, the
   * collector first has to prove that it knows the `token`. If this is undefined, calls are sent
   * only to an HTTPS address.
   */
  readonly collector: { readonly socket: string } | Pick<OwnerToken, 'url' | 'token'> | undefined;
  /** Hook folder of the collector on this machine. Undefined if `AEP_URL` names another one. */
  readonly folder: string | undefined;
  /** Program and arguments that start the collector. Undefined if hooks do not start it. */
  readonly start: CommandSettings['start'];
  /** Folder of the spool. Undefined if it is turned off. */
  readonly spool: string | undefined;
  readonly spoolBytes: number;
  /** Capture settings in the environment of the agent. */
  readonly capture: CaptureSettings;
  /**
   * Capture settings that this user's collector has saved. They apply as well, so a spool has no
   * more content than the history.
   */
  readonly collectorCapture: CaptureSettings | undefined;
  /** Whether the hook command has to apply `capture` itself, even for this user's collector. */
  readonly mustReduce: boolean;
}

/** One hook call and its destination. */
export interface HookCall {
  readonly agent: string;
  readonly target: HookTarget;
  /**
   * Returns the parsed body, the same value each time. Rejects with `AdapterError` if it is not
   * JSON.
   */
  readonly payload: () => Promise<unknown>;
  /** ULID of the call. */
  readonly key: string;
  /**
   * How long a question of the agent waits for an answer in aepkit, in milliseconds. 0: not at all.
   */
  readonly holdMs: number;
  /**
   * Called when the question starts to wait. Default: from then on, this process ends with its
   * parent.
   */
  readonly onPending: (() => void) | undefined;
  /**
   * Prints the answer in a response of the collector. That needs an adapter, so `hook.ts` passes a
   * function that loads it on first use.
   */
  readonly printReply: (answer: string) => Promise<void>;
}

/** Reads the environment of a hook and finds the collector. Rejects if `AEP_URL` is not a URL. */
export async function findHookTarget(agent: string, variables: Environment): Promise<HookTarget> {
  // An empty variable counts as unset.
  const env = withoutEmpty(variables);
  const { AEP_URL: url, AEP_TOKEN: token } = env;
  // Without a URL, the collector is the one of the data folder.
  const folder = url === undefined ? hookFolder(env.AEP_DATA) : undefined;
  // With a socket, this default only supplies path and Host header, so the collector can have any
  // port.
  const base = new URL(url ?? 'http://127.0.0.1:8787');
  if (!base.pathname.endsWith('/')) base.pathname += '/';
  const isLocal = isLoopback(base.hostname);
  const here = { platform: process.platform, home: homedir(), env };
  const spoolRoot = spoolFolder(here);
  const defaultSpool =
    folder !== undefined && env.AEP_SPOOL === undefined ? join(folder, 'spool') : undefined;
  const socket =
    folder !== undefined && existsSync(join(folder, 'socket'))
      ? { socket: join(folder, 'socket') }
      : undefined;
  const ownCollector =
    socket ?? (isLocal ? await readOwnerToken(hookKeyFile(base, here)) : undefined);
  // A local URL that needs a token leads to another collector, such as one in a container or at the
  // end of a tunnel.
  const isForeign =
    !isLocal || (ownCollector === undefined && url !== undefined && token !== undefined);
  const saved: CommandSettings = isForeign
    ? { env: {} }
    : readCommandSettings(hookFolder(env.AEP_DATA));
  const collectorCapture =
    'AEP_CAPTURE' in saved.env ? captureOf(withoutEmpty(saved.env)) : undefined;
  return {
    url: new URL(`hooks/${encodeURIComponent(agent)}`, base),
    token,
    timeoutMs:
      integerInRange(env.AEP_HOOK_TIMEOUT_MS, 1, 60_000) ??
      (isLocal ? DEFAULT_HOOK_TIMEOUT_MS : DEFAULT_REMOTE_HOOK_TIMEOUT_MS),
    isOwn: ownCollector !== undefined,
    collector: ownCollector ?? (token === undefined ? undefined : { url: base.href, token }),
    folder,
    start: saved.start,
    // `spoolRoot` is undefined with `AEP_SPOOL=off`, which turns off the default spool too.
    spool:
      spoolRoot === undefined
        ? undefined
        : (defaultSpool ?? join(spoolRoot, 'hooks', targetName(base))),
    spoolBytes:
      integerInRange(env.AEP_SPOOL_BYTES, 4096, Number.MAX_SAFE_INTEGER) ??
      DEFAULT_HOOK_SPOOL_BYTES,
    // If the settings of the collector are known, a variable that the agent does not set limits
    // nothing.
    capture: captureOf(collectorCapture === undefined ? env : { ...NO_LIMITS, ...env }),
    collectorCapture,
    mustReduce: mustReduce(env),
  };
}

const NO_LIMITS: Environment = { AEP_CAPTURE: 'full', AEP_REDACT_PII: 'false' };

/**
 * Variables that a request cannot pass on to the collector. `launch.sh` in `@aepkit/agents` has the
 * same list.
 */
const HOOK_ONLY_SETTINGS = [
  'AEP_CAPTURE_CATEGORY',
  'AEP_REDACT_ENV',
  'AEP_REDACT_FILE',
  'AEP_REDACT_PREFIX',
  'AEP_REDACT_HOME',
];

/**
 * Returns whether the agent's environment sets a limit other than `AEP_CAPTURE=redacted`. The hook
 * command leaves only that one to the collector, in the header `aep-capture`. `launch.sh` cannot
 * reduce a call, so it also sends `none` and `metadata` in that header.
 */
function mustReduce(env: Environment): boolean {
  const { capture, 'redact-pii': redactsPii } = captureOf({ ...NO_LIMITS, ...env });
  return (
    !['redacted', 'full'].includes(capture) ||
    redactsPii ||
    HOOK_ONLY_SETTINGS.some((name) => name in env)
  );
}

function withoutEmpty(env: Environment): Environment {
  return Object.fromEntries(Object.entries(env).filter(([, value]) => value !== ''));
}

/**
 * Reads the same variables as the collector, but without `@aepkit/config`: the agent waits for this
 * process.
 */
function captureOf(env: Environment): CaptureSettings {
  return {
    capture: env.AEP_CAPTURE ?? 'default',
    'capture-category': list(env.AEP_CAPTURE_CATEGORY),
    'redact-env': list(env.AEP_REDACT_ENV),
    'redact-file': env.AEP_REDACT_FILE,
    'redact-prefix': list(env.AEP_REDACT_PREFIX),
    'redact-home': list(env.AEP_REDACT_HOME),
    'redact-pii': !['false', '0', 'no', 'off'].includes((env.AEP_REDACT_PII ?? '').toLowerCase()),
  };
}

function list(text = ''): string[] {
  return text
    .split(',')
    .map((item) => item.trim())
    .filter((item) => item !== '');
}

function integerInRange(text: string | undefined, min: number, max: number): number | undefined {
  const value = text === undefined || !/^\d{1,16}$/.test(text) ? NaN : Number(text);
  return value >= min && value <= max ? value : undefined;
}

const DIGITS = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';

/**
 * Creates the ULID of a hook call. `createId` of `@aepkit/envelope` does the same, but takes too
 * long to load.
 */
export function createIdempotencyKey(): string {
  let time = '';
  for (let left = Date.now(), at = 0; at < 10; at += 1, left = Math.floor(left / 32)) {
    time = (DIGITS[left % 32] ?? '0') + time;
  }
  // The key only tells duplicates apart and is not a secret, so `Math.random` is enough.
  return time + Array.from({ length: 16 }, () => DIGITS[Math.floor(Math.random() * 32)]).join('');
}

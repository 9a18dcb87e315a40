// Decides where `aep hook` sends a call: to the socket of your collector, to a URL, or into a
// spool.
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, dirname, join } from 'node:path';

import { type OwnerToken, readOwnerToken } from '@aepkit/access/owner-token';
import { hookFolder, spoolFolder, type UserEnvironment } from '@aepkit/config/folders';
import { hasLines } from '@aepkit/spool';
import { isLoopback, targetName } from '@aepkit/spool/target-name';

import {
  type Environment,
  mustReduce,
  NO_LIMITS,
  parseInteger,
  readCaptureSettings,
  withoutEmpty,
} from './environment.js';
import type { CaptureSettings } from './protocol/capture-options.js';
import { type CommandSettings, readCommandSettings } from './protocol/command-settings.js';
import { GUARDED_FILE } from './protocol/pause-point.js';
import { folderHookKeyFile, hookKeyFile } from './protocol/proof.js';

/**
 * Default for `AEP_URL`. With a socket, it only supplies path and Host header, so the collector can
 * have any port.
 */
const DEFAULT_URL = 'http://127.0.0.1:8787';
/** Default for `AEP_HOOK_TIMEOUT_MS` with a collector on this machine. */
const DEFAULT_HOOK_TIMEOUT_MS = 250;
/** Default for `AEP_HOOK_TIMEOUT_MS` with a collector on another machine. */
const DEFAULT_REMOTE_HOOK_TIMEOUT_MS = 2000;
/** The same while a guardrail has to see each call. Agents end most hooks after 5 seconds. */
const GUARDED_HOOK_TIMEOUT_MS = 3000;
/** Default for `AEP_SPOOL_BYTES`, the maximum size of a spool: 256 MiB. */
const DEFAULT_HOOK_SPOOL_BYTES = 268_435_456;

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
  readonly startEnv: CommandSettings['startEnv'];
  /** Folder of the spool. Undefined if it is turned off. */
  readonly spool: string | undefined;
  readonly spoolBytes: number;
  /**
   * Whether calls wait in a spool that the collector may not know. The hook command then delivers
   * them, before its own call. Only the spool in the hook folder is left to the collector.
   */
  readonly hasBacklog: boolean;
  /** Capture settings in the environment of the agent. */
  readonly capture: CaptureSettings;
  /**
   * Capture settings that this user's collector has saved. They apply as well, so a spool has no
   * more content than the history.
   */
  readonly collectorCapture: CaptureSettings | undefined;
  /** Whether the hook command has to apply `capture` itself, even for this user's collector. */
  readonly mustReduce: boolean;
  /** See {@link GUARDED_FILE}. */
  readonly isGuarded?: boolean;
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
  readonly idempotencyKey: string;
  /**
   * How long a request of the agent waits for a decision in aepkit, in milliseconds. 0: not at
   * all.
   */
  readonly approvalWaitMs: number;
  /** How long such a request waits for a collector that is busy or restarts, in milliseconds. */
  readonly patienceMs: number;
  /**
   * Called when the request starts to wait. Default: from then on, this process ends with its
   * parent.
   */
  readonly onPending: (() => void) | undefined;
  /** Called if the agent has to ask at its pause point before it continues. */
  readonly onTicket: (ticket: string) => void;
  /** Called if the agent that has called expects `{}` from a hook that has nothing to say. */
  readonly onExpectsJson: () => void;
  /**
   * Prints the decision in a response of the collector. That needs an adapter, so `hook.ts` passes
   * a function that loads it on first use.
   */
  readonly printOutput: (response: string) => Promise<void>;
}

/** Reads the environment of a hook and finds the collector. Rejects if `AEP_URL` is not a URL. */
export async function findHookTarget(agent: string, variables: Environment): Promise<HookTarget> {
  const env = withoutEmpty(variables);
  const { AEP_URL: url, AEP_TOKEN: token } = env;
  // An installed hook command belongs to the collector of its folder, whatever the agent has set.
  const installedIn = findInstalledFolder();
  const ownFolder = installedIn ?? hookFolder(env.AEP_DATA);
  // Without a URL, the collector is the one of that folder.
  const folder = url === undefined ? ownFolder : undefined;
  const inFolder = await findCollectorIn(folder);
  const base = findBase(url, inFolder);
  const isLocal = url === undefined || isLoopback(base.hostname);

  const keyFile = hookKeyFile(base, toUserEnvironment(env));
  const ownCollector = inFolder ?? (isLocal ? await readOwnerToken(keyFile) : undefined);
  // A local URL that needs a token leads to another collector, such as one in a container or at the
  // end of a tunnel.
  const needsToken = ownCollector === undefined && url !== undefined && token !== undefined;
  const saved: CommandSettings =
    isLocal && !needsToken ? readCommandSettings(ownFolder) : { env: {} };
  const spool = findSpool(base, folder, env);
  const isGuarded = hasGuard(folder);

  return {
    url: new URL(`hooks/${encodeURIComponent(agent)}`, base),
    token,
    timeoutMs: findTimeoutMs(env, isLocal, isGuarded),
    isGuarded,
    isOwn: ownCollector !== undefined,
    collector: ownCollector ?? (token === undefined ? undefined : { url: base.href, token }),
    folder,
    // Only its own folder may name a program: `AEP_DATA` and `HOME` could lead into a project.
    start: installedIn === undefined ? undefined : saved.start,
    startEnv: saved.startEnv,
    spool,
    hasBacklog: hasBacklog(folder, spool),
    spoolBytes:
      parseInteger(env.AEP_SPOOL_BYTES, 4096, Number.MAX_SAFE_INTEGER) ?? DEFAULT_HOOK_SPOOL_BYTES,
    ...findCapture(env, saved),
    mustReduce: mustReduce(env),
  };
}

function hasBacklog(folder: string | undefined, spool: string | undefined): boolean {
  return folder === undefined && spool !== undefined && hasLines(spool);
}

function hasGuard(folder: string | undefined): boolean {
  return folder !== undefined && existsSync(join(folder, GUARDED_FILE));
}

function findTimeoutMs(env: Environment, isLocal: boolean, isGuarded: boolean): number {
  const localMs = isGuarded ? GUARDED_HOOK_TIMEOUT_MS : DEFAULT_HOOK_TIMEOUT_MS;
  const defaultMs = isLocal ? localMs : DEFAULT_REMOTE_HOOK_TIMEOUT_MS;
  return parseInteger(env.AEP_HOOK_TIMEOUT_MS, 1, 60_000) ?? defaultMs;
}

/** Returns the hook folder in which this hook command is, if it is in one. */
function findInstalledFolder(): string | undefined {
  const [, file = ''] = process.argv;
  const folder = dirname(file);
  return basename(file) === 'aep.mjs' && basename(folder) === 'hook' ? folder : undefined;
}

/** Returns the socket of the collector of a hook folder, or else its URL and hook key. */
async function findCollectorIn(folder: string | undefined): Promise<HookTarget['collector']> {
  if (folder === undefined) return undefined;
  const socket = join(folder, 'socket');
  return existsSync(socket) ? { socket } : await readOwnerToken(folderHookKeyFile(folder));
}

function findBase(url: string | undefined, collector: HookTarget['collector']): URL {
  const ownUrl = collector !== undefined && 'url' in collector ? collector.url : DEFAULT_URL;
  const base = new URL(url ?? ownUrl);
  if (!base.pathname.endsWith('/')) base.pathname += '/';
  return base;
}

function findSpool(base: URL, folder: string | undefined, env: Environment): string | undefined {
  const root = spoolFolder(toUserEnvironment(env));
  // `AEP_SPOOL=off` turns off the spool in the hook folder too.
  if (root === undefined) return undefined;
  // The collector may have another port and other variables. But both sides know the hook folder.
  return folder === undefined ? join(root, 'hooks', targetName(base)) : join(folder, 'spool');
}

function findCapture(
  env: Environment,
  saved: CommandSettings,
): Pick<HookTarget, 'capture' | 'collectorCapture'> {
  if (!('AEP_CAPTURE' in saved.env)) {
    return { capture: readCaptureSettings(env), collectorCapture: undefined };
  }
  // If the settings of the collector are known, a variable that the agent does not set limits
  // nothing.
  return {
    capture: readCaptureSettings({ ...NO_LIMITS, ...env }),
    collectorCapture: readCaptureSettings(withoutEmpty(saved.env)),
  };
}

function toUserEnvironment(env: Environment): UserEnvironment {
  return { platform: process.platform, home: homedir(), env };
}

// Decides where a hook call goes: to the user's monitor, to a URL, or into a spool.
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, dirname, join } from 'node:path';

import { type OwnerToken, readOwnerToken } from '@aepkit/access/internal/owner-token';
import type { UserEnvironment } from '@aepkit/config/internal/folders';
import { hasLines } from '@aepkit/spool/internal';
import { isLoopback } from '@aepkit/utils/http';

import { hookFolder, spoolFolder } from '../folders/index.js';
import {
  type Environment,
  findEmptySetting,
  mustReduce,
  NO_LIMITS,
  parseInteger,
  readCaptureSettings,
  withoutEmpty,
} from './environment.js';
import type { CaptureSettings } from './protocol/capture-options.js';
import { type CommandSettings, readCommandSettings } from './protocol/command-settings.js';
import { folderHookKeyFile, hookKeyFile } from './protocol/proof.js';
import { targetName } from './protocol/target-name.js';

/** Over a socket, this only supplies the path and Host header, so the port doesn't matter. */
const DEFAULT_URL = 'http://127.0.0.1:8787';
/** The default `AEP_HOOK_TIMEOUT_MS` for a local monitor. */
const DEFAULT_HOOK_TIMEOUT_MS = 250;
const DEFAULT_REMOTE_HOOK_TIMEOUT_MS = 2000;
const MAX_HOOK_TIMEOUT_MS = 60_000;
/** The default `AEP_SPOOL_BYTES`: 256 MiB. */
const DEFAULT_HOOK_SPOOL_BYTES = 268_435_456;
const MIN_SPOOL_BYTES = 4096;

/** Where hook calls go, and where they're spooled if they can't be delivered. */
export interface HookTarget {
  /** The agent's hook route. */
  readonly url: URL;
  readonly token: string | undefined;
  readonly timeoutMs: number;
  /** Whether it's the user's own local monitor, the only one that may get unreduced calls. */
  readonly isOwn: boolean;
  /**
   * How to reach the monitor without TLS. Only its owner can open a `socket`, while at a `url` it
   * first has to prove that it knows the `token`. If undefined, calls are only sent over HTTPS.
   */
  readonly monitor: { readonly socket: string } | Pick<OwnerToken, 'url' | 'token'> | undefined;
  /** The local monitor's hook folder. Undefined if `AEP_URL` is set. */
  readonly folder: string | undefined;
  /** The command that starts the monitor. Undefined unless `autostart` is on. */
  readonly start: CommandSettings['start'];
  readonly startEnv: CommandSettings['startEnv'];
  /** The spool's folder. Undefined if spooling is off. */
  readonly spool: string | undefined;
  readonly spoolBytes: number;
  /**
   * Whether the hook command has to deliver spooled calls before its own. The monitor only drains
   * the spool in its hook folder, and may not know about any others.
   */
  readonly hasBacklog: boolean;
  /** The capture settings from the agent's environment. */
  readonly capture: CaptureSettings;
  /** The monitor's saved settings apply too, so a spool never holds more than the history. */
  readonly monitorCapture: CaptureSettings | undefined;
  /** Whether the hook command has to apply `capture` itself, even for this user's monitor. */
  readonly mustReduce: boolean;
  /** A capture variable that the agent has left empty. In the monitor's settings, that's normal. */
  readonly emptySetting: string | undefined;
}

export interface HookCall {
  readonly agent: string;
  readonly target: HookTarget;
  /** Parses the body once. Rejects with `AdapterError` if it isn't JSON. */
  readonly payload: () => Promise<unknown>;
  /** A ULID. */
  readonly idempotencyKey: string;
  /** How long a request waits for a decision in aepkit, or 0 if it doesn't wait. */
  readonly approvalWaitMs: number;
  /** How long a request keeps retrying while the monitor is busy or restarting. */
  readonly retryWindowMs: number;
  /**
   * Called once the request is being held. If undefined, the process then exits with its parent.
   */
  readonly onPending: (() => void) | undefined;
  /** Called if the agent has to check in at its pause point before continuing. */
  readonly onTicket: (ticket: string) => void;
  /** Called if the agent expects `{}` from a hook that has no other output. */
  readonly onExpectsJson: () => void;
  /** Prints the decision in a response. It's injected so that the adapter can load lazily. */
  readonly printOutput: (response: string) => Promise<void>;
}

/**
 * Finds the monitor for a hook's environment.
 *
 * @throws TypeError if `AEP_URL` isn't a URL
 */
export async function findHookTarget(agent: string, variables: Environment): Promise<HookTarget> {
  const env = withoutEmpty(variables);
  const { AEP_URL: url, AEP_TOKEN: token } = env;
  // An installed hook command sticks to its own folder, whatever the agent has set.
  const installedIn = findInstalledFolder();
  const ownFolder = installedIn ?? hookFolder(env.AEP_DATA);
  const folder = url === undefined ? ownFolder : undefined;
  const folderMonitor = await findMonitorIn(folder);
  const base = resolveBaseUrl(url, folderMonitor);
  const isLocal = url === undefined || isLoopback(base.hostname);

  const keyFile = hookKeyFile(base, toUserEnvironment(env));
  const ownMonitor = folderMonitor ?? (isLocal ? await readOwnerToken(keyFile) : undefined);
  // A local URL that needs a token leads to another monitor, as in a container or a tunnel.
  const needsToken = ownMonitor === undefined && url !== undefined && token !== undefined;
  const savedSettings: CommandSettings =
    isLocal && !needsToken ? readCommandSettings(ownFolder) : { env: {} };
  const spool = resolveSpoolPath(base, folder, env);

  return {
    url: new URL(`hooks/${encodeURIComponent(agent)}`, base),
    token,
    timeoutMs: resolveTimeoutMs(env, isLocal),
    isOwn: ownMonitor !== undefined,
    monitor: ownMonitor ?? (token === undefined ? undefined : { url: base.href, token }),
    folder,
    // Only trust a start command from our own folder: `AEP_DATA` or `HOME` may point into a
    // project.
    start: installedIn === undefined ? undefined : savedSettings.start,
    startEnv: savedSettings.startEnv,
    spool,
    hasBacklog: hasBacklog(folder, spool),
    spoolBytes:
      parseInteger(env.AEP_SPOOL_BYTES, MIN_SPOOL_BYTES, Number.MAX_SAFE_INTEGER) ??
      DEFAULT_HOOK_SPOOL_BYTES,
    ...resolveCapture(env, savedSettings),
    mustReduce: mustReduce(env),
    emptySetting: findEmptySetting(variables),
  };
}

function hasBacklog(folder: string | undefined, spool: string | undefined): boolean {
  return folder === undefined && spool !== undefined && hasLines(spool);
}

function resolveTimeoutMs(env: Environment, isLocal: boolean): number {
  const defaultMs = isLocal ? DEFAULT_HOOK_TIMEOUT_MS : DEFAULT_REMOTE_HOOK_TIMEOUT_MS;
  return parseInteger(env.AEP_HOOK_TIMEOUT_MS, 1, MAX_HOOK_TIMEOUT_MS) ?? defaultMs;
}

/** Returns the hook folder that this script is installed in, if any. */
function findInstalledFolder(): string | undefined {
  const [, file = ''] = process.argv;
  const folder = dirname(file);
  return basename(file) === 'aep.mjs' && basename(folder) === 'hook' ? folder : undefined;
}

/** Returns the monitor's socket, falling back to its URL and hook key. */
async function findMonitorIn(folder: string | undefined): Promise<HookTarget['monitor']> {
  if (folder === undefined) return undefined;
  const socket = join(folder, 'socket');
  return existsSync(socket) ? { socket } : await readOwnerToken(folderHookKeyFile(folder));
}

function resolveBaseUrl(url: string | undefined, monitor: HookTarget['monitor']): URL {
  const ownUrl = monitor !== undefined && 'url' in monitor ? monitor.url : DEFAULT_URL;
  const base = new URL(url ?? ownUrl);
  if (!base.pathname.endsWith('/')) base.pathname += '/';
  return base;
}

function resolveSpoolPath(
  base: URL,
  folder: string | undefined,
  env: Environment,
): string | undefined {
  const root = spoolFolder(toUserEnvironment(env));
  // `AEP_SPOOL=off` turns off the spool in the hook folder too.
  if (root === undefined) return undefined;
  // The monitor's port and environment may differ, but both sides know the hook folder.
  return folder === undefined ? join(root, 'hooks', targetName(base)) : join(folder, 'spool');
}

function resolveCapture(
  env: Environment,
  savedSettings: CommandSettings,
): Pick<HookTarget, 'capture' | 'monitorCapture'> {
  if (!('AEP_CAPTURE' in savedSettings.env)) {
    return { capture: readCaptureSettings(env), monitorCapture: undefined };
  }
  // The monitor's settings apply anyway, so unset variables shouldn't add default limits.
  return {
    capture: readCaptureSettings({ ...NO_LIMITS, ...env }),
    monitorCapture: readCaptureSettings(withoutEmpty(savedSettings.env)),
  };
}

function toUserEnvironment(env: Environment): UserEnvironment {
  return { platform: process.platform, home: homedir(), env };
}

import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { connect } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { type OwnerToken, proveOwner, readOwnerToken } from '@aepkit/access/internal/owner-token';
import { hookFolder } from '@aepkit/agents/folders';
import { ignoreErrors, own, ownString } from '@aepkit/utils';
import { errorCode } from '@aepkit/utils/files';
import { bearer, responseObject } from '@aepkit/utils/http';
import { readProcessStat } from '@aepkit/utils/proc';

import { historyFile, ownerTokenFile } from './data-folder.js';

const REQUEST_TIMEOUT_MS = 5000;
/** How long to wait for a server to start or stop. */
const START_STOP_TIMEOUT_MS = 30_000;
const POLL_INTERVAL_MS = 50;
/** `live=0` ends the stream without waiting for Events. */
const TOKEN_CHECK_PATH = '/stream?live=0';

/**
 * Imported only when needed: `@aepkit/endpoint` is slow to load, and even `aep --help` loads this
 * file.
 */
const loadEndpoint = () => import('@aepkit/endpoint');
const loadVersion = async () => (await import('@aepkit/endpoint/internal')).VERSION;

/** A monitor or collector that runs in another process. */
export interface RunningServer extends OwnerToken {
  /** Undefined if the server does not report its version, for example because it hangs. */
  readonly version: string | undefined;
  /** Whether it's a collector rather than the monitor. */
  readonly isCollector: boolean;
  /** Whether aepkit has been upgraded since the monitor started. */
  readonly isOutdated: boolean;
}

/**
 * Finds the server that's running on a data folder, if any.
 *
 * @param builtFile a file that every build rewrites, to detect upgrades that keep the version
 * number, such as a `git pull`
 */
export async function findRunningServer(
  data: string,
  builtFile?: string,
): Promise<RunningServer | undefined> {
  const owner = await readOwnerToken(ownerTokenFile(data));
  if (owner === undefined) return undefined;
  // After a crash or reboot, the pid in the token file may belong to another program.
  const socket = await socketState(join(hookFolder(data), 'socket'), data);
  if (socket === 'abandoned') return undefined;
  const version = await fetchVersion(owner.url);
  // Only this user can create the socket, so an open one proves that the monitor is running, even
  // if it hangs. The port could belong to another server by now, so it must accept our token.
  if (socket !== 'open') {
    if (version === undefined || !(await acceptsToken(owner))) return undefined;
    const isCollector = (await fetchStatus(owner, '/api/sessions?limit=1')) === 404;
    if (isCollector) return { ...owner, version, isCollector, isOutdated: false };
  }
  const ownVersion = await loadVersion();
  const order = version?.localeCompare(ownVersion, 'en', { numeric: true }) ?? 0;
  // The token file is written at startup, so its mtime is the monitor's start time.
  const isRebuilt =
    builtFile !== undefined &&
    (await modifiedAt(builtFile)) > (await modifiedAt(ownerTokenFile(data)));
  return { ...owner, version, isCollector: false, isOutdated: order === 0 ? isRebuilt : order < 0 };
}

/** Explains why the monitor can't start on a data folder that a collector is using. */
export function describeCollector({ url, pid }: RunningServer, data: string): string {
  return `a collector is using ${data}, at ${url}. The monitor can take its place once you stop process ${pid}. ${describeWatching(url)}`;
}

/** Explains how to watch a relay or collector, which may have the default port and folder. */
export function describeWatching(url: string): string {
  return `To see its Events on a page, run: aep monitor --port 0 --data ./page --upstream ${url}`;
}

/** Waits up to 30 seconds for a server to start, and returns whether it did. */
export async function waitForServer(data: string): Promise<boolean> {
  return await pollUntil(async () => (await findRunningServer(data)) !== undefined);
}

/**
 * Stops a data folder's server, and returns whether one was running.
 *
 * @throws {@link EndpointError} `data-unusable` if it doesn't exit, or may be running out of reach.
 */
export async function stopServer(data: string): Promise<boolean> {
  const { pid } = (await findOnceSettled(data)) ?? {};
  if (pid === undefined) return false;
  // A signal is only the fallback, since Windows has no graceful shutdown by signal.
  if (!(await requestStop(data))) sendSignal(pid, 'SIGTERM');
  // The token file is removed before the history closes, so wait for the process to exit.
  if (await pollUntil(() => !sendSignal(pid, 0) || isZombie(pid))) return true;
  const { EndpointError } = await loadEndpoint();
  throw new EndpointError(
    'data-unusable',
    `a server is still using ${data}, and did not exit. Stop it first: ${killCommand(pid)}`,
  );
}

/** While a monitor starts or stops, it can't be found, and only its lock gives it away. */
async function findOnceSettled(data: string): Promise<RunningServer | undefined> {
  let running: RunningServer | undefined;
  const isSettled = await pollUntil(async () => {
    running = await findRunningServer(data);
    return running !== undefined || !(await isLocked(historyFile(data)));
  });
  if (running === undefined) await confirmStopped(data);
  if (isSettled) return running;
  const { EndpointError } = await loadEndpoint();
  throw new EndpointError(
    'data-unusable',
    `a process still has ${historyFile(data)} open, so nothing was stopped. It may be a monitor that's slow to start or stop. Try again`,
  );
}

async function isLocked(history: string): Promise<boolean> {
  if (!existsSync(history)) return false;
  const { lockFile } = await import('../prepare-file.js');
  try {
    const unlock = lockFile(history);
    unlock();
    return false;
  } catch (error) {
    return ownString(error, 'code') === 'locked';
  }
}

/**
 * Only a refused connection or a 401 proves that a token file is stale. A server that hangs, or
 * whose certificate is for a host name, fails in other ways. It gets no signal, since nothing
 * proves that the pid is still its own.
 */
async function confirmStopped(data: string): Promise<void> {
  const file = ownerTokenFile(data);
  const owner = await readOwnerToken(file);
  if (owner === undefined) return;
  if ((await socketState(join(hookFolder(data), 'socket'), data)) === 'abandoned') return;
  const answer = await fetchStatus(owner, TOKEN_CHECK_PATH);
  if (answer === 'refused' || answer === 401) return;
  const { EndpointError } = await loadEndpoint();
  throw new EndpointError(
    'data-unusable',
    `process ${owner.pid} seems to be using ${data}, but can't be reached at ${owner.url}, so nothing was stopped. If it's aepkit, end that process yourself. Otherwise, delete ${file}`,
  );
}

/** Returns the shell command that force-kills a process. */
export function killCommand(pid: number): string {
  return process.platform === 'win32' ? `taskkill /F /PID ${pid}` : `kill -9 ${pid}`;
}

/** Returns how to stop this process. A script or an agent has no Ctrl-C to press. */
export function describeStop(isInteractive: boolean): string {
  if (isInteractive) return 'Press Ctrl-C to stop it.';
  const command = process.platform === 'win32' ? killCommand(process.pid) : `kill ${process.pid}`;
  return `To stop it, run: ${command}`;
}

/** Asks the server to stop, and returns whether it accepted. */
async function requestStop(data: string): Promise<boolean> {
  const owner = await proveOwner(ownerTokenFile(data));
  if (owner === undefined) return false;
  const init = { method: 'POST', headers: bearer(owner.token) };
  const response = await request(new URL('/stop', owner.url), init).catch(() => undefined);
  await response?.body?.cancel();
  return response?.ok === true;
}

/** In a container without an init process, an exited server stays a zombie forever. */
function isZombie(pid: number): boolean {
  const status = ignoreErrors(() => readProcessStat(pid));
  return status?.hasExited === true && status.threads === 1;
}

/** Sends a signal, and returns whether the process exists. Signal 0 only checks that. */
function sendSignal(pid: number, name: 'SIGTERM' | 0): boolean {
  return ignoreErrors(() => process.kill(pid, name)) ?? false;
}

async function pollUntil(isDone: () => boolean | Promise<boolean>): Promise<boolean> {
  const deadline = Date.now() + START_STOP_TIMEOUT_MS;
  while (Date.now() < deadline) {
    if (await isDone()) return true;
    await sleep(POLL_INTERVAL_MS);
  }
  return false;
}

/** Returns NaN for a missing file, so that each comparison is false. */
function modifiedAt(file: string): Promise<number> {
  return stat(file).then(
    ({ mtimeMs }) => mtimeMs,
    () => NaN,
  );
}

/**
 * `abandoned` means that the monitor that wrote the owner token in `data` has crashed. Windows and
 * collectors have no socket.
 */
export async function socketState(
  path: string,
  data: string,
): Promise<'open' | 'abandoned' | 'missing'> {
  const socket = connect(path);
  try {
    await once(socket, 'connect');
    return 'open';
  } catch (error) {
    // A monitor writes its token before it opens the socket, so a newer token is someone else's.
    const isReplaced = (await modifiedAt(ownerTokenFile(data))) > (await modifiedAt(path));
    return errorCode(error) === 'ECONNREFUSED' && !isReplaced ? 'abandoned' : 'missing';
  } finally {
    socket.destroy();
  }
}

/**
 * Each start creates a new token, so only the server that wrote the token file accepts this one.
 */
async function acceptsToken(owner: OwnerToken): Promise<boolean> {
  const status = await fetchStatus(owner, TOKEN_CHECK_PATH);
  return typeof status === 'number' && status !== 401;
}

async function fetchStatus(
  { url, token }: OwnerToken,
  path: string,
): Promise<number | 'refused' | 'failed'> {
  try {
    const response = await request(new URL(path, url), { headers: bearer(token) });
    await response.body?.cancel();
    return response.status;
  } catch (error) {
    return errorCode(own(error, 'cause')) === 'ECONNREFUSED' ? 'refused' : 'failed';
  }
}

function request(url: URL, init: RequestInit = {}): Promise<Response> {
  return fetch(url, {
    ...init,
    signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS),
    redirect: 'error',
  });
}

async function fetchVersion(url: string): Promise<string | undefined> {
  const health = await request(new URL('/healthz', url))
    .then((response) => responseObject(response))
    .catch(() => undefined);
  return ownString(health, 'version');
}

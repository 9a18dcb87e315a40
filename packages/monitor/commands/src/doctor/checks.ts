// The checks of `aep doctor`. Each yields its findings.
import { once } from 'node:events';
import { constants, existsSync } from 'node:fs';
import { access, readdir, realpath, stat, statfs } from 'node:fs/promises';
import { createServer } from 'node:net';
import { homedir } from 'node:os';
import { dirname, join, resolve } from 'node:path';

import { formatDuration, MAX_CLOCK_SKEW_MS } from '@aepkit/activity';
import { lostCalls } from '@aepkit/agents/lost-calls';
import { findEndpoint, toCliError } from '@aepkit/commands';
import { dataFolder, hookFolder, isInFolder } from '@aepkit/config/folders';
import { checkEndpoint, type Configuration, loadConfiguration } from '@aepkit/endpoint';
import { isListening } from '@aepkit/hook-client';
import { readCommandSettings } from '@aepkit/hook-client/protocol';
import type { Finding } from '@aepkit/plugin';
import { historyFile } from '@aepkit/storage/data-folder';
import { findCollector, killCommand } from '@aepkit/storage/running-collector';
import { formatCount, ownString } from '@aepkit/utils';

import { connect, request } from '../client/api.js';
import { HistoryClient } from '../client/history-client.js';
import { mayBeSandboxed, SANDBOX_ADVICE } from '../client/sandbox.js';
import { serviceStatus } from '../collector/collector-service.js';
import { findSpools, readSpoolStats } from '../collector/spools.js';
import type { MonitorContext, UserSettings } from '../context.js';
import { checkAgents } from './check-agents.js';
import { checkRules } from './check-rules.js';
import { ok, problem, warning } from './finding.js';
import { findSyncProgram } from './synced-folder.js';

/** Checks by topic. */
const CHECKS: Readonly<
  Record<
    string,
    (context: MonitorContext, values: UserSettings) => AsyncIterable<Finding> | Iterable<Finding>
  >
> = {
  collector: checkCollector,
  start: checkStart,
  agents: checkAgents,
  rules: checkRules,
  calls: (_context, values) => checkCalls(values),
  disk: checkDisk,
  clock: checkClock,
  proxy: checkProxy,
  leftovers: (_context, values) => checkLeftovers(values),
};

/** A finding, and what it is about. */
type TopicFinding = [topic: string, finding: Finding];

/** Runs all checks, those of plugins included. */
export async function* checkAll(context: MonitorContext): AsyncGenerator<TopicFinding> {
  const system = `Node.js ${process.versions.node}, ${process.platform} ${process.arch}`;
  yield ['versions', ok(`aepkit ${context.app.version}, ${system}`)];

  let configuration: Configuration;
  try {
    configuration = await loadConfiguration((await context.servers()).collector);
  } catch (error) {
    const remedy = 'Correct this first: the other checks need your settings.';
    yield ['settings', problem(toCliError(error).message, remedy)];
    return;
  }

  yield* runCheck('settings', () => checkSettings(context, configuration));
  for (const [topic, check] of Object.entries(CHECKS)) {
    yield* runCheck(topic, () => check(context, context.settings()));
  }
  yield* checkPlugins(context, configuration);
}

/** A check that throws must not hide the findings of the others. */
async function* runCheck(
  topic: string,
  check: () => AsyncIterable<Finding> | Iterable<Finding>,
): AsyncGenerator<TopicFinding> {
  try {
    for await (const finding of check()) yield [topic, finding];
  } catch (error) {
    const remedy = 'Correct this, and run aep doctor again.';
    yield [topic, problem(`cannot be checked: ${toCliError(error).message}`, remedy)];
  }
}

async function* checkSettings(
  context: MonitorContext,
  { warnings }: Configuration,
): AsyncGenerator<Finding> {
  try {
    await checkEndpoint((await context.servers()).collector);
    yield ok(`valid. Their file is ${context.settingsFile}`);
  } catch (error) {
    yield problem(toCliError(error).message, 'Correct this, or the collector cannot start.');
  }
  for (const text of warnings) {
    yield warning(text, 'To list all settings, run: aep config list');
  }
}

/** Runs the `doctor` of each plugin. The name of the plugin is the topic. */
async function* checkPlugins(
  context: MonitorContext,
  { plugins, values }: Configuration,
): AsyncGenerator<TopicFinding> {
  const own = usesOtherCollector(context)
    ? undefined
    : await findCollector(context.settings().data);
  const collector = own?.version === undefined ? undefined : { url: own.url, token: own.token };
  for (const plugin of plugins) {
    yield* runCheck(plugin.name, () => plugin.doctor?.(values, { collector }) ?? []);
  }
}

/** Longest wait for the collector, in milliseconds. */
const TIMEOUT_MS = 10_000;

const usesOtherCollector = (context: MonitorContext): boolean =>
  context.variable('AEP_URL') !== undefined;

/** Checks that the collector runs, and that commands and hooks find it. */
async function* checkCollector(
  context: MonitorContext,
  values: UserSettings,
): AsyncGenerator<Finding> {
  if (usesOtherCollector(context)) {
    yield await checkAnswer(
      context,
      undefined,
      'Check AEP_URL and AEP_TOKEN. To use your own collector, unset both.',
    );
    return;
  }
  const own = await findCollector(values.data, context.app.hookProgram);
  if (own === undefined) {
    yield mayBeSandboxed(context)
      ? warning('this command finds none', `${SANDBOX_ADVICE}.`)
      : await checkAddress(context, values);
    return;
  }
  yield await checkAnswer(
    context,
    own.url,
    `If it hangs, run: ${killCommand(own.pid)}. Then run: aep collector`,
  );
  const { port } = new URL(own.url);
  if (port !== '' && Number(port) !== values.port) {
    yield warning(
      `your settings name another port, ${values.port}`,
      `To keep this one, put port = ${port} into ${context.settingsFile}.`,
    );
  }
  // A new collector replaces an outdated one, so you need not stop it first.
  if (own.isOutdated) {
    yield warning('it runs the code from before your last upgrade', 'Run: aep collector');
  }
  if (process.platform !== 'win32' && !(await isListening(context.hookSocket()))) {
    yield warning(
      'hooks cannot use its socket, so agents wait longer',
      'Restart the collector. If that does not help, choose a data folder with a shorter path.',
    );
  }
}

async function checkAnswer(
  context: MonitorContext,
  url: string | undefined,
  remedy: string,
): Promise<Finding> {
  try {
    const endpoint = await findEndpoint(context, { url });
    const api = connect(context, endpoint, {
      missing: 'stores no sessions',
      timeoutMs: TIMEOUT_MS,
    });
    await api.call('GET /api/sessions', { limit: 1 });
    const health = await request(context, endpoint, 'healthz', { timeoutMs: TIMEOUT_MS });
    const version = ownString(health, 'version') ?? 'unknown';
    return ok(`version ${version} answers at ${endpoint.url}`);
  } catch (error) {
    return problem((error as Error).message, remedy);
  }
}

/** Finds out whether a collector could start. */
async function checkAddress(
  context: MonitorContext,
  { host, port, autostart }: UserSettings,
): Promise<Finding> {
  const server = createServer();
  try {
    await once(server.listen(port, host), 'listening');
    return autostart
      ? warning('it does not run until an agent starts it', 'Run: aep collector')
      : problem('it does not run', 'Run: aep collector');
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code !== 'EADDRINUSE') {
      return problem(
        `it cannot start: ${message}`,
        `Change host or port in ${context.settingsFile}.`,
      );
    }
    return problem(
      `it does not run, and another program uses its port ${port}`,
      `Set another port in ${context.settingsFile}. If that program is your collector, set data there to its folder.`,
    );
  } finally {
    server.close();
  }
}

/** Checks that something starts the collector after a restart of the machine. */
async function* checkStart(
  context: MonitorContext,
  { data, autostart }: UserSettings,
): AsyncGenerator<Finding> {
  const { installed, running, current, log } = await serviceStatus();
  // The command that starts the collector begins with two files: Node and aep.
  const missing = readCommandSettings(hookFolder(data))
    .start?.slice(0, 2)
    .find((file) => !existsSync(file));
  if (installed && !current) {
    yield warning(
      'the service belongs to another copy of aepkit',
      'Run: aep collector autostart on',
    );
  } else if (installed) {
    yield running
      ? ok('the service starts aepkit when you log in')
      : warning(
          `the service does not run. Its log says why: ${log}`,
          'Run: aep collector autostart on',
        );
  } else if (autostart) {
    yield missing === undefined
      ? ok('agents start aepkit when they need it')
      : problem(`agents cannot start aepkit: ${missing} is gone`, 'Run once: aep collector');
  } else if (!usesOtherCollector(context)) {
    yield warning('nothing starts aepkit when you log in', 'Run: aep collector autostart on');
  }
}

/**
 * Compares the clock with that of the collector, and with the latest Events. Finds nothing if the
 * collector does not answer.
 */
async function* checkClock(
  context: MonitorContext,
  { data }: UserSettings,
): AsyncGenerator<Finding> {
  const own = await findCollector(data);
  if (!usesOtherCollector(context) && own?.version === undefined) return;
  const history = new HistoryClient(context, usesOtherCollector(context) ? {} : { url: own?.url });
  const sessions = await history.sessions({ limit: 50 }).catch(() => undefined);
  if (sessions === undefined) return;
  const skewMs = Math.abs(history.now - Date.now());
  const aheadMs = Math.max(0, ...sessions.map(({ clockAheadMs }) => clockAheadMs));
  const remedy = 'Turn on automatic time on each machine that runs agents or the collector.';
  if (skewMs > MAX_CLOCK_SKEW_MS) {
    yield warning(`this machine and the collector differ by ${formatDuration(skewMs)}`, remedy);
  } else if (aheadMs > MAX_CLOCK_SKEW_MS) {
    yield warning(`an Event came with a time ${formatDuration(aheadMs)} in the future`, remedy);
  } else yield ok('agrees with the collector and the latest Events');
}

/** Checks whether hook calls wait on disk, or were lost. */
async function* checkCalls({ data }: UserSettings): AsyncGenerator<Finding> {
  const lost = lostCalls(hookFolder(data));
  const fillGaps = 'To fill gaps from the files of your agents, run: aep history import --from all';
  if (lost === undefined) yield ok('the collector has counted no lost calls in the last week');
  else {
    yield warning(
      `${formatCount(lost.count, 'hook call')} got lost, the last one ${formatDuration(Date.now() - lost.time)} ago: ${lost.reason}`,
      fillGaps,
    );
  }
  for (const { target, path } of await findSpools(data)) {
    const { lines, dropped } = await readSpoolStats(path);
    const remedy =
      target === 'collector'
        ? 'They arrive when the collector runs.'
        : `Start the collector of ${target}, and run: aep collector flush --url URL. If it is gone, delete that folder.`;
    if (lines > 0) yield warning(`${path} has ${formatCount(lines, 'waiting call')}`, remedy);
    if (dropped > 0) {
      yield warning(
        `${formatCount(dropped, 'hook call')} got lost: ${path} or its disk was full`,
        fillGaps,
      );
    }
  }
}

const MB = 1_000_000;
/** The check warns if the free space is less than `min-free-mb` plus this many MB. */
const SPARE_MB = 1000;
/** File systems on which SQLite is not safe, by their number on Linux. */
const REMOTE_FILE_SYSTEMS = new Map([
  [0x6969, 'NFS'],
  [0xff534d42, 'SMB'],
  [0xfe534d42, 'SMB'],
  [0x01021997, '9P'],
]);

/** Checks that the data folder is writable, local and private, and that its disk has room. */
async function* checkDisk(
  context: MonitorContext,
  { data, 'min-free-mb': minFreeMb }: UserSettings,
): AsyncGenerator<Finding> {
  let folder = resolve(data);
  // If the data folder does not exist yet, check its nearest parent.
  while (!existsSync(folder) && folder !== dirname(folder)) folder = dirname(folder);
  const move = `Set data in ${context.settingsFile} to a folder of yours on a local disk.`;
  if (!mayBeSandboxed(context) && !(await isWritableFolder(folder))) {
    yield problem(`you cannot create files in ${folder}`, move);
  }

  const { bavail, bsize, type } = await statfs(folder);
  const freeMb = Math.floor((bavail * bsize) / MB);
  const room = `${freeMb.toLocaleString('en')} MB are free for ${data}`;
  const remedy = 'Free some space. To delete old sessions, run: aep history delete --before 90d';
  if (freeMb < minFreeMb) {
    yield problem(
      `${room}. The collector stores nothing below ${minFreeMb.toLocaleString('en')} MB (min-free-mb)`,
      remedy,
    );
  } else if (freeMb < minFreeMb + SPARE_MB) {
    yield warning(`only ${room}`, remedy);
  } else {
    yield ok(room);
  }

  const syncProgram = findSyncProgram(await realpath(folder));
  if (syncProgram !== undefined) {
    yield warning(
      `${syncProgram} syncs ${folder}. That can damage the history, and copies it with your keys`,
      `Set data in ${context.settingsFile} to a folder that is not synced.`,
    );
  }
  const remote = REMOTE_FILE_SYSTEMS.get(type);
  if (remote !== undefined) {
    yield warning(
      `${folder} is on a network drive (${remote}), which can damage the history`,
      move,
    );
  }
  if (await isReadableByOthers(historyFile(data))) {
    yield problem('other users can read the history', `Run: chmod 700 ${data}`);
  }
  // aepkit neither sets nor reads the access lists of Windows.
  if (process.platform === 'win32' && !isInFolder(resolve(data), homedir())) {
    yield warning(
      `${data} is outside of your user folder, so other users may be able to read and change it`,
      `Check who has access to it, or remove data from ${context.settingsFile}.`,
    );
  }
}

async function isWritableFolder(path: string): Promise<boolean> {
  const stats = await stat(path);
  if (!stats.isDirectory()) return false;
  return await access(path, constants.W_OK).then(
    () => true,
    () => false,
  );
}

async function isReadableByOthers(path: string): Promise<boolean> {
  const file = await stat(path).catch(() => undefined);
  if (file === undefined || process.platform === 'win32') return false;
  const folder = await stat(dirname(path));
  // Group or others may read the file (0o044), and enter its folder (0o011).
  return (file.mode & 0o044) !== 0 && (folder.mode & 0o011) !== 0;
}

/** Checks the proxy of the environment. Its address can contain a password, so it is not shown. */
function* checkProxy(context: MonitorContext): Generator<Finding> {
  const variable = context.proxyVariable();
  const isUsed =
    context.env.NODE_USE_ENV_PROXY === '1' ||
    context.env.NODE_OPTIONS?.includes('--use-env-proxy') === true;
  if (variable === undefined) yield ok('none is set');
  else if (isUsed) yield ok(`${variable} is set. Requests to this machine do not use it`);
  else {
    yield warning(
      `${variable} is set, but Node.js ignores it`,
      'If aepkit cannot reach other machines, set NODE_USE_ENV_PROXY=1.',
    );
  }
}

/** Finds histories that aepkit no longer uses. */
async function* checkLeftovers({ data }: UserSettings): AsyncGenerator<Finding> {
  const copies = (await readdir(data).catch(() => []))
    .map((name) => join(data, name))
    .filter((path) => path.startsWith(historyFile(data)) && /\.bak(?:-\d+)?$/.test(path));
  const unused =
    resolve(data) !== dataFolder() && existsSync(historyFile(dataFolder()))
      ? [historyFile(dataFolder())]
      : [];
  for (const path of [...copies, ...unused]) {
    yield warning(
      `${path} is a history of ${Math.ceil((await stat(path)).size / MB)} MB that your collector does not use`,
      'Delete it if you no longer need it.',
    );
  }
  if (copies.length + unused.length === 0) yield ok('none');
}

import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';

import { formatCount, formatDuration } from '@aepkit/activity';
import { readCommandSettings } from '@aepkit/collector/command-settings';
import { findCollector } from '@aepkit/collector/running';
import type { CollectorValues } from '@aepkit/config';
import { hookFolder } from '@aepkit/config/folders';

import { findEndpoint, SETTINGS_FILE } from '../endpoint.js';
import { HistoryClient } from '../history.js';
import { HOOK_PROGRAM } from '../package-files.js';
import { fetchJson } from '../request.js';
import { serviceStatus } from '../service/service.js';
import { accepts } from '../start-collector.js';
import { type Finding, ok, problem, warning } from './finding.js';

/** Longest wait for the collector, in milliseconds. */
const TIMEOUT_MS = 10_000;
/** Clocks may differ by this much, in milliseconds. */
const MAX_SKEW_MS = 60_000;

const isElsewhere = (): boolean => (process.env.AEP_URL ?? '') !== '';

/** Checks that the collector runs, and that commands and hooks find it. */
export async function* checkCollector(values: CollectorValues): AsyncGenerator<Finding> {
  if (isElsewhere()) {
    yield await checkAnswer(undefined, 'Check AEP_URL and AEP_TOKEN. To use your own collector, unset both.');
    return;
  }
  const own = await findCollector(values.data, HOOK_PROGRAM);
  if (own === undefined) {
    yield await checkAddress(values);
    return;
  }
  yield await checkAnswer(own.url, `If it hangs, run: kill -9 ${own.pid}. Then run: aep collector`);
  const { port } = new URL(own.url);
  if (port !== '' && Number(port) !== values.port) yield warning(`your settings name another port, ${values.port}`, `To keep this one, put port = ${port} into ${SETTINGS_FILE}.`);
  if (own.isOutdated) yield warning('it runs the code from before your last upgrade', 'Run: aep collector');
  if (process.platform !== 'win32' && !(await accepts(join(hookFolder(values.data), 'socket')))) {
    yield warning('hooks cannot use its socket, so agents wait longer', 'Restart the collector. If that does not help, choose a data folder with a shorter path.');
  }
}

async function checkAnswer(url: string | undefined, remedy: string): Promise<Finding> {
  try {
    const endpoint = await findEndpoint({ url });
    await fetchJson(endpoint, 'api/sessions?limit=1', { missing: 'stores no sessions', timeoutMs: TIMEOUT_MS });
    const { version } = await fetchJson<{ readonly version: string }>(endpoint, 'healthz', { timeoutMs: TIMEOUT_MS });
    return ok(`version ${version} answers at ${endpoint.url}`);
  } catch (error) {
    return problem((error as Error).message, remedy);
  }
}

/** Finds out whether a collector could start. */
async function checkAddress({ host, port, autostart }: CollectorValues): Promise<Finding> {
  const server = createServer();
  try {
    await once(server.listen(port, host), 'listening');
    return (autostart ? warning : problem)(`it does not run${autostart ? ' until an agent starts it' : ''}`, 'Run: aep collector');
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code !== 'EADDRINUSE') return problem(`it cannot start: ${message}`, `Change host or port in ${SETTINGS_FILE}.`);
    return problem(`it does not run, and another program uses its port ${port}`, `Set another port in ${SETTINGS_FILE}. If that program is your collector, set data there to its folder.`);
  } finally {
    server.close();
  }
}

/** Checks that your collector can send its history to the centre. Finds nothing without an uplink, or if the collector does not answer. */
export async function* checkUplink({ data }: CollectorValues): AsyncGenerator<Finding> {
  const own = await findCollector(data);
  if (isElsewhere() || own?.version === undefined) return;
  const history = new HistoryClient({ url: own.url });
  const uplink = await history.uplink({ check: 'now' });
  if (uplink === null) return;
  const { url, waiting, error } = uplink;
  const left = `${formatCount(waiting, 'Event')} to send`;
  if (error === null) yield ok(`${url} answers, ${left}`);
  else yield problem(`cannot send to ${url}: ${error} (${left})`, 'Check that the centre runs, and the settings uplink and uplink-token-file. Events wait until then.');
}

/** Checks that something starts the collector after a restart of the machine. */
export async function* checkStart({ data, autostart }: CollectorValues): AsyncGenerator<Finding> {
  const { installed, running, current, log } = await serviceStatus();
  const missing = readCommandSettings(hookFolder(data)).start?.slice(0, 2).find((file) => !existsSync(file));
  if (installed && !current) yield warning('the service belongs to another copy of aepkit', 'Run: aep service install');
  else if (installed) yield running ? ok('the service starts aepkit when you log in') : warning(`the service does not run. Its log says why: ${log}`, 'Run: aep service install');
  else if (autostart) yield missing === undefined ? ok('agents start aepkit when they need it') : problem(`agents cannot start aepkit: ${missing} is gone`, 'Run once: aep collector');
  else if (!isElsewhere()) yield warning('nothing starts aepkit when you log in', 'Run: aep service install');
}

/** Compares the clock with that of the collector, and with the latest Events. Finds nothing if the collector does not answer. */
export async function* checkClock({ data }: CollectorValues): AsyncGenerator<Finding> {
  const own = await findCollector(data);
  if (!isElsewhere() && own?.version === undefined) return;
  const history = new HistoryClient(isElsewhere() ? {} : { url: own?.url });
  const sessions = await history.sessions({}, 50).catch(() => undefined);
  if (sessions === undefined) return;
  const skewMs = Math.abs(history.now - Date.now());
  const aheadMs = Math.max(0, ...sessions.map(({ lastAt }) => lastAt - history.now));
  const remedy = 'Turn on automatic time on each machine that runs agents or the collector.';
  if (skewMs > MAX_SKEW_MS) yield warning(`this machine and the collector differ by ${formatDuration(skewMs)}`, remedy);
  else if (aheadMs > MAX_SKEW_MS) yield warning(`the latest Event is ${formatDuration(aheadMs)} in the future`, remedy);
  else yield ok('agrees with the collector and the latest Events');
}

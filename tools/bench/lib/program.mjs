// Runs the `aep` command as users do: the bundle, in a process and a home folder of its own.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';

import { proveOwner } from '@aepkit/access/internal/owner-token';

/** The file of the command. */
export const AEP = join(import.meta.dirname, '../../../apps/cli/bin/aep.js');

/** Makes a server reply to each message with its processor time. */
const METER = `data:text/javascript,
  process.on('message', () => process.send(process.cpuUsage()));
  process.channel?.unref();`;

const TICK_SECONDS = 0.01;

const cleanups = [];
process.once('exit', () => {
  for (const cleanup of cleanups.toReversed()) cleanup();
});

/** Calls a function when this process ends, before those that were added earlier. */
export function onExit(cleanup) {
  // Without a listener, the signal would end this process and leave its servers running.
  if (cleanups.length === 0) process.once('SIGTERM', () => process.exit(143));
  cleanups.push(cleanup);
}

/** Returns a new folder, which is removed when this process ends. */
export function createHome() {
  const home = mkdtempSync(join(tmpdir(), 'aepkit-bench-'));
  onExit(() => rmSync(home, { recursive: true, force: true }));
  return home;
}

/**
 * Returns the processor time of all threads of a child so far, in seconds. The child has to
 * reply to a message with `process.cpuUsage()`.
 */
export async function readCpu(child) {
  child.send('cpu');
  const [{ user, system }] = await once(child, 'message');
  return { cpu: (user + system) / 1e6 };
}

/** Returns the processor time of a Linux process and its children, living or ended, in seconds. */
export function readTreeCpu(pid) {
  const ticks = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1].split(' ').slice(11, 15);
  const own = ticks.reduce((sum, count) => sum + count * TICK_SECONDS, 0);
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g) ?? [];
  try {
    return children.reduce((sum, child) => sum + readTreeCpu(child), own);
  } catch {
    // A child has just ended, and its time now counts as its parent's.
    return readTreeCpu(pid);
  }
}

/** Returns the most memory that a Linux process has had. */
export function readPeakMb({ pid }) {
  return (1024 * /VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))[1]) / 1e6;
}

/** Returns the flags that give a program the heap and the limit of a container. */
function imitateContainer(memoryMb) {
  return [
    `--max-old-space-size=${memoryMb / 2}`,
    `--max-semi-space-size=${memoryMb > 512 ? 16 : 1}`,
    `--import=data:text/javascript,process.constrainedMemory = () => ${memoryMb * 2 ** 20}`,
  ];
}

/**
 * Starts the relay, collector or monitor, and resolves when it listens. With `memoryMb`, it runs as
 * in a container of that size, except that nothing kills it for using more.
 */
export async function startProgram(role, variables = {}, { memoryMb } = {}) {
  const home = variables.HOME ?? createHome();
  // Most benchmarks read without a token.
  const defaults = { HOME: home, USERPROFILE: home, AEP_LOCAL_READ: 'metadata' };
  const env = { ...defaults, PATH: process.env.PATH, ...variables };
  const data = join(env.HOME, '.local/share/aepkit');
  const flags = memoryMb === undefined ? [] : imitateContainer(memoryMb);
  const child = spawn(process.execPath, [...flags, '--import', METER, AEP, role, '--port', '0'], {
    env,
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
  });
  onExit(() => child.kill('SIGKILL'));
  const messages = [];
  const url = await untilReady(child, messages);
  const owner = role === 'relay' ? undefined : await proveOwner(join(data, 'owner-token'));

  return {
    env,
    data,
    /** The lines that it has written to standard error. */
    messages,
    pid: child.pid,
    port: Number(new URL(url).port),
    used: () => readCpu(child),
    /** Returns its memory in bytes, without mapped files. Only Linux can tell. */
    readMemory() {
      if (process.platform !== 'linux') return Number.NaN;
      const status = readFileSync(`/proc/${child.pid}/status`, 'utf8');
      return 1024 * Number(/RssAnon:\s+(\d+)/.exec(status)?.[1]);
    },
    /** Sends a request as the owner, and returns the JSON of the response, if it has any. */
    async ask(path, init) {
      const headers = {
        authorization: `Bearer ${owner.token}`,
        'content-type': 'application/json',
      };
      const response = await fetch(new URL(path, url), { ...init, headers });
      const body = await response.text();
      if (body.includes('"catching-up"')) return this.ask(path, init);
      if (!response.ok) throw new Error(`${path}: ${body}`);
      return body === '' ? undefined : JSON.parse(body);
    },
    async stop() {
      child.kill();
      await once(child, 'exit');
    },
  };
}

function untilReady(child, lines) {
  return new Promise((resolve, reject) => {
    createInterface(child.stderr).on('line', (line) => {
      const url = /ready at ([^\s,]+)/.exec(line)?.[1];
      if (url === undefined) lines.push(line);
      else resolve(url);
    });
    child.on('exit', () => reject(new Error(`the program has ended: ${lines.join('\n')}`)));
  });
}

/**
 * Runs a program to its end. Returns its output, and its processor time in seconds, including that
 * of its children.
 */
export async function runTimed(command, env) {
  // The second line of `times` is the time of the children, as in `0m1.25s 0m0.10s`.
  const script = '"$@"; code=$?; times >&3; exit $code';
  const child = spawn('sh', ['-c', script, 'sh', ...command], {
    env,
    stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
  });
  const [stdout, stderr, times] = await Promise.all(child.stdio.slice(1).map(text));
  const code = child.exitCode ?? (await once(child, 'exit'))[0];
  if (code !== 0) throw new Error(`${command.join(' ')} failed: ${stderr}`);
  const parts = [...times.split('\n')[1].matchAll(/(\d+)m([\d.]+)s/g)];
  const cpu = parts.reduce((sum, [, minutes, seconds]) => sum + 60 * minutes + Number(seconds), 0);
  return { stdout, cpu };
}

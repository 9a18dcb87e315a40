// The product under test, through its commands and its API only.
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { proveOwner } from '@aepkit/access/internal/owner-token';
import { ownerTokenFile } from '@aepkit/history/storage/data-folder';
import { createClient } from '@aepkit/model/api/client';

import { write } from './files.mjs';
import { findFreePort } from './ports.mjs';
import { AGENT_PATIENCE_MS, poll } from './wait.mjs';

/** The folder of the package `@aepkit/cli`. */
export const CLI_PACKAGE = fileURLToPath(
  new URL('.', import.meta.resolve('@aepkit/cli/package.json')),
);
const COMMAND_MS = 60_000;

/** Creates the monitor and the `aep` command of a case. They share `env` with the agent. */
export function createAepkit({ env, cwd, log }) {
  const data = join(env.HOME, '.local/share/aepkit');
  let program = [process.execPath, join(CLI_PACKAGE, 'bin/aep.js')];
  let monitor;
  let client;
  let headers;
  let port;

  /** Runs a command, and returns `{ code, stdout, stderr }`. Never rejects. */
  const run = (...words) =>
    new Promise((resolve) => {
      const options = { env, cwd, timeout: COMMAND_MS };
      const [file, ...args] = aep.command(...words);
      execFile(file, args, options, (error, stdout, stderr) => {
        resolve({ code: error ? (error.code ?? 1) : 0, stdout, stderr });
      }).stdin.end();
    });

  /** Runs a command with `--json`, and returns the values that it prints. */
  async function rows(...words) {
    const { code, stdout, stderr } = await run(...words, '--json');
    if (code !== 0) throw new Error(`aep ${words[0]}: ${stderr.trim()}`);
    const lines = stdout.split('\n').filter(Boolean);
    return lines.map((line) => JSON.parse(line));
  }

  const aep = {
    /** Address of the running monitor. */
    url: undefined,
    run,
    rows,

    /** Returns the program and arguments of a command. */
    command: (...words) => [...program, ...words],

    /** Runs later commands and monitors with another program than the workspace's. */
    use(...words) {
      program = words;
    },

    /** Calls a route as the owner. That is far cheaper than a command, so use it for polling. */
    call: (route, input) => client.call(route, input),

    /** All sessions, the one that started last first. */
    async sessions() {
      const { sessions } = await aep.call('GET /api/sessions');
      return sessions.sort((a, b) => b.startedAt - a.startedAt);
    },

    /** All stored Events. Rejects if the monitor does not run. */
    async events() {
      const signal = AbortSignal.timeout(COMMAND_MS);
      const response = await fetch(new URL('stream?from=all&live=0', aep.url), { headers, signal });
      const lines = (await response.text()).match(/(?<=^data: ).*/gm) ?? [];
      return lines.map((line) => JSON.parse(line)).filter((frame) => 'aep' in frame);
    },

    /** The Events that `aep inbox` lists. */
    inbox: () => rows('inbox'),

    /** Answers with `aep inbox answer`. Returns `accepted` or `refused`. */
    async respond(request, ...flags) {
      log(`aep inbox answer ${flags.join(' ')}`);
      const { code, stdout, stderr } = await run('inbox', 'answer', request.id, ...flags);
      log(`${stdout}${stderr}`.trim());
      return code === 0 ? 'accepted' : 'refused';
    },

    /** Replaces the settings file. Values are strings, numbers, booleans or lists of those. */
    configure(settings) {
      const lines = Object.entries(settings).map(
        ([key, value]) => `${key} = ${JSON.stringify(value)}`,
      );
      write(join(env.HOME, '.config/aepkit/config.toml'), lines.join('\n'));
    },

    /** Starts the monitor, with further flags if there are any. */
    async start(...flags) {
      // After a restart, an open page has to find the monitor again.
      port ??= String(await findFreePort());
      const [file, ...args] = aep.command(
        'monitor',
        '--port',
        port,
        ...(flags.includes('--capture') ? [] : ['--capture', 'redacted']),
        ...flags,
      );
      const child = spawn(file, args, { env, cwd, stdio: ['ignore', 'pipe', 'pipe'] });
      monitor = { child, exited: once(child, 'exit') };
      let output = '';
      for (const stream of [child.stdout, child.stderr]) {
        stream.setEncoding('utf8').on('data', (part) => {
          output += part;
          log(`monitor: ${part.trim()}`);
        });
      }
      const isReady = () => output.includes('http://127.0.0.1:');
      await poll(() => isReady() || child.exitCode !== null, AGENT_PATIENCE_MS);
      if (!isReady()) throw new Error(`the monitor does not start: ${output}`);

      // On a busy machine, the proof can time out.
      const { url, token } = await poll(() => proveOwner(ownerTokenFile(data)), AGENT_PATIENCE_MS);
      aep.url = url;
      client = createClient({ url, token });
      headers = { authorization: `Bearer ${token}` };
    },

    /** Keeps the monitor from running during `action`, as a busy machine does. */
    async stallDuring(action) {
      monitor.child.kill('SIGSTOP');
      log('monitor stalls');
      await action().finally(() => monitor.child.kill('SIGCONT'));
      log('monitor goes on');
    },

    /** Ends the monitor. */
    async stop(signal = 'SIGTERM') {
      monitor.child.kill(signal);
      await monitor.exited;
      log(`monitor stopped with ${signal}`);
    },
  };
  return aep;
}

// Measures how long frequent commands take to start, compared with an empty Node program.
import { spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

import { createHookProof, hookKeyFile, PROOF_HEADER } from '@aepkit/agents/hook-client/protocol';
import { median, openBench, size } from '@aepkit/bench-kit';
import { useThrowawayHome } from '@aepkit/testkit/home';

const ROUNDS = size(25, 1);
const AEP = join(import.meta.dirname, '../../apps/cli/bin/aep.js');

const { row, done } = openBench('startup');
process.once('exit', useThrowawayHome());
const folder = mkdtempSync(join(tmpdir(), 'aepkit-bench-'));
writeFileSync(join(folder, 'empty.mjs'), '');
// A monitor that answers immediately, so that the time does not include waiting for it.
const secret = 'k'.repeat(43);
const server = createServer((request, response) => {
  const { host, [PROOF_HEADER]: ask } = request.headers;
  const headers =
    ask === undefined
      ? {}
      : { [PROOF_HEADER]: createHookProof({ secret, host, nonce: ask.slice(0, 26) }).response };
  request.resume().on('end', () => response.writeHead(204, headers).end());
}).listen(0, '127.0.0.1');
await new Promise((resolve) => server.once('listening', resolve));
const { port } = server.address();
const env = {
  ...process.env,
  HOME: folder,
  XDG_STATE_HOME: folder,
  XDG_DATA_HOME: folder,
  AEP_URL: `http://127.0.0.1:${port}`,
};
const keyFile = hookKeyFile(new URL(env.AEP_URL), {
  platform: process.platform,
  env,
  home: folder,
});
mkdirSync(dirname(keyFile), { recursive: true });
writeFileSync(keyFile, JSON.stringify({ url: env.AEP_URL, token: secret, pid: process.pid }), {
  mode: 0o600,
});

/** Returns a recorded call of a tool. */
function readRecordedCall(agent) {
  const recorded = readFileSync(
    join(import.meta.dirname, `../../packages/monitor/adapters/recordings/${agent}/sessions.jsonl`),
    'utf8',
  )
    .trim()
    .split('\n');
  return JSON.stringify(
    recorded
      .map((line) => JSON.parse(line).payload)
      .find(({ tool_input }) => tool_input !== undefined),
  );
}

/**
 * Returns the processor time of ended child processes in milliseconds, or NaN if the system does
 * not report it.
 */
function childrenCpu() {
  try {
    const [user, system] = readFileSync('/proc/self/stat', 'latin1')
      .replace(/^.*\) /, '')
      .split(' ')
      .slice(13, 15)
      .map(Number);
    return (user + system) * 10;
  } catch {
    return NaN;
  }
}

/** Returns the time from start to exit and the processor time, both in milliseconds. */
function run({ args, input = '', more = {} }) {
  return new Promise((resolve, reject) => {
    const start = performance.now();
    const cpu = childrenCpu();
    const child = spawn(process.execPath, args, {
      env: { ...env, ...more },
      stdio: ['pipe', 'ignore', 'inherit'],
    });
    child.stdin.on('error', () => undefined).end(input);
    child.on('close', (code) =>
      code === 0
        ? resolve({ ms: performance.now() - start, cpu: childrenCpu() - cpu })
        : reject(new Error(`${args.join(' ')}: exit ${code}`)),
    );
  });
}

const sides = {
  empty: { args: [join(folder, 'empty.mjs')] },
  'aep --version': { args: [AEP, '--version'] },
  'aep hook claude-code': {
    args: [AEP, 'hook', 'claude-code'],
    input: readRecordedCall('claude-code'),
  },
};
// Nothing listens on port 9, so each call goes to the spool, after those of earlier rounds.
for (const agent of ['claude-code', 'codex', 'gemini-cli']) {
  sides[`aep hook ${agent} (no monitor)`] = {
    args: [AEP, 'hook', agent],
    input: readRecordedCall(agent),
    more: { AEP_URL: 'http://127.0.0.1:9', AEP_SPOOL: join(folder, agent) },
  };
}
const found = Object.fromEntries(Object.keys(sides).map((title) => [title, []]));
for (let round = -1; round < ROUNDS; round += 1) {
  for (const [title, side] of Object.entries(sides)) {
    const took = await run(side);
    if (round >= 0) found[title].push(took);
  }
}
const total = (title) => found[title].reduce((sum, { cpu }) => sum + cpu, 0);
const middle = (title) => median(found[title].map(({ ms }) => ms)).toFixed(0);
for (const [title, { more }] of Object.entries(sides).slice(1)) {
  if (
    more !== undefined &&
    readdirSync(join(more.AEP_SPOOL, 'hooks/local-9')).filter((name) => name.endsWith('.lines'))
      .length <= ROUNDS
  ) {
    throw new Error(`${title}: not all of them wait`);
  }
  row(
    `${title} vs. an empty Node program`,
    median(found[title].map(({ ms }, round) => ms / found.empty[round].ms)),
    {
      atMost: 2,
      note: `${middle(title)} against ${middle('empty')} ms; ${(total(title) / total('empty')).toFixed(2)}× by processor time`,
    },
  );
}
server.close();
server.closeAllConnections();
rmSync(folder, { recursive: true, force: true });
done();

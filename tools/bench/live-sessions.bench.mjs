// Measures what it costs an idle collector to follow live sessions. Each session has a process, a
// status file and a transcript, and is in the middle of a turn. It needs Perl.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { openBench, size } from './lib/bench.mjs';

const SESSIONS = size(50, 2);
const WARM_UP_MS = size(10_000, 0);
const MEASURE_MS = size(30_000, 10);
const AEP = join(import.meta.dirname, '../../apps/cli/bin/aep.js');

/** Stands in for an agent: passes its arguments to the hook, and lives until its input ends. */
const AGENT = `
  my $launcher = shift;
  for (@ARGV) { open my $hook, "|-", "sh", $launcher, "claude-code"; print $hook $_; close $hook }
  syswrite STDOUT, "ready";
  <STDIN>`;

/** Makes the collector reply to each message with its processor time. */
const METER = `data:text/javascript,
  process.on('message', () => process.send(process.cpuUsage()));
  process.channel?.unref();`;

const { row, done } = openBench('live-sessions');
await measure();
done();

async function measure() {
  const home = mkdtempSync(join(tmpdir(), 'aepkit-bench-'));
  const env = { HOME: home, PATH: process.env.PATH };
  for (const folder of ['sessions', 'projects/shop']) {
    mkdirSync(join(home, '.claude', folder), { recursive: true });
  }
  execFileSync(process.execPath, [AEP, 'hooks', 'install', 'claude-code'], { env, stdio: 'pipe' });
  const collector = spawn(process.execPath, ['--import', METER, AEP, 'collector', '--port', '0'], {
    env,
    stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
  });
  const agents = [];
  try {
    await untilListening(collector);
    const alone = await measureLoad(collector);
    for (let number = 0; number < SESSIONS; number += 1) {
      agents.push(await startAgent(`session-${number}`, env));
    }
    await untilFollowed(home);
    row(`${SESSIONS} live sessions, idle collector`, await measureLoad(collector), {
      unit: '% of a core',
      atMost: 2,
      note: `${alone.toFixed(2)} % without sessions`,
    });
  } finally {
    for (const child of [collector, ...agents]) child.kill();
    await once(collector, 'exit');
    rmSync(home, { recursive: true, force: true });
  }
}

function untilListening(collector) {
  return new Promise((resolve, reject) => {
    const onData = (text) => String(text).includes('http://127.0.0.1:') && resolve();
    collector.stdout.on('data', onData);
    collector.stderr.on('data', onData);
    collector.on('exit', () => reject(new Error('the collector has ended')));
  });
}

async function startAgent(session, env) {
  const transcript = join(env.HOME, '.claude/projects/shop', `${session}.jsonl`);
  writeFileSync(transcript, '{"type":"mode"}\n');
  const calls = ['SessionStart', 'UserPromptSubmit'].map((hook) =>
    JSON.stringify({ session_id: session, hook_event_name: hook, transcript_path: transcript }),
  );
  const launcher = join(env.HOME, '.local/share/aepkit/hook/launch');
  const agent = spawn('perl', ['-e', AGENT, launcher, ...calls], { env });
  const status = { sessionId: session, status: 'busy', statusUpdatedAt: Date.now() };
  writeFileSync(join(env.HOME, '.claude/sessions', `${agent.pid}.json`), JSON.stringify(status));
  await once(agent.stdout, 'data');
  return agent;
}

/** A collector that follows no session would be cheap, too. */
async function untilFollowed(home) {
  const data = join(home, '.local/share/aepkit');
  for (let tries = 0; tries < 300; tries += 1) {
    await sleep(100);
    if (!readdirSync(data).includes('live-sessions.json')) continue;
    const { sessions } = JSON.parse(readFileSync(join(data, 'live-sessions.json'), 'utf8'));
    if (sessions.filter(({ isAgentProcess }) => isAgentProcess).length === SESSIONS) return;
  }
  throw new Error('the collector does not follow all sessions');
}

/** Returns the processor time of the collector, in percent of the time that has passed. */
async function measureLoad(collector) {
  await sleep(WARM_UP_MS);
  const cpuMs = await readCpuMs(collector);
  const start = performance.now();
  await sleep(MEASURE_MS);
  return (100 * ((await readCpuMs(collector)) - cpuMs)) / (performance.now() - start);
}

async function readCpuMs(collector) {
  collector.send('');
  const [{ user, system }] = await once(collector, 'message');
  return (user + system) / 1000;
}

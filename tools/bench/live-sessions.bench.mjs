// Measures what it costs an idle monitor to follow live sessions. Each session has a process, a
// status file and a transcript, and is in the middle of a turn. It needs Perl.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { openBench, size } from '@aepkit/bench-kit';

import { AEP, createHome, startProgram } from './lib/program.mjs';

const SESSIONS = size(50, 2);
const WARM_UP_MS = size(10_000, 0);
const MEASURE_MS = size(30_000, 10);

/** Stands in for an agent: passes its arguments to the hook, and lives until its input ends. */
const AGENT = `
  my $launcher = shift;
  for (@ARGV) { open my $hook, "|-", "sh", $launcher, "claude-code"; print $hook $_; close $hook }
  syswrite STDOUT, "ready";
  <STDIN>`;

const { row, done } = openBench('live-sessions');
await measure();
done();

async function measure() {
  const home = createHome();
  const env = { HOME: home, USERPROFILE: home, PATH: process.env.PATH };
  for (const folder of ['sessions', 'projects/shop']) {
    mkdirSync(join(home, '.claude', folder), { recursive: true });
  }
  execFileSync(process.execPath, [AEP, 'agents', 'connect', 'claude-code'], { env, stdio: 'pipe' });
  const monitor = await startProgram('monitor', env);
  const agents = [];
  try {
    const alone = await measureLoad(monitor);
    for (let number = 0; number < SESSIONS; number += 1) {
      agents.push(await startAgent(`session-${number}`, env));
    }
    await untilFollowed(home);
    row(`${SESSIONS} live sessions, idle monitor`, await measureLoad(monitor), {
      unit: '% of a core',
      atMost: 2,
      note: `${alone.toFixed(2)} % without sessions`,
    });
  } finally {
    for (const agent of agents) agent.kill();
    await monitor.stop();
  }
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

/** A monitor that follows no session would be cheap, too. */
async function untilFollowed(home) {
  const data = join(home, '.local/share/aepkit');
  for (let tries = 0; tries < 300; tries += 1) {
    await sleep(100);
    if (!readdirSync(join(data, 'plugin-state')).includes('live-sessions.json')) continue;
    const { sessions } = JSON.parse(
      readFileSync(join(data, 'plugin-state', 'live-sessions.json'), 'utf8'),
    );
    if (sessions.filter(({ isAgentProcess }) => isAgentProcess).length === SESSIONS) return;
  }
  throw new Error('the monitor does not follow all sessions');
}

/** Returns the processor time of the monitor, in percent of the time that has passed. */
async function measureLoad(monitor) {
  await sleep(WARM_UP_MS);
  const before = await monitor.used();
  const start = performance.now();
  await sleep(MEASURE_MS);
  const cpuMs = 1000 * ((await monitor.used()).cpu - before.cpu);
  return (100 * cpuMs) / (performance.now() - start);
}

// What happens to the server while a program sends or receives numbered messages, or waits.
import { setTimeout } from 'node:timers/promises';

import type { AepEvent } from '@aepkit/envelope';
import type { Launched } from '@aepkit/testkit';
import { expect, vi } from 'vitest';

import { numbersOf, type Stage } from './stage.js';

/**
 * - `delivered`: every message arrived once, and in order wherever that's promised.
 * - `gap`: the same, but the program was told that some may be missing.
 * - `reported`: the program was told why it couldn't deliver, and was able to exit.
 * - `spooled`: the program exited with the undelivered Events on disk.
 * - `reached`: an open and a fresh tab each allowed a call, which ran once, and stopped its turn.
 */
export type Outcome = 'delivered' | 'gap' | 'reported' | 'spooled' | 'reached';
export type Situation = keyof typeof SITUATIONS;
type Tab = ReturnType<Stage['openTab']>;

const COUNT = 10;
/** Longer than the second that weida gives whatever it doesn't promise to wait for. */
const BUSY_MS = 2500;
/** By then, an idle emitter waits at least eight seconds between attempts. */
const OUTAGE_MS = 20_000;
const PATIENTLY = { timeout: 60_000 };

export const SITUATIONS = {
  async 'is slow'(stage) {
    const { server, sender } = await interruptSender(stage, 'SIGSTOP', { isPatient: true });
    await setTimeout(BUSY_MS);
    server.child.kill('SIGCONT');
    return judgeSender(stage, sender);
  },

  /** It dies with unread messages, and comes back. */
  async crashes(stage) {
    const { server, sender } = await interruptSender(stage, 'SIGSTOP', { isPatient: true });
    await server.stop('SIGKILL');
    await stage.startServer();
    return judgeSender(stage, sender);
  },

  async 'is gone'(stage) {
    const { sender } = await interruptSender(stage, 'SIGKILL');
    return judgeSender(stage, sender);
  },

  async hangs(stage) {
    const { sender } = await interruptSender(stage, 'SIGSTOP');
    return judgeSender(stage, sender);
  },

  /** It's killed once and stopped once, and has new messages before the program is back. */
  async restarts(stage) {
    let server = await stage.startServer();
    await stage.publish(COUNT);
    const receiver = stage.startProgram();
    for (const signal of ['SIGKILL', 'SIGTERM'] as const) {
      await untilCaughtUp(stage, receiver);
      receiver.child.kill('SIGSTOP');
      await server.stop(signal);
      server = await stage.startServer();
      await stage.publish(COUNT);
      receiver.child.kill('SIGCONT');
    }
    return judgeReceiver(stage, receiver);
  },

  async 'is far ahead'(stage) {
    const server = await stage.startServer();
    // The small ones outlast the pings and all three deliveries. The large ones fill the transport.
    await stage.publish(200);
    await stage.publish(20, 400_000);
    const receiver = stage.startProgram({ workMs: 500 });
    await untilCaughtUp(stage, receiver);
    // A cut connection only shows once its buffers are empty.
    await stage.publish(1);
    const outcome = await judgeReceiver(stage, receiver);
    expect(receiver.stderr() + server.stderr()).not.toMatch(/closed|redelivered|dead-letter/);
    return outcome;
  },

  /** The program gets SIGTERM in the middle of its first job, and another one takes over. */
  async 'outlives it'(stage) {
    await stage.startServer();
    await stage.publish(COUNT);
    const first = stage.startProgram({ workMs: BUSY_MS, awaitsSignal: true });
    await first.output(/working/);
    expect(await first.stop('SIGTERM')).toMatchObject({ code: 0 });
    expect(numbersOf(first)).toEqual([0]);
    return judgeReceiver(stage, stage.startProgram(), 1);
  },

  'is deployed': (stage) => interruptAgent(stage, 'SIGTERM', 0),
  'is killed': (stage) => interruptAgent(stage, 'SIGKILL', 0),
  'stays down': (stage) => interruptAgent(stage, 'SIGKILL', OUTAGE_MS),
} satisfies Record<string, (stage: Stage) => Promise<Outcome>>;

/** Restarts the server while two turns wait. A third question is withdrawn in the meantime. */
async function interruptAgent(
  stage: Stage,
  signal: NodeJS.Signals,
  downMs: number,
): Promise<Outcome> {
  const server = await stage.startServer();
  const agent = stage.startProgram();
  await agent.output(/asked/);
  const open = stage.openTab();
  await untilOffered(open, { requests: 3, runs: 2 });

  await server.stop(signal);
  agent.child.stdin!.end();
  await agent.output(/dismissed/);
  await setTimeout(downMs);
  await stage.startServer();

  // Only a long outage puts the backoff on trial, by answering before the agent is back.
  if (downMs === 0) await agent.output(/^open$[^]*^open$/m);
  await allowAndStop(open, 0);
  const fresh = stage.openTab();
  await untilOffered(fresh, { requests: 1, runs: 1 });
  await allowAndStop(fresh, 1);
  expect(await agent.exit).toMatchObject({ code: 0 });
  expect(numbersOf(agent)).toEqual([0, 1]);
  expect(JSON.stringify(fresh.offers)).not.toContain('withdrawn');

  for (const tab of [open, fresh]) {
    await untilOffered(tab, { requests: 0, runs: 0 });
    await tab.client.close();
    const events = await tab.events;
    expect(new Set(events.map(({ id }) => id)).size).toBe(events.length);
    expect(events.filter(({ type }) => type === 'attention.answered')).toHaveLength(2);
  }
  return 'reached';
}

async function allowAndStop({ client, offers }: Tab, turn: number): Promise<void> {
  const { requests, runs } = offers.at(-1)!;
  const isInTurn = ({ session }: AepEvent) => session!.startsWith(`${turn}/`);
  await client.respond(requests.find(isInTurn)!, { option: 'allow' });
  await client.cancel(runs.find(isInTurn)!);
}

function untilOffered({ offers }: Tab, counts: { requests: number; runs: number }): Promise<void> {
  return vi.waitFor(() => {
    const { requests, runs, gone } = offers.at(-1) ?? {};
    expect({ requests: requests?.length, runs: runs?.length, gone }).toEqual({
      ...counts,
      gone: [],
    });
  }, PATIENTLY);
}

/** Lets the first message arrive, and signals the server. The program sends the rest and closes. */
async function interruptSender(stage: Stage, signal: NodeJS.Signals, options = {}) {
  const server = await stage.startServer();
  const sender = stage.startProgram({ count: COUNT, ...options });
  await sender.output(/connected/);
  await vi.waitFor(async () => expect(await stage.received()).toEqual([0]), PATIENTLY);
  server.child.kill(signal);
  sender.child.stdin!.end();
  await sender.output(/sending/);
  return { server, sender };
}

async function judgeSender(stage: Stage, sender: Launched): Promise<Outcome> {
  const { code, stderr } = await sender.exit;
  expect(code, stderr).toBe(0);
  if (/^failed \S/m.test(stderr)) return 'reported';
  if (stderr.includes(`spooled ${COUNT - 1}`)) return 'spooled';
  await vi.waitFor(async () => expect(await stage.received()).toEqual(range(0, COUNT)), PATIENTLY);
  return 'delivered';
}

async function judgeReceiver(stage: Stage, receiver: Launched, first = 0): Promise<Outcome> {
  await untilCaughtUp(stage, receiver);
  expect(numbersOf(receiver)).toEqual(range(first, stage.published));
  return /^gap$/m.test(receiver.stderr()) ? 'gap' : 'delivered';
}

function untilCaughtUp({ published }: Stage, receiver: Launched): Promise<unknown> {
  return receiver.output(new RegExp(`got ${published - 1}\n`));
}

function range(from: number, to: number): number[] {
  return Array.from({ length: to - from }, (_, index) => from + index);
}

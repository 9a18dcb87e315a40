import { createHash } from 'node:crypto';

import { PipeReader } from '@aepkit/weida-codec/local';
import { describe, expect, it } from 'vitest';

import {
  codeOf,
  LOCAL,
  pair,
  place,
  rawServer,
  settle,
  stopTimers,
  take,
  until,
} from './support.js';

const MIB = 1_048_576;
/** The role and the token. */
const PREAMBLE_BYTES = 17;

/** Returns bytes that never repeat, so that a lost or swapped piece shows. */
const noise = (length: number, seed = ''): Buffer =>
  createHash('shake128', { outputLength: length }).update(seed).digest();

/** Gives a call time to start its write, but not its socket to emit `connect`. */
async function untilWriteStarts(): Promise<void> {
  for (let n = 0; n < 50; n++) await Promise.resolve();
}

describe.each([10_000, 65_536, 65_537, 100_000, 300_000, 4 * MIB])('%i bytes', (length) => {
  it.each(['whole', 'streamed'])('come back unchanged from a %s echo', async (kind) => {
    const { server, peer } = await pair(LOCAL);
    server.reply('/back', (request) =>
      kind === 'whole' ? request.bytes({ maxBytes: Infinity }) : request,
    );
    const payloads = [noise(length, 'a'), noise(length, 'b')];
    // Compare at the end, to notice if a later read has reused a chunk.
    const replies: Uint8Array[][] = [];
    for (const payload of payloads) {
      const chunks = [];
      for await (const chunk of await peer.request('/back', payload)) chunks.push(chunk);
      replies.push(chunks);
    }
    expect(replies.map((chunks, n) => payloads[n]!.equals(Buffer.concat(chunks)))).toEqual([
      true,
      true,
    ]);
  });
});

it('times a large write from its last progress, not from its start', async () => {
  const at = await place();
  const jobs = (await at.start()).pull('/jobs');
  const advance = stopTimers();
  const pushing = codeOf(at.client({ idleTimeoutMs: 1000 }).push('/jobs', noise(4 * MIB)));
  let [received, receivedAtPause] = [0, 0];
  for await (const chunk of await take(jobs)) {
    received += chunk.length;
    if (received - receivedAtPause < MIB / 2) continue;
    receivedAtPause = received;
    await advance(600);
  }
  expect([received, await pushing]).toEqual([4 * MIB, 'ok']);
});

it('gives up on a large write that makes no progress', async () => {
  const at = await place();
  const jobs = (await at.start()).pull('/jobs');
  const advance = stopTimers();
  const pushing = codeOf(at.client({ idleTimeoutMs: 1000 }).push('/jobs', noise(4 * MIB)));
  const job = await take(jobs);
  await advance(1000);
  expect(await pushing).toBe('timeout');
  expect(await codeOf(job.bytes({ maxBytes: Infinity }))).toBe('connection-lost');
});

it('sends nothing but payload if a call is aborted in the middle of a chunk', async () => {
  const at = await place();
  const server = await rawServer(at.path);
  const controller = new AbortController();
  const payload = Buffer.alloc(4 * MIB, 'x');
  const pushing = codeOf(at.client().push('/jobs', payload, { signal: controller.signal }));
  const transfer = await server.transfer(0);
  transfer.socket.pause();
  await settle();
  controller.abort();
  transfer.socket.resume();
  await until(() => transfer.isEnded);
  const events = new PipeReader().push(transfer.bytes.subarray(PREAMBLE_BYTES));
  expect(events.map(({ type }) => type)).toEqual(['payload']);
  expect(transfer.bytes.subarray(-9).toString()).toBe('x'.repeat(9));
  expect(await pushing).toBe('canceled');
});

it('sends no reset ahead of a write that waits for its socket to connect', async () => {
  const at = await place();
  const server = await rawServer(at.path);
  const peer = at.client({ onError: () => undefined });
  await peer.push('/jobs', 'first');
  const controller = new AbortController();
  const pushing = codeOf(peer.push('/jobs', noise(MIB), { signal: controller.signal }));
  await untilWriteStarts();
  controller.abort();
  expect(await pushing).toBe('canceled');
  await settle();
  expect(server.transfers).toHaveLength(1);
});

it('lets a caller reuse a small buffer while its write waits', async () => {
  const { server, peer } = await pair();
  const jobs = server.pull('/jobs');
  await peer.push('/jobs', 'first');
  await take(jobs);
  const payload = noise(50_000);
  const pushing = peer.push('/jobs', payload);
  await untilWriteStarts();
  payload.fill(0);
  expect(noise(50_000).equals(await (await take(jobs)).bytes())).toBe(true);
  await pushing;
});

import '@aepkit/testkit/home-guard';

import { execFile } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { hasChromium } from '@aepkit/testkit/browser';
import { hasCurrentNats } from '@aepkit/testkit/nats';
import { hasPostgres } from '@aepkit/testkit/postgres';
import { afterAll, describe, expect, it } from 'vitest';

const RUN = join(import.meta.dirname, '../run.mjs');
const CAN_SCALE = process.platform === 'linux' && hasPostgres && hasCurrentNats;
const HAS_QUIC = existsSync(join(import.meta.dirname, '../../../packages/quic/wasm/quinn.wasm'));
/** Benchmarks that have no rows on this machine. */
const IDLE = [
  ...(process.platform === 'linux' ? [] : ['collector', 'memory', 'relays', 'weida/rust']),
  ...(hasPostgres ? [] : ['commands']),
  ...(hasChromium ? [] : ['open-chat']),
  ...(CAN_SCALE ? [] : ['scale']),
  ...(HAS_QUIC ? [] : ['weida/quic']),
];
const folder = mkdtempSync(join(tmpdir(), 'aepkit-bench-'));
/** Ends a run that hangs. */
const ending = new AbortController();
const run = (...args) =>
  promisify(execFile)(process.execPath, [RUN, ...args], {
    maxBuffer: 16 * 1024 * 1024,
    signal: ending.signal,
  });
afterAll(() => {
  ending.abort();
  rmSync(folder, { recursive: true, force: true });
});

// All benchmarks together take minutes on a busy machine.
describe('npm run bench', { timeout: 600_000 }, () => {
  it('npm run bench runs every benchmark with tiny sizes, and prints and writes its rows', async () => {
    const file = join(folder, 'results.json');
    const { stdout } = await run('--smoke', '--json', file);
    const { stdout: listed } = await run('--list', '--smoke');
    const names = listed.trim().split('\n');
    const { rows, failed, smoke } = JSON.parse(readFileSync(file, 'utf8'));
    expect([failed, smoke]).toEqual([[], true]);
    expect(names.length).toBeGreaterThan(10);
    for (const name of names.filter((each) => !IDLE.includes(each))) {
      expect(
        rows.filter(({ bench }) => bench === name),
        name,
      ).not.toEqual([]);
    }
    for (const { row, value, load } of rows) {
      expect(stdout).toContain(row);
      expect([value, load].every(Number.isFinite), row).toBe(true);
    }
  });

  it('npm run bench lists the benchmarks if no name matches', async () => {
    await expect(run('nothing-of-this-name')).rejects.toMatchObject({
      code: 2,
      stderr: expect.stringContaining('weida/quic'),
    });
  });
});

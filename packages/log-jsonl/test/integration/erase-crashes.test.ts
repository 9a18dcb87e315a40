import { cpSync, promises, readdirSync } from 'node:fs';
import { basename } from 'node:path';

import { replaceBuiltins, replaceFlushes } from '@aepkit/testkit/system';
import { expect, it } from 'vitest';

import type { FileLog } from '../../src/index.js';
import { erased, grep, numbered, readTexts, SECRET, setupFilled } from '../erase-support.js';
import { range, sender, setup } from '../support.js';

const WIRES = range(0, 9).map((n) => numbered(n));

/** Calls `hook` before each file operation, and once more halfway through a write. */
async function setupHook() {
  const disk: { hook?: ((operation: string) => void) | undefined } = {};
  await replaceFlushes(async (file) => {
    disk.hook?.((await file.stat()).isFile() ? 'flush file' : 'flush folder');
  });
  const { writeFile } = promises;
  for (const name of ['open', 'readFile', 'rename', 'rm', 'stat', 'writeFile'] as const) {
    const real = promises[name] as (...args: unknown[]) => Promise<unknown>;
    replaceBuiltins(promises, {
      async [name](path: string, ...rest: unknown[]) {
        if (name === 'writeFile' && disk.hook) {
          await writeFile(path, (rest[0] as Buffer).subarray(0, 900));
        }
        disk.hook?.(name);
        return await real(path, ...rest);
      },
    });
  }
  return disk;
}

async function expectRecovery(log: FileLog, path: string): Promise<void> {
  const bySession = { sessionPrefixes: ['kim', 'kimberly'] };
  const texts = await readTexts(log, bySession);
  expect(WIRES.filter((wire, n) => texts[n] !== wire.json && texts[n] !== erased(wire))).toEqual(
    [],
  );
  await log.erase('kim');
  expect(await readTexts(log)).toEqual(WIRES.map(erased));
  expect(grep(path, SECRET)).toEqual([]);
  expect(readdirSync(path)).not.toContain('erasure.tmp');
  expect(new Set(await log.append(WIRES, sender('app')))).toEqual(new Set(['duplicate']));
}

it('an erasure that stops at any step loses nothing, and the next one finishes it', async () => {
  const disk = await setupHook();
  const { log, path } = await setupFilled(WIRES.length);
  const copies = await setup();
  let count = 0;
  disk.hook = () => {
    const filter = (file: string) => !basename(file).startsWith('lock-');
    cpSync(path, `${copies.path}${count++}`, { recursive: true, preserveTimestamps: true, filter });
  };
  await log.erase('kim');
  disk.hook = undefined;
  expect(count).toBeGreaterThan(10);
  for (const copy of range(0, count).map((n) => `${copies.path}${n}`)) {
    const restarted = await copies.open({ path: copy });
    expect(readdirSync(copy)).not.toContain('erasure.tmp');
    await expectRecovery(restarted, copy);
  }
});

it('an erasure that fails at any step loses nothing, and the next one finishes it', async () => {
  const disk = await setupHook();
  for (let failing = 0, step = Infinity; step >= failing; failing += 1) {
    const { log, path } = await setupFilled(WIRES.length);
    step = 0;
    disk.hook = (syscall) => {
      if (step++ === failing) throw Object.assign(new Error('full'), { code: 'ENOSPC', syscall });
    };
    const outcome = await log.erase('kim').then(
      () => grep(path, SECRET).join(),
      (error: unknown) => (error as { code: string }).code,
    );
    disk.hook = undefined;
    expect(['', 'unavailable']).toContain(outcome);
    await expectRecovery(log, path);
  }
});

it('an erasure flushes each copy before its rename, and the folder before it resolves', async () => {
  const disk = await setupHook();
  const { log } = await setupFilled(3);
  const steps: string[] = [];
  disk.hook = (step) => steps.push(step);
  await log.erase('kim');
  const ordered = steps.filter((step) => /flush|rename/.test(step));
  expect(ordered).toEqual(['flush file', 'rename', 'flush folder']);
});

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';

import { describe, expect, it, onTestFinished } from 'vitest';

import {
  listChildProcesses,
  readBootId,
  readPidNamespace,
  readProcessCommand,
  readProcessEnvironment,
  readProcessFolder,
  readProcessStat,
} from '../src/proc.js';

/** Above the highest id that Linux can give out. */
const MISSING = 2 ** 22 + 1;

async function startNode(code: string) {
  const args = ['-e', `${code}; console.log(); process.stdin.resume()`];
  const child = spawn(process.execPath, args, { cwd: tmpdir(), env: { NOTE: 'a=b\nc' } });
  onTestFinished(() => void child.kill());
  await once(child.stdout, 'data');
  return { pid: child.pid!, args };
}

describe.runIf(existsSync('/proc/self/stat'))('on Linux', () => {
  it("a program's name can't forge the fields that follow it", async () => {
    const { pid } = await startNode(`process.title = 'a) Z 1 (b'`);
    const stat = readProcessStat(pid);
    expect(stat).toMatchObject({ program: 'a) Z 1 (b', parent: process.pid, hasExited: false });
    expect(stat.start).toBeGreaterThanOrEqual(readProcessStat(process.pid).start);
    expect(stat.threads).toBeGreaterThan(1);
  });

  it('a child has its own command, environment and folder, in our namespace', async () => {
    const { pid, args } = await startNode('');
    expect(readProcessCommand(pid)).toEqual([process.execPath, ...args]);
    expect(readProcessEnvironment(pid).get('NOTE')).toBe('a=b\nc');
    expect(readProcessFolder(pid)).toBe(realpathSync(tmpdir()));
    expect(readPidNamespace(pid)).toMatch(/^pid:\[\d+\]$/);
    expect(readPidNamespace(pid)).toBe(readPidNamespace());
    expect(readBootId()).toMatch(/^[\da-f-]{36}$/);
  });
});

it('a process that is gone has nothing, and no status', () => {
  expect(() => readProcessStat(MISSING)).toThrow('ENOENT');
  expect([readProcessCommand(MISSING), readProcessEnvironment(MISSING).size]).toEqual([[], 0]);
  for (const read of [readProcessFolder, readPidNamespace, listChildProcesses]) {
    expect(read(MISSING)).toBeUndefined();
  }
});

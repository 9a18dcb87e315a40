import { spawn } from 'node:child_process';
import { once } from 'node:events';

import { needs } from '@aepkit/testkit/system';
import { describe, expect, it, onTestFinished } from 'vitest';

import { findAgentProcess, findCommands, isRunning, processScope } from '../src/process.js';

/** Starts a shell that stays until its input ends. Returns the id of a second shell inside. */
async function startShells(): Promise<number> {
  const env = { ...process.env, CALL_ID: 'c1' };
  const shell = spawn('sh', ['-c', `sh -c 'echo $$; read line'; true`], { env });
  onTestFinished(async () => {
    shell.stdin.end();
    await once(shell, 'exit');
  });
  const [output] = (await once(shell.stdout, 'data')) as [Buffer];
  return Number(output);
}

describe('with /proc of Linux', () => {
  needs('/proc');

  it('the agent is the nearest ancestor of a hook that is no shell', async () => {
    const found = await findAgentProcess(`${await startShells()}@${processScope()}`);
    expect(found?.split('@')[0]).toBe(String(process.pid));
    expect(isRunning(found ?? '')).toBe(true);
  });

  it('the commands of a process are its children with a variable', async () => {
    await startShells();
    expect(findCommands(process.pid, 'CALL_ID')).toMatchObject([{ value: 'c1' }]);
    expect(findCommands(process.pid, 'CALL')).toEqual([]);
  });

  it.each(['', '0', '-1', 'self', '../1', '1e3'])('the id %j names no process', async (id) => {
    expect(await findAgentProcess(`${id}@${processScope()}`)).toBeUndefined();
    expect(isRunning(`${id}@${processScope()}@1`)).toBeUndefined();
  });
});

import { spawn } from 'node:child_process';
import { once } from 'node:events';

import { OWNER } from '@aepkit/access';
import * as processes from '@aepkit/agents/process';
import { needs } from '@aepkit/testkit/system';
import { expect, it, onTestFinished, vi } from 'vitest';

import { Ender } from '../../../src/live/launch/ender.js';
import { endPredecessor } from '../../../src/live/launch/predecessor.js';
import { fakeLiveSessions } from '../fakes.js';

const NAME = { agent: 'claude-code', session: 's' };

it("ends the owner's process, but not for another sender's session with the same id", async () => {
  needs('sh');
  const child = spawn(process.execPath, ['-e', 'process.stdin.resume()']);
  onTestFinished(() => void child.kill());
  const exited = once(child, 'exit');
  const sessions = fakeLiveSessions();
  const { tracker } = sessions.set(NAME, {
    process: processes.identifyProcess(child.pid!),
    observe: () => ({ state: 'idle', since: 0 }),
  });
  Object.assign(tracker!, { saved: {} });
  const history = { mark: vi.fn() };
  const ender = new Ender({ data: '/nowhere', sessions, history } as never);

  await expect(ender.end({ ...NAME, sender: 'laptop' } as never)).rejects.toMatchObject({
    code: 'cannot-end',
  });
  expect(history.mark).not.toHaveBeenCalled();
  await ender.end({ ...NAME, sender: OWNER, sessionId: 1, marks: { seenAt: 0 } } as never);
  expect(history.mark).toHaveBeenCalledWith(1, { seenAt: expect.any(Number) as number });
  expect(await exited).toEqual([null, 'SIGTERM']);
});

it('a predecessor is left running if the monitor stops before its successor works', async () => {
  const ender = { end: vi.fn().mockResolvedValue(undefined) };
  const findSummary = vi
    .fn()
    .mockResolvedValueOnce(undefined)
    .mockResolvedValue({ activity: { turns: 1 } });
  await endPredecessor({ ender, findSummary, closing: AbortSignal.abort() } as never, NAME, NAME);
  expect(ender.end).not.toHaveBeenCalled();
});

it('gives up on a process that outlasts both signals', async () => {
  onTestFinished(() => void vi.restoreAllMocks());
  const sessions = fakeLiveSessions();
  sessions.set(NAME, {
    process: processes.identifyProcess(process.pid),
    observe: () => ({ state: 'idle', since: 0 }),
  });
  const kill = vi.spyOn(process, 'kill').mockReturnValue(true);
  vi.spyOn(AbortSignal, 'timeout').mockReturnValue(AbortSignal.abort());
  // It exits eventually, so that a missing timeout fails this test instead of hanging it.
  const isRunning = vi.spyOn(processes, 'isRunning');
  isRunning.mockImplementation(() => isRunning.mock.calls.length < 100);

  const ender = new Ender({ data: '/nowhere', sessions } as never);
  await expect(ender.end({ ...NAME, sender: OWNER } as never)).rejects.toThrow('may still be');
  expect(kill.mock.calls.map(([, signal]) => signal)).toEqual(['SIGTERM', 'SIGKILL']);
});

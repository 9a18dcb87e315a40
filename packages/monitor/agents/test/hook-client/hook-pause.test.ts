import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';

import { END_TURN } from '@aepkit/adapters/kit';
import { tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { expect, it, onTestFinished, vi } from 'vitest';

import { waitAtPausePoint } from '../../src/hook-client/hook-pause.js';
import { findRefusal } from '../../src/hook-client/hook-record.js';
import { STOPPING } from '../../src/hook-client/protocol/response.js';

type Step = (response: ServerResponse) => void;

const hold =
  (then: Step): Step =>
  (response) =>
    response.writeProcessing(() => then(response));
const crash: Step = (response) => void response.destroy();
const send =
  (body: object): Step =>
  (response) =>
    void response.end(JSON.stringify(body));
const staysDown: Step = (response) => {
  vi.setSystemTime(Date.now() + 300_000);
  response.destroy();
};
const GO = { verdict: 'go' };
const HELD_AGAIN = { verdict: 'stop', reason: 'from the next monitor' };

it.each<[string, number, Step[], object]>([
  ['is held across a crash', 1_800_000, [hold(crash), crash, hold(send(HELD_AGAIN))], HELD_AGAIN],
  ['is held across a stop', 1_800_000, [hold(send({ held: STOPPING })), hold(send(GO))], GO],
  [
    'is refused if the monitor stays down',
    1_800_000,
    [hold(crash), staysDown],
    { output: END_TURN },
  ],
  ['goes ahead if it was never held', 1_800_000, [crash], GO],
  ["goes ahead if it can't wait", 0, [hold(crash)], GO],
])('a call at a pause point %s', async (_, pauseMs, steps, verdict) => {
  needs('sh');
  await using dir = await tempDir();
  vi.stubEnv('AEP_DATA', dir.path);
  vi.useFakeTimers({ toFake: ['Date'] });
  onTestFinished(() => void vi.useRealTimers().unstubAllEnvs());
  using _stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  let requests = 0;
  await using server = createServer((request, response) => {
    request.resume().on('end', () => steps[requests++]?.(response));
  });
  mkdirSync(dir.file('hook'));
  await once(server.listen(dir.file('hook', 'socket')), 'listening');

  const slowPath = { findRefusal, findPauseMs: () => Promise.resolve(pauseMs) };
  const response = await waitAtPausePoint('claude-code/PreToolUse/s1', () =>
    Promise.resolve(slowPath),
  );
  expect([response, requests]).toMatchObject([verdict, steps.length]);
});

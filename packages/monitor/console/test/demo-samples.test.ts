import { digest } from '@aepkit/envelope';
import { StreamValidator } from '@aepkit/taxonomy';
import { expect, it } from 'vitest';

import { createPastSessions } from '../src/demo/samples/past.js';
import type { Script } from '../src/demo/samples/script.js';
import { createTodaysSessions } from '../src/demo/samples/today.js';

it.for<[string, (script: Script) => void]>([
  ['allows', (script) => script.decide({ option: 'allow' })],
  ['denies', (script) => script.decide({ option: 'deny', text: 'Not now' })],
  ['stops', (script) => script.stop()],
])('the demo’s Events follow the protocol when the visitor %s', ([, act]) => {
  const validator = new StreamValidator();
  const issues = [...createPastSessions(), ...createTodaysSessions()].flatMap((script) => {
    const before = script.takeDue(Date.now());
    if (['asking', 'working'].includes(script.state)) act(script);
    return [...before, ...script.takeDue(Infinity)].flatMap((event) => validator.push(event));
  });
  expect(issues).toEqual([]);
});

it('the demo’s digests are those of its inputs', () => {
  const calls = createTodaysSessions()
    .flatMap((script) => script.takeDue(Infinity))
    .filter(({ type }) => type === 'tool.requested');
  expect(calls.length).toBeGreaterThan(0);
  for (const { data } of calls) expect(data?.args_digest).toBe(digest(data?.args_redacted ?? null));
});

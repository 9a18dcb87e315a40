import { type AepEvent, dedupeKey } from '@aepkit/envelope';
import { buildEvent } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { Checker } from '../src/views/events/findings.js';

const data = { kind: 'permission', prompt: 'Pay it?' };
const asked = buildEvent({ seq: 0, type: 'attention.requested', severity: 'notice', data });
const ended = buildEvent({ seq: 2, type: 'session.ended', data: { reason: 'normal' } });
const status = (seq: number, id = `e${seq}`) =>
  buildEvent({ id, seq, type: 'progress.status', data: { phase: 'match' } });

function check(events: readonly AepEvent[], checker = new Checker(true)): string[] {
  const findings = events.flatMap((event) => checker.push(event));
  const pending = checker.pending().get(dedupeKey(ended)) ?? [];
  return [...findings, ...pending].map(({ severity, code }) => `${severity} ${code}`);
}

it('a request that was never closed is an error, unless a filter may hide its end', () => {
  expect(check([asked, ended])).toEqual(['error open-attention']);
  expect(check([asked, ended], new Checker(false))).toEqual([]);
});

it('a request may be closed by an Event that arrives after the end of its session', () => {
  const links = { subject: asked.id, cause: asked.id };
  const timeout = buildEvent({ ...links, seq: 1, type: 'attention.timeout', data: {} });
  expect(check([asked, ended, timeout])).toEqual(['warning position-not-increasing']);
});

it('a list may start in the middle of a session, but no position may be used twice', () => {
  expect(check([status(5), status(7)])).toEqual([]);
  expect(check([status(5), status(7), status(5, 'other')])).toEqual(['error position-taken']);
});

it('a number too large for a digest does not stop the checks', () => {
  const huge = { ...status(0), data: { phase: Infinity } };
  expect(check([huge])).toEqual(['error wrong-type']);
});

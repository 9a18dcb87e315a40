import { buildWire, loneSharing } from '@aepkit/testkit';
import { expect, expectTypeOf, it } from 'vitest';

import {
  createHub,
  type EventLog,
  followLog,
  LogError,
  type LogErrorCode,
  memoryLog,
} from '../src/index.js';

const logWith = (members: object): EventLog => ({ ...memoryLog(), ...members });

const OPTIONAL = ['close', 'findSender'];
const REQUIRED = Object.keys(memoryLog()).filter((name) => !OPTIONAL.includes(name));

it.each(REQUIRED)('a log without %s is refused by name', (name) => {
  const log = logWith({ [name]: undefined });
  expect(() => createHub({ events: log })).toThrow(`the log lacks ${name}.`);
  expect(() => followLog(log, 'test', () => undefined)).toThrow(`the log lacks ${name}.`);
});

it.each(Object.keys(loneSharing()))('a shared log without %s is refused by name', (name) => {
  const log = logWith({ shared: { ...loneSharing(), [name]: undefined } });
  expect(() => createHub({ events: log })).toThrow(`the log lacks shared.${name}.`);
});

it.each<[unknown, string]>([
  [logWith({ buffer: '10', cursor: 'a:1' }), 'buffer, cursor.'],
  [logWith({ shared: true }), 'shared.sync, shared.createRouter,'],
  [Promise.resolve(memoryLog()), 'append, onCommit,'],
  [null, 'append, onCommit,'],
])('a value of the wrong type counts as missing (%#)', (log, names) => {
  expect(() => createHub({ events: log as EventLog })).toThrow(`the log lacks ${names}`);
});

it('a log may inherit its members, as an instance of a class does', () => {
  expect(() => createHub({ events: Object.create(memoryLog()) as EventLog })).not.toThrow();
});

it('a log that is passed as `log` is refused, rather than replaced by memory', () => {
  // @ts-expect-error -- JavaScript has no compiler to catch this
  expect(() => createHub({ log: memoryLog() })).toThrow('pass the log as events');
});

it('closing a log in memory commits the pending appends', async () => {
  const log = memoryLog();
  void log.append([buildWire()]);
  await log.close();
  expect(log.offset()).toBe(1);
});

it("a caught LogError's code is checked by the compiler", () => {
  const readCode = (error: unknown) => (error instanceof LogError ? error.code : undefined);
  expectTypeOf(readCode).returns.toEqualTypeOf<LogErrorCode | undefined>();
});

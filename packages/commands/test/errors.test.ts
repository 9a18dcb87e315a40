import { readFile } from 'node:fs/promises';

import { expect, it } from 'vitest';

import { toCliError } from '../src/errors.js';

const missing = (await readFile('/no/such/file').catch((error: unknown) => error)) as Error;
const ADVICE = 'Check the path';

it('an error of the file system gets advice, also inside other errors', () => {
  const wrapped = new Error(`cannot start: ${missing.message}`, { cause: missing });
  expect(toCliError(missing).message).toContain(ADVICE);
  expect(toCliError(wrapped).message).toContain(ADVICE);
});

it('only a full disk gets advice about space', () => {
  const full = Object.assign(new Error('ENOSPC'), { code: 'ENOSPC', syscall: 'write' });
  expect(toCliError(new Error('cannot save: ENOSPC', { cause: full })).message).toContain('space');
  expect(toCliError(missing).message).not.toContain('space');
});

it('an error gets no advice about files if it has its own, or only quotes such an error', () => {
  const advised = new Error(`${missing.message}. Name another one`, { cause: missing });
  expect(toCliError(advised).message).toBe(advised.message);
  expect(toCliError(new Error(missing.message)).message).toBe(missing.message);
});

it('the exit code follows from the name and the code of an error, whatever it says', () => {
  const exitCode = (name: string, code: string) =>
    toCliError(Object.assign(new Error('any words'), { name, code })).exitCode;
  expect(exitCode('HookError', 'unsupported')).toBe(2);
  expect(exitCode('HookError', 'unwritable')).toBe(1);
  expect(exitCode('OtherError', 'constructor')).toBe(1);
});

import { describe, expect, it } from 'vitest';

import { readWireError, WIRE_ERROR_CODES, wireError } from '../src/errors.js';

describe('an error on the wire', () => {
  it('wire error has a code, a message and retryable [S-129]', () => {
    expect(wireError('session_error', 'no')).toEqual({
      code: 'session_error',
      message: 'no',
      retryable: false,
    });
    expect(wireError('session_error', 'no', { a: 1 })).toEqual({
      code: 'session_error',
      message: 'no',
      retryable: false,
      details: { a: 1 },
    });
  });

  it('wire error code has lower-case letters and underscores, and case matters [S-130, S-131]', () => {
    for (const code of WIRE_ERROR_CODES) {
      expect(code).toMatch(/^[a-z]+(_[a-z]+)*$/);
      expect(readWireError({ code, message: 'm', retryable: false })).toEqual({
        code,
        message: 'm',
        retryable: false,
      });
    }
    for (const code of [
      'SESSION_ERROR',
      'Session_error',
      'session-error',
      'teapot',
      '',
      7,
      '__proto__',
      'toString',
    ]) {
      expect(readWireError({ code, message: 'm', retryable: true })).toEqual({
        code: 'protocol_error',
        message: 'm',
        retryable: false,
      });
    }
  });

  it('wire error about subscriptions is not retryable [S-132]', () => {
    expect(wireError('subscription_error', '').retryable).toBe(false);
    expect(wireError('subscription_rejected', '').retryable).toBe(false);
  });

  it('wire error is retryable after an internal error or a timeout [S-133]', () => {
    const retryable = WIRE_ERROR_CODES.filter((code) => wireError(code, '').retryable);
    expect(retryable).toEqual([
      'internal_error',
      'session_timeout',
      'task_timeout',
      'tool_timeout',
    ]);
  });

  it('readWireError accepts any value', () => {
    for (const value of [null, undefined, 'x', 7, [], [{ code: 'session_error' }]]) {
      expect(readWireError(value).code).toBe('protocol_error');
    }
    expect(readWireError({ code: 'internal_error' })).toEqual({
      code: 'internal_error',
      message: '',
      retryable: true,
    });
    expect(
      readWireError({ code: 'internal_error', message: 7, retryable: 'no', details: [] }),
    ).toEqual({ code: 'internal_error', message: '', retryable: true });
    expect(
      readWireError({ code: 'tool_error', message: 'm', retryable: true, details: { a: 1 } }),
    ).toMatchObject({ retryable: true, details: { a: 1 } });
  });
});

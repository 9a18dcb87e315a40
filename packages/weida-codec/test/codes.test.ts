import { describe, expect, it } from 'vitest';

import { APPLICATION_CODE, ERROR_CODE } from '../src/index.js';

describe('codes', () => {
  it('transport has eleven codes [W-345, W-346]', () => {
    expect(APPLICATION_CODE).toEqual({
      noError: 0,
      internal: 1,
      protocolViolation: 2,
      canceled: 3,
      negotiationFailed: 4,
      limitExceeded: 5,
      shutdown: 6,
      rejected: 7,
      unknownEndpoint: 8,
      unsupported: 9,
      restarting: 10,
    });
  });

  it('ERROR codes have the same names but other numbers [W-347]', () => {
    for (const name of ['unknownEndpoint', 'rejected', 'unsupported', 'internal'] as const) {
      expect(ERROR_CODE[name]).not.toBe(APPLICATION_CODE[name]);
    }
    expect(APPLICATION_CODE).not.toHaveProperty('noReply');
  });
});

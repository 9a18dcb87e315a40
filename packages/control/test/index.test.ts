import { describe, expect, it } from 'vitest';

import * as control from '../src/index.js';

describe('the public surface', () => {
  it('control has exactly these defaults and reasons', () => {
    expect(control.DEFAULT_ACK_WINDOW_MS).toBe(10_000);
    expect(control.REJECT_REASONS).toEqual([
      'unsupported',
      'unauthorized',
      'busy',
      'refused',
      'invalid',
    ]);
  });

  it('ControlError has code and detail', () => {
    const error = new control.ControlError('closed', 'why');
    expect(error).toMatchObject({
      name: 'ControlError',
      code: 'closed',
      detail: 'why',
      message: 'closed: why',
    });
    expect(error).toBeInstanceOf(Error);
  });
});

import { describe, expect, it } from 'vitest';

import type { CloseReason, HubErrorCode, HubStats } from '../src/index.js';
import * as hub from '../src/index.js';

describe('the public surface', () => {
  it('index exports exactly this list', () => {
    expect(Object.keys(hub).sort()).toEqual(['Hub', 'HubError', 'memoryLog']);
  });

  it('hub has exactly these error codes and close reasons', () => {
    const codes: Record<HubErrorCode, true> = {
      'invalid-event': true,
      unauthorized: true,
      'command-refused': true,
      'invalid-filter': true,
      'limit-exceeded': true,
      unavailable: true,
      overloaded: true,
      closing: true,
    };
    expect(Object.keys(codes)).toHaveLength(8);
    const reasons: Record<CloseReason, true> = {
      shutdown: true,
      'slow-consumer': true,
      'replay-stalled': true,
      'replay-evicted': true,
      unavailable: true,
      'replay-done': true,
      revoked: true,
      'internal-error': true,
    };
    const counted: HubStats['closed'] = { ...zero(Object.keys(reasons) as CloseReason[]), peer: 0 };
    expect(Object.keys(counted)).toHaveLength(8);
  });

  it('HubError has code, detail and index', () => {
    const cause = new Error('below');
    const error = new hub.HubError('command-refused', 'why', {
      index: 3,
      cause,
      refusal: { type: 'refused', code: 'no-route', detail: 'why' },
    });
    expect(error).toBeInstanceOf(Error);
    expect(error).toMatchObject({
      name: 'HubError',
      code: 'command-refused',
      detail: 'why',
      index: 3,
      cause,
      refusal: { code: 'no-route' },
    });
    expect(error.message).toBe('command-refused: why');
    expect('cause' in new hub.HubError('closing', 'x')).toBe(false);
  });
});

function zero(names: readonly CloseReason[]): Record<CloseReason, number> {
  return Object.fromEntries(names.map((name) => [name, 0])) as Record<CloseReason, number>;
}

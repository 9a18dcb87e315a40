import { APPLICATION_CODE, encodeFrame } from '@aepkit/weida-codec';
import { describe, expect, it } from 'vitest';

import {
  type Dispatch,
  dispatch,
  NO_REPLY,
  type Registration,
  type TransferKind,
} from '../src/dispatch.js';

const REGISTRATIONS: Registration[] = [
  'puller',
  'subscriber',
  'acceptor',
  'queue',
  'replier',
  'publisher',
  undefined,
];
const stop = (code: number): Dispatch => ({ action: 'reject', code, stop: code }) as Dispatch;
const exchange = (stopCode: number, error: number): Dispatch =>
  ({
    action: 'reject',
    code: stopCode,
    stop: stopCode,
    reply: { kind: 'ERROR', code: error },
  }) as Dispatch;

describe('a uni stream with DATA', () => {
  it('DATA on a one-way stream is accepted by pullers, subscribers and acceptors [W-369, W-370]', () => {
    for (const path of ['puller', 'subscriber', 'acceptor'] as const) {
      expect(dispatch('uni', path)).toEqual({ action: 'accept' });
    }
  });

  it('DATA on a one-way stream is rejected as UNSUPPORTED by repliers and publishers [W-365, W-373, W-374]', () => {
    expect(dispatch('uni', 'replier')).toEqual(stop(9));
    expect(dispatch('uni', 'publisher')).toEqual(stop(9));
  });

  it('DATA on a one-way stream is rejected as UNKNOWN_ENDPOINT if nothing is registered [W-364, W-375]', () => {
    expect(dispatch('uni', undefined)).toEqual(stop(8));
  });

  it('DATA on a one-way stream is REJECTED without permission [W-363]', () => {
    expect(dispatch('uni', 'puller', 'rejected')).toEqual(stop(7));
  });
});

describe('an exchange', () => {
  it('exchange is accepted by repliers and acceptors [W-376]', () => {
    for (const path of ['replier', 'acceptor'] as const) {
      expect(dispatch('bidi', path)).toEqual({ action: 'accept' });
    }
  });

  it('exchange is rejected as UNSUPPORTED on both halves by pullers, subscribers and publishers [W-379]', () => {
    for (const path of ['puller', 'subscriber', 'publisher'] as const) {
      expect(dispatch('bidi', path)).toEqual(exchange(9, 3));
    }
  });

  it('exchange is rejected as UNKNOWN_ENDPOINT on both halves if nothing is registered [W-380, W-386]', () => {
    expect(dispatch('bidi', undefined)).toEqual(exchange(8, 1));
  });
});

describe('over a local transport', () => {
  it('local transfer: the path alone decides the outcome [W-015]', () => {
    expect(REGISTRATIONS.map((path) => dispatch('local', path))).toEqual([
      { action: 'accept' },
      { action: 'accept' },
      { action: 'accept' },
      { action: 'accept' },
      { action: 'accept' },
      { action: 'reject', code: 9 },
      { action: 'reject', code: 8, reply: { kind: 'ERROR', code: 1 } },
    ]);
  });

  it('local transfer: a rejection is sent only if the path replies, and never as a code (NOTE-27) [W-019, W-059]', () => {
    expect(dispatch('local', 'replier', 'rejected')).toEqual({
      action: 'reject',
      code: 7,
      reply: { kind: 'ERROR', code: 2 },
    });
    expect(dispatch('local', 'puller', 'rejected')).toEqual({
      action: 'reject',
      code: 7,
    });
    for (const path of REGISTRATIONS) {
      expect(dispatch('local', path, 'rejected')).not.toHaveProperty('stop');
    }
  });
});

describe('rejections', () => {
  const all = (['uni', 'bidi', 'local'] as const).flatMap((kind) =>
    REGISTRATIONS.flatMap((path) =>
      ([undefined, 'rejected', 'hidden'] as const).map((authorization) =>
        dispatch(kind, path, authorization),
      ),
    ),
  );

  it('rejection affects the transfer, but never the connection [W-131, W-381]', () => {
    for (const outcome of all) {
      if (outcome.action === 'reject') {
        expect([
          APPLICATION_CODE.rejected,
          APPLICATION_CODE.unknownEndpoint,
          APPLICATION_CODE.unsupported,
        ]).toContain(outcome.code);
      }
    }
  });

  it('rejected transfer is never passed to another service [W-382]', () => {
    const served: Record<TransferKind, Registration[]> = {
      uni: ['puller', 'subscriber', 'acceptor', 'queue'],
      bidi: ['acceptor', 'queue', 'replier'],
      local: ['puller', 'subscriber', 'acceptor', 'queue', 'replier'],
    };
    for (const kind of ['uni', 'bidi', 'local'] as const) {
      expect(REGISTRATIONS.filter((path) => dispatch(kind, path).action === 'accept')).toEqual(
        served[kind],
      );
    }
  });

  it('unknown authorization never grants access', () => {
    expect(dispatch('uni', 'puller', 'denied' as never)).toEqual(stop(7));
  });

  it('peer without permission gets REJECTED, or the same answer as for a missing path [W-387, W-388]', () => {
    expect(dispatch('bidi', 'replier', 'rejected')).toEqual({
      action: 'reject',
      code: 7,
      reply: { kind: 'ERROR', code: 2 },
    });
    for (const kind of ['uni', 'bidi', 'local'] as const) {
      for (const path of REGISTRATIONS) {
        expect(dispatch(kind, path, 'hidden')).toEqual(dispatch(kind, undefined));
      }
    }
  });
});

it('exchange that is dropped without an answer gets NO_REPLY [W-367, W-392]', () => {
  expect(Buffer.from(encodeFrame(NO_REPLY)).toString('hex')).toBe('570203a10005');
});

import { describe, expect, it } from 'vitest';

import {
  APPLICATION_CODE,
  type Dispatch,
  dispatch,
  encodeFrame,
  ERROR_CODE,
  NO_REPLY,
  type Registration,
  type TransferKind,
} from '../src/index.js';
import { toHex } from './support.js';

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
      expect(dispatch('uni', path)).toEqual({ action: 'accept', expectsReply: false });
    }
  });

  it('DATA on a one-way stream is accepted by a queue without confirmation, unless it is full [W-371, W-372]', () => {
    expect(dispatch('uni', 'queue')).toEqual({ action: 'accept', expectsReply: false });
    expect(dispatch('uni', 'queue', { queueFull: true })).toEqual(stop(7));
  });

  it('DATA on a one-way stream is rejected as UNSUPPORTED by repliers and publishers [W-365, W-373, W-374]', () => {
    expect(dispatch('uni', 'replier')).toEqual(stop(9));
    expect(dispatch('uni', 'publisher')).toEqual(stop(9));
  });

  it('DATA on a one-way stream is rejected as UNKNOWN_ENDPOINT if nothing is registered [W-364, W-375]', () => {
    expect(dispatch('uni', undefined)).toEqual(stop(8));
  });

  it('DATA on a one-way stream is REJECTED without permission [W-363]', () => {
    expect(dispatch('uni', 'puller', { authorization: 'rejected' })).toEqual(stop(7));
  });
});

describe('an exchange', () => {
  it('exchange is accepted by repliers and acceptors [W-376]', () => {
    for (const path of ['replier', 'acceptor'] as const) {
      expect(dispatch('bidi', path)).toEqual({ action: 'accept', expectsReply: true });
    }
  });

  it('exchange is accepted by a queue and confirmed with achieved 2, unless it is full [W-228, W-377, W-378]', () => {
    const taken = dispatch('bidi', 'queue');
    expect(taken).toEqual({
      action: 'accept',
      expectsReply: true,
      confirm: { kind: 'DATA', achieved: 2 },
    });
    if (taken.action === 'accept') expect(toHex(encodeFrame(taken.confirm!))).toBe('570103a10802');
    expect(dispatch('bidi', 'queue', { queueFull: true })).toEqual({
      action: 'reject',
      code: 7,
      reply: { kind: 'ERROR', code: 2 },
    });
  });

  it('exchange is rejected as UNSUPPORTED on both halves by pullers, subscribers and publishers [W-379]', () => {
    for (const path of ['puller', 'subscriber', 'publisher'] as const) {
      expect(dispatch('bidi', path)).toEqual(exchange(9, 3));
    }
  });

  it('exchange is rejected as UNKNOWN_ENDPOINT on both halves if nothing is registered [W-380]', () => {
    expect(dispatch('bidi', undefined)).toEqual(exchange(8, 1));
  });
});

describe('over a local transport', () => {
  it('local transfer: the path decides whether there is an answer [W-015, W-016, W-017, W-018]', () => {
    expect(REGISTRATIONS.map((path) => dispatch('local', path))).toEqual([
      { action: 'accept', expectsReply: false },
      { action: 'accept', expectsReply: false },
      { action: 'accept', expectsReply: true },
      { action: 'accept', expectsReply: true, confirm: { kind: 'DATA', achieved: 2 } },
      { action: 'accept', expectsReply: true },
      { action: 'reject', code: 9 },
      { action: 'reject', code: 8, reply: { kind: 'ERROR', code: 1 } },
    ]);
  });

  it('local transfer: a rejection is sent only if the path replies, and never as a code (OPEN-27) [W-019, W-059]', () => {
    expect(dispatch('local', 'replier', { authorization: 'rejected' })).toEqual({
      action: 'reject',
      code: 7,
      reply: { kind: 'ERROR', code: 2 },
    });
    expect(dispatch('local', 'puller', { authorization: 'rejected' })).toEqual({
      action: 'reject',
      code: 7,
    });
    expect(dispatch('local', 'queue', { queueFull: true })).toEqual({
      action: 'reject',
      code: 7,
      reply: { kind: 'ERROR', code: 2 },
    });
    for (const path of REGISTRATIONS) {
      expect(dispatch('local', path, { authorization: 'rejected' })).not.toHaveProperty('stop');
    }
  });
});

describe('rejections', () => {
  const all = (['uni', 'bidi', 'local'] as const).flatMap((kind) =>
    REGISTRATIONS.flatMap((path) =>
      ([undefined, 'rejected', 'hidden'] as const).flatMap((authorization) =>
        [false, true].map((queueFull) => dispatch(kind, path, { authorization, queueFull })),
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

  it('peer without permission gets REJECTED, or the same answer as for a missing path [W-387, W-388]', () => {
    expect(dispatch('bidi', 'replier', { authorization: 'rejected' })).toEqual({
      action: 'reject',
      code: 7,
      reply: { kind: 'ERROR', code: 2 },
    });
    for (const kind of ['uni', 'bidi', 'local'] as const) {
      for (const path of REGISTRATIONS) {
        expect(dispatch(kind, path, { authorization: 'hidden', queueFull: true })).toEqual(
          dispatch(kind, undefined),
        );
      }
    }
  });

  it('path without a queue gets the same answer as a missing path [W-386]', () => {
    expect(dispatch('bidi', undefined, { queueFull: true })).toEqual(dispatch('bidi', undefined));
    expect(dispatch('uni', undefined, { queueFull: true })).toEqual(stop(8));
  });
});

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

it('exchange that is dropped without an answer gets NO_REPLY [W-367, W-392]', () => {
  expect(toHex(encodeFrame(NO_REPLY))).toBe('570203a10005');
});

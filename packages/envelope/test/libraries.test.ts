// Ids and canonical JSON agree with the libraries that other programs use for them.
import canonicalize from 'canonicalize';
import fc from 'fast-check';
import { decodeTime, incrementBase32 } from 'ulid';
import { expect, it } from 'vitest';

import type { JsonValue } from '../src/index.js';
import { canonicalJson, createIdFactory } from '../src/internal.js';

it('canonicalJson writes the same text as the package canonicalize', () => {
  fc.assert(
    fc.property(fc.jsonValue({ stringUnit: 'grapheme' }), (value) => {
      expect(canonicalJson(value as JsonValue)).toBe(canonicalize(value));
    }),
  );
});

it('ids are ULIDs, which count up within a millisecond', () => {
  const time = 1_767_225_600_000;
  const next = createIdFactory();
  const ids = Array.from({ length: 1_100 }, () => next(time));
  expect(ids.slice(1)).toEqual(ids.slice(0, -1).map(incrementBase32));
  expect(decodeTime(next(time + 1))).toBe(time + 1);
});

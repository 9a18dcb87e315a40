import { expect, it } from 'vitest';

import { Cursor } from '../../src/installation/repository/cursor.js';

it('reads a multi-byte varint', () => {
  expect(new Cursor(Buffer.of(0xff, 0x7f), 0).readVarint()).toBe(16_511);
});

it('rejects a varint beyond the safe integers', () => {
  expect(() => new Cursor(Buffer.alloc(20, 0xff), 0).readVarint()).toThrow('too large');
});

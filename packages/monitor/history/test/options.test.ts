import '@aepkit/testkit/home-guard';

import { describe, expect, it } from 'vitest';

import { type HistoryOptions, openHistory } from '../src/index.js';
import { resolveOptions } from '../src/options.js';

describe('options', () => {
  it('resolveOptions does not change the object that it gets', () => {
    const options = Object.freeze({ path: 'history.db' });
    expect(resolveOptions(options)).toMatchObject(options);
  });

  it.each([
    { buffer: 0 },
    { buffer: 1.5 },
    { buffer: NaN },
    { maxBytes: 1024 ** 2 - 1 },
    { synchronous: 'OFF' },
  ])('openHistory rejects %o', async (bad) => {
    await expect(
      openHistory({ path: '/nonexistent/history.db', ...bad } as HistoryOptions),
    ).rejects.toThrow(RangeError);
  });

  it.each([{ buffer: 1 }, { buffer: Infinity }, { maxBytes: 1024 ** 2 }])(
    'openHistory accepts %o',
    (good) => {
      expect(resolveOptions({ path: 'history.db', ...good })).toMatchObject(good);
    },
  );

  it.each(['', ':memory:', 'file:history.db', 'a\0b'])(
    'openHistory rejects the path %j, which is not the name of a file',
    async (path) => {
      await expect(openHistory({ path })).rejects.toThrow(TypeError);
    },
  );
});

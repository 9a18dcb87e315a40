import { describe, expect, it } from 'vitest';

import { JsonlLog, type JsonlLogOptions, JsonlOutput, JsonlWriter } from '../src/writer.js';
import { resolveWriterOptions } from '../src/writer-options.js';

describe('resolveWriterOptions', () => {
  it('resolveWriterOptions accepts Infinity', () => {
    const off = { rotateBytes: Infinity, maxLineBytes: Infinity, maxQueuedBytes: Infinity };
    expect(resolveWriterOptions(off)).toMatchObject(off);
    expect(() => new JsonlLog({ root: 'r', maxOpenFiles: Infinity })).not.toThrow();
  });

  it('writer ignores exceptions of callbacks', () => {
    const settings = resolveWriterOptions({
      onError: () => {
        throw new Error('no');
      },
    });
    expect(() => {
      settings.onError({} as never);
    }).not.toThrow();
  });

  it.each<[Partial<JsonlLogOptions>]>([
    [{ fsync: 0 }],
    [{ fsync: Infinity }],
    [{ rotateBytes: 0 }],
    [{ maxLineBytes: 0 }],
    [{ maxQueuedBytes: Number.NaN }],
    [{ fileMode: 0o10000 }],
    [{ directoryMode: -1 }],
    [{ maxOpenFiles: 0 }],
  ])('resolveWriterOptions rejects %j', (options) => {
    expect(() => new JsonlLog({ root: 'r', ...options })).toThrow(RangeError);
    if (options.maxOpenFiles === undefined) {
      expect(() => new JsonlWriter({ path: 'p', ...options })).toThrow(RangeError);
    }
  });

  it('writer rejects an invalid path', () => {
    for (const path of ['', 'a\0b', undefined as never]) {
      expect(() => new JsonlWriter({ path })).toThrow(TypeError);
      expect(() => new JsonlLog({ root: path })).toThrow(TypeError);
    }
    expect(() => new JsonlOutput(process.stderr, { maxQueuedBytes: 0 })).toThrow(RangeError);
  });
});

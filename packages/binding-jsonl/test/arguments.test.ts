import { expect, it } from 'vitest';

import { followJsonl, JsonlLog, JsonlOutput, JsonlWriter, readJsonl } from '../src/index.js';

const path = 'events.jsonl' as never;

it.each<[string, () => unknown, string]>([
  ['readJsonl of a path', () => readJsonl(path).next(), 'createReadStream(path)'],
  ['readJsonl of a response', () => readJsonl(new Response('') as never).next(), 'response.body'],
  ['readJsonl of bytes', () => readJsonl(new Uint8Array(1) as never).next(), '[bytes]'],
  ['a path for a JsonlWriter', () => new JsonlWriter(path), '{ path }'],
  ['a path for a JsonlLog', () => new JsonlLog(path), '{ root }'],
  ['a path for a JsonlOutput', () => new JsonlOutput(path), 'use JsonlWriter'],
  ['fsync: true', () => new JsonlWriter({ path, fsync: true as never }), "'always'"],
  ["a bare 'end'", () => followJsonl(path, 'end' as never), '{ from'],
])('%s gets a TypeError that says what to pass', async (_mistake, call, advice) => {
  const result = Promise.resolve().then(call);
  await expect(result).rejects.toThrow(TypeError);
  await expect(result).rejects.toThrow(advice);
});

import { expect, it } from 'vitest';

import { inspectStreams } from '../src/index.js';

const inspect = (...chunks: string[]) =>
  Array.fromAsync(inspectStreams(chunks.map((digits) => Buffer.from(digits, 'hex'))));

it('inspectStreams counts a payload over several chunks', async () => {
  expect(await inspect('570105a100', '622f7468', '6969')).toMatchObject([
    { type: 'frame', at: 0, headerAt: 3, headerLength: 5, frame: { kind: 'DATA' } },
    { type: 'payload', at: 8, length: 3 },
  ]);
});

it('inspectStreams yields the parts before an error, with offsets in the whole input', async () => {
  expect(await inspect('570203a10005570603a100010240400700')).toMatchObject([
    { type: 'frame', at: 0 },
    { type: 'frame', at: 6 },
    { type: 'record', at: 12, level: 2, offset: 64 },
    { type: 'error', at: 15, error: { code: 'undefined-value' } },
  ]);
});

it('inspectStreams throws TypeError for an ArrayBuffer instead of blaming the recording', async () => {
  const { buffer } = Uint8Array.of(0x57, 0x01, 0x01, 0xa0);
  const parts = Array.fromAsync(inspectStreams([buffer as unknown as Uint8Array]));
  await expect(parts).rejects.toThrow(TypeError);
});

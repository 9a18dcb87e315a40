import { expect, it } from 'vitest';

import {
  decodeFrame,
  encodeFrame,
  FrameReader,
  hello,
  inspectStreams,
  negotiate,
  readFrame,
  TopicFilter,
  TopicFilterIndex,
} from '../src/index.js';

const bytes = encodeFrame(hello());

it.each<[string, () => unknown, string]>([
  ['readFrame of bytes', () => readFrame(bytes as never).next(), '[bytes]'],
  ['inspectStreams of an object', () => inspectStreams({} as never).next(), 'a stream'],
  [
    'a frame with a payload',
    () => encodeFrame({ kind: 'DATA', payload: bytes } as never),
    'payload after',
  ],
  ['a bare stream role', () => new FrameReader('uni' as never), '{ stream'],
  [
    'negotiate with a whole stream',
    () => negotiate(hello(), decodeFrame(bytes) as never),
    '.frame',
  ],
  ['a list of filters', () => TopicFilter.parse(['a'] as never), 'one filter'],
  ['an unparsed filter', () => new TopicFilterIndex().add('a' as never, 1), 'TopicFilter.parse'],
])('%s gets a TypeError that says what to pass', async (_mistake, call, advice) => {
  const result = Promise.resolve().then(call);
  await expect(result).rejects.toThrow(TypeError);
  await expect(result).rejects.toThrow(advice);
});

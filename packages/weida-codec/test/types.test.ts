import { expect, expectTypeOf, it } from 'vitest';

import { type DataFrame, encodeFrame, TopicFilter, TopicFilterIndex } from '../src/index.js';

it('a frame without a topic matches like one with an empty topic', () => {
  const frame: DataFrame = { kind: 'DATA', topic: undefined };
  const index = new TopicFilterIndex<string>();
  for (const text of ['#', 'px.*']) index.add(TopicFilter.parse(text), text);
  expect(index.match(frame.topic)).toEqual(['#']);
  expect(TopicFilter.parse('px.*').matches(frame.topic)).toBe(false);
});

it("encoded bytes have the type that a browser's Blob, fetch and WebSocket take", () => {
  expectTypeOf(encodeFrame).returns.toExtend<ArrayBufferView<ArrayBuffer>>();
});

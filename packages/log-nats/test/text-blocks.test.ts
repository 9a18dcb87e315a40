import { EventBytes, joinParts } from '@aepkit/binding/internal/node';
import { textOf } from '@aepkit/envelope/internal';
import { ReplayBuffer } from '@aepkit/replay-buffer';
import { buildWire } from '@aepkit/testkit';
import { expect, it, vi } from 'vitest';

import { TextBlocks } from '../src/text-blocks.js';

function receive(text: string, seq = 0) {
  const { json } = buildWire({ id: `e${seq}`, session: 's', seq, data: { text } });
  const body = Buffer.from(json);
  return { json, body, wire: new EventBytes(body).parse(0, body.length) };
}

it('returns each text unchanged, while others of any size come and go', () => {
  let state = 1;
  const random = (limit: number): number => (state = (state * 48_271) % 2_147_483_647) % limit;
  const blocks = new TextBlocks();
  const kept: [handle: number, text: string][] = [];
  const sizes = [0, 1, 127, 128, 129, 256, 4000, 70_000];
  for (let turn = 0; turn < 1000; turn += 1) {
    const size = turn === 500 ? 2_500_000 : (sizes[random(sizes.length)] ?? 0);
    const text = ''.padEnd(size, `${turn}${random(4) === 0 ? '語' : ' '}`);
    kept.push([blocks.add(text), text]);
    for (const [handle, expected] of kept.splice(random(kept.length + 60), 1)) {
      expect(blocks.read(handle) === expected).toBe(true);
      blocks.delete(handle);
    }
  }
  expect(kept.filter(([handle, text]) => blocks.read(handle) !== text)).toEqual([]);
});

it.each(['a', '✓'])('shares no memory with the bytes that it gets or returns: %s', (character) => {
  const blocks = new TextBlocks();
  const { json, body, wire } = receive(character.repeat(2000));
  const handle = blocks.add(textOf(wire));
  body.fill(0);
  const text = blocks.read(handle);
  blocks.delete(handle);
  expect(blocks.add('x'.repeat(body.length))).toBe(handle);
  expect([text.toString(), joinParts([text]).toString()]).toEqual([json, json]);
});

it('gets back the blocks of every Event that a buffer evicts or has no room for', () => {
  const blocks = new TextBlocks();
  const [added, deleted] = [vi.spyOn(blocks, 'add'), vi.spyOn(blocks, 'delete')];
  const buffer = new ReplayBuffer({ perSession: 3, maxBytes: 20_000 });
  buffer.keepTextsIn(blocks);
  const sent = [3000, 30_000, 3000, 10, 6000, 6000, 10].map((size, seq) =>
    receive('x'.repeat(size), seq),
  );
  for (const { wire } of sent) buffer.admitTrusted(wire);
  expect(buffer.admitPassive(receive('x'.repeat(9000), 7).wire)).toBe('unbuffered');

  const steps = [...buffer.replay({ type: 'all' }, Infinity)].flat();
  const texts = steps.flatMap((step) => (step.type === 'event' ? step.wire.json : []));
  expect(texts).toEqual(sent.slice(-3).map(({ json }) => json));
  expect(added.mock.calls.length - deleted.mock.calls.length).toBe(3);
});

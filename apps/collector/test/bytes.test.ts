import { once } from 'node:events';

import { buildWire, tempDir } from '@aepkit/testkit';
import { expect, it, vi } from 'vitest';

import { post, start } from './support.js';

const TEXT = '✓ only in data';
const event = (seq: number) =>
  buildWire({ id: `e${seq}`, seq, capture: 'full', data: { result: TEXT } });

/** Opens a stream, and returns a function that resolves with its first Events. */
async function subscribe(url: string) {
  const { body } = await fetch(`${url}/stream?from=all&capture=full`);
  return async (count: number) => {
    let text = '';
    for await (const chunk of body!.pipeThrough(new TextDecoderStream())) {
      text += chunk;
      const lines = text.match(/(?<=^data: ).*(?=\n)/gm) ?? [];
      if (lines.length >= count) return lines;
    }
    return [];
  };
}

it("an Event's data is never decoded on its way from POST or WebSocket to files, links and readers", async () => {
  await using dir = await tempDir();
  const events = [event(0), event(1), event(2)] as const;
  const first = await start({ data: dir.file('first'), 'local-read': 'full' });
  using parse = vi.spyOn(JSON, 'parse');
  using decode = vi.spyOn(Buffer.prototype as Buffer, 'toString');

  // The link gets this one from a replay, and the others live.
  await post(first.url, [events[0]]);
  const second = await start({
    data: dir.file('second'),
    'local-read': 'full',
    upstream: [first.url],
  });
  await (
    await subscribe(second.url)
  )(1);
  const read = await subscribe(second.url);
  await post(first.url, [events[1]]);
  const socket = new WebSocket(`${first.url.replace('http', 'ws')}/socket`);
  await once(socket, 'open');
  socket.send('{"type":"hello","versions":["0.1"],"role":"emitter","identity":{"agent":"a"}}');
  socket.send(events[2].json);

  expect(await read(3)).toEqual(events.map(({ json }) => json));
  socket.close();
  const texts = [
    ...parse.mock.calls.map(([text]) => text),
    ...decode.mock.results.map(({ value }) => String(value)),
  ];
  expect(texts.filter((text) => text.includes(TEXT))).toEqual([]);
});

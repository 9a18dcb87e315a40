// Streams an answer of 2 KB, and counts what `observe` sends for it. The same tokens go to a plain
// emitter's `run.text`, as they would from any other framework.
import { setTimeout as sleep } from 'node:timers/promises';

import { openBench, size } from '@aepkit/bench-kit';
import { createEmitter, memoryTransport } from '@aepkit/emitter';
import { streamText } from 'ai';
import { MockLanguageModelV4 } from 'ai/test';

import { observe } from '../dist/index.js';

const bench = openBench('ai-sdk/stream');
const TOKENS = size(500, 5);
const TOKEN_INTERVAL_MS = 10;

async function* writeAnswer() {
  yield { type: 'text-start', id: 'text' };
  for (let count = 0; count < TOKENS; count += 1) {
    yield await sleep(TOKEN_INTERVAL_MS, { type: 'text-delta', id: 'text', delta: ' tea' });
  }
  yield { type: 'text-end', id: 'text' };
  const usage = { inputTokens: {}, outputTokens: {} };
  yield { type: 'finish', finishReason: { unified: 'stop' }, usage };
}

const transport = memoryTransport();
const emitter = createEmitter({ agent: 'a', ceiling: 'full', transport });
const [plain, observed] = [await emitter.session(), await emitter.session()];
const model = new MockLanguageModelV4({ doStream: { stream: ReadableStream.from(writeAnswer()) } });
await plain.run('Hi', async (run) => {
  const settings = observe({ session: observed, stream: true });
  for await (const piece of streamText({ model, prompt: 'Hi', ...settings }).textStream) {
    run.text(piece);
  }
});
await emitter.close();

const [ours, theirs] = [plain, observed].map(({ name }) => {
  const sent = transport.events
    .filter(({ event }) => event.session === name && event.type.startsWith('x.aepkit.message.'))
    .map(({ json }) => json);
  return { Events: sent.length, Bytes: Buffer.byteLength(sent.join('')) };
});
for (const unit of ['Events', 'Bytes']) {
  const note = `${ours[unit]} against ${theirs[unit]}`;
  bench.row(`${unit} with run.text, against observe`, ours[unit] / theirs[unit], { note });
}
bench.done();

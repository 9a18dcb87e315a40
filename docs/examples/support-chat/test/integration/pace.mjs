// Runs before the app, so that the test sets the scripted model's pace instead of the clock.
// Each line on standard input is how many more chunks the model may write.
import { flushCompileCache } from 'node:module';
import { createInterface } from 'node:readline';

import { scriptedModel } from '../../scripted-model.js';

// Node would only save the cache on exit, and the tests kill the app.
flushCompileCache();

const WORD_MS = 120;
const waiting = [];
let allowance = 0;

function release() {
  for (; allowance > 0 && waiting.length > 0; allowance -= 1) waiting.shift()();
}

const { setTimeout } = globalThis;
globalThis.setTimeout = (callback, ms, ...rest) => {
  if (ms !== WORD_MS) return setTimeout(callback, ms, ...rest);
  waiting.push(callback);
  return setTimeout(release);
};

createInterface({ input: process.stdin }).on('line', (count) => {
  allowance += Number(count);
  release();
});
process.stdin.unref();

const { doStream } = scriptedModel;
scriptedModel.doStream = async (options) => {
  const prompt = JSON.stringify(options.prompt);
  console.log(`Prompt: ${prompt}`);
  if (prompt.includes('Break the model')) throw new Error('the key hunter2 has no credit');
  const { stream } = await doStream(options);
  if (!prompt.includes('in one burst')) return { stream };
  return { stream: ReadableStream.from(await Array.fromAsync(stream)) };
};

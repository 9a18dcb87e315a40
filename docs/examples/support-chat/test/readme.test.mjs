// Runs the short version of this chat that opens its guide, and that the site's home page shows.
import { readFileSync } from 'node:fs';
import { compileFunction } from 'node:vm';

import { observe } from '@aepkit/ai-sdk';
import { connect } from '@aepkit/client';
import { createServer } from '@aepkit/server';
import { reservePort } from '@aepkit/testkit';
import { streamText, tool } from 'ai';
import { convertArrayToReadableStream, MockLanguageModelV4 } from 'ai/test';
import express from 'express';
import { expect, it, onTestFinished, vi } from 'vitest';
import { z } from 'zod';

const GUIDE = readFileSync(new URL('../../../kit/support-chat.md', import.meta.url), 'utf8');
const [, EXAMPLE] = /^```js\n(\/\/ On your server[^]*?)^```$/m.exec(GUIDE);

const REFUND = [
  { type: 'tool-call', toolCallId: 'c1', toolName: 'refund', input: '{"order":1042}' },
  {
    type: 'finish',
    finishReason: { unified: 'tool-calls' },
    usage: { inputTokens: {}, outputTokens: {} },
  },
];

function closeLater(opened) {
  onTestFinished(() => opened.close());
  return opened;
}

/** Supplies what the reader's app has, and resolves once the page has its buttons. */
async function runExample() {
  const [port, refund, types] = [await reservePort(), vi.fn(() => 'refunded'), []];
  const app = express();
  const listen = app.listen.bind(app);
  app.listen = () => closeLater(listen(port, '127.0.0.1'));
  const scope = {
    createServer: (options) => closeLater(createServer(options)),
    connect: (path) => closeLater(connect(`http://127.0.0.1:${port}${path}`)),
    observe,
    streamText,
    app,
    login: () => ({ name: 'kim', scopes: ['observe', 'control'], sessions: ['kim'] }),
    user: 'kim',
    model: new MockLanguageModelV4({ doStream: { stream: convertArrayToReadableStream(REFUND) } }),
    tools: { refund: tool({ inputSchema: z.object({ order: z.number() }), execute: refund }) },
    prompt: 'Refund order 1042',
    allow: {},
    stop: {},
    show: ({ type }) => types.push(type),
  };
  const run = compileFunction(`return (async () => {${EXAMPLE}})()`, Object.keys(scope));
  const isReady = expect.poll(() => scope.allow.onclick).toBeDefined();
  await Promise.race([run(...Object.values(scope)), isReady]);
  return { ...scope, refund, types };
}

/** A button only works once `onPending` has been told what it's for. */
const click = (button) => expect.poll(() => button.onclick().then(() => true)).toBe(true);

it("the short version's Allow button runs the call", async () => {
  const { allow, refund, types } = await runExample();
  expect(refund).not.toHaveBeenCalled();
  await click(allow);
  await expect.poll(() => types).toContain('tool.completed');
  expect(refund).toHaveBeenCalledOnce();
});

it("the short version's Stop button ends the turn, and the call never runs", async () => {
  const { stop, refund, types } = await runExample();
  await click(stop);
  await expect.poll(() => types).toContain('run.cancelled');
  expect(refund).not.toHaveBeenCalled();
});

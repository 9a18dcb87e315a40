// A route for `useChat`, whose requests you answer on the monitor. It takes the history from the
// browser, so for customers, use ../nextjs instead. It also needs the package @aepkit/emitter.
import { observe, pruneUnanswered } from '@aepkit/ai-sdk';
import { createLocalEmitter } from '@aepkit/emitter/local';
import {
  convertToModelMessages,
  createUIMessageStreamResponse,
  isStepCount,
  streamText,
  toUIMessageStream,
} from 'ai';

import { model, tools } from './agent.mjs';

const emitter = createLocalEmitter({ agent: 'support', ceiling: 'redacted' });

// A call that was stopped may still have taken effect. If it were dropped from
// the history, the model could repeat it.
function settleCall(part) {
  const isOpen = ['input-available', 'approval-responded'].includes(part.state);
  if (!isOpen && !part.preliminary) return part;
  const outcome = { state: 'output-error', errorText: 'Outcome unknown.' };
  return { ...part, ...outcome, approval: undefined };
}

export async function POST(request) {
  // A page on another origin can post with cookies, but not with this type.
  if (!request.headers.get('content-type')?.startsWith('application/json')) {
    return new Response('Please send JSON.', { status: 415 });
  }
  const { id, messages } = await request.json();
  const history = messages.map((message) => ({
    ...message,
    parts: message.parts.map(settleCall),
  }));
  const observed = observe({
    emitter,
    name: id,
    ask: ['refund'],
    abortSignal: request.signal, // Leave this out to survive a reload.
  });
  const result = streamText({
    model,
    tools,
    messages: pruneUnanswered(
      await convertToModelMessages(history, {
        ignoreIncompleteToolCalls: true,
      }),
    ),
    stopWhen: isStepCount(10),
    abortSignal: observed.signal,
    ...observed,
  });
  result.consumeStream(); // ends the turn even if nobody reads the response
  const stream = toUIMessageStream({
    stream: result.stream,
    redactToolErrors: true,
  });
  return createUIMessageStreamResponse({ stream });
}

// A stand-in for OpenAI's two APIs, so that the recipes run unchanged with their real clients.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

/** What the model does next: call `refund` for an order, say something, or never respond. */
export type Reply = { readonly order: number } | string | undefined;

/** A running model. `await using` stops it. */
export interface FakeOpenAi extends AsyncDisposable {
  /** The value for `OPENAI_BASE_URL`. */
  readonly url: string;
  /** The body of each request so far. */
  readonly requests: readonly string[];
}

/** The usage of every response. */
export const TOKENS = { input: 1000, output: 50, cache_read: 600 } as const;

/** Starts a model that gives these replies in order. */
export async function startFakeOpenAi(replies: readonly Reply[]): Promise<FakeOpenAi> {
  const requests: string[] = [];
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      const reply = replies[requests.length];
      requests.push(body);
      if (reply === undefined) return;
      const format = request.url === '/responses' ? toResponse : toChatCompletion;
      response.setHeader('content-type', 'application/json');
      response.end(JSON.stringify({ id: `reply-${requests.length}`, ...format(reply) }));
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    requests,
    async [Symbol.asyncDispose]() {
      server.closeAllConnections();
      await server[Symbol.asyncDispose]();
    },
  };
}

const toCall = (args: object) => ({ name: 'refund', arguments: JSON.stringify(args) });

function toResponse(reply: NonNullable<Reply>): object {
  const content = [{ type: 'output_text', text: reply, annotations: [] }];
  const item =
    typeof reply === 'string'
      ? { type: 'message', role: 'assistant', id: 'message-1', content }
      : { type: 'function_call', call_id: 'call-1', ...toCall(reply) };
  return {
    output: [{ ...item, status: 'completed' }],
    usage: {
      input_tokens: TOKENS.input,
      output_tokens: TOKENS.output,
      input_tokens_details: { cached_tokens: TOKENS.cache_read },
    },
  };
}

function toChatCompletion(reply: NonNullable<Reply>): object {
  const message =
    typeof reply === 'string'
      ? { content: reply }
      : { tool_calls: [{ type: 'function', id: 'call-1', function: toCall(reply) }] };
  return {
    choices: [{ message: { role: 'assistant', ...message } }],
    usage: {
      prompt_tokens: TOKENS.input,
      completion_tokens: TOKENS.output,
      prompt_tokens_details: { cached_tokens: TOKENS.cache_read },
    },
  };
}

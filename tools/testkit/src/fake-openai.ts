// A stand-in for OpenAI's two APIs, so that the recipes run unchanged with their real clients.
import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

/** The model says something, calls `refund` for an order, or does both. */
interface Output {
  readonly text?: string;
  readonly order?: number | string;
  /** Another name for that tool. */
  readonly tool?: string;
}

/** A string is short for `{ text }`, an error is a 400, and `undefined` never responds. */
export type Reply = Output | string | Error | undefined;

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
      if (reply instanceof Error) {
        sendJson(response, 400, { error: { message: reply.message } });
        return;
      }
      const output = typeof reply === 'string' ? { text: reply } : reply;
      const id = `reply-${requests.length}`;
      if ((JSON.parse(body) as { stream?: boolean }).stream === true) {
        const toEvents = request.url === '/responses' ? toResponseEvents : toChatChunks;
        sendStream(response, toEvents(id, output));
      } else {
        sendJson(response, 200, toResponse(id, output));
      }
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

function sendJson(response: ServerResponse, status: number, body: object): void {
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
}

/** It all arrives in one burst, so a recipe that lags behind its framework gets the order wrong. */
function sendStream(response: ServerResponse, events: readonly object[]): void {
  response.writeHead(200, { 'content-type': 'text/event-stream' });
  response.end(events.map((event) => `data: ${JSON.stringify(event)}\n\n`).join(''));
}

const toCall = (order: number | string, name = 'refund') => ({
  name,
  arguments: JSON.stringify({ order }),
});
/** Like a tokenizer, this can split an emoji. */
const toTokens = (text = '') => text.match(/[^]{1,4}/g) ?? [];

function toResponse(id: string, { text, order, tool }: Output): object {
  const items: object[] = [{ type: 'reasoning', id: `${id}-reasoning`, summary: [] }];
  const content = [{ type: 'output_text', text, annotations: [] }];
  if (text !== undefined) items.push({ type: 'message', role: 'assistant', id, content });
  if (order !== undefined) {
    items.push({ type: 'function_call', call_id: id, ...toCall(order, tool) });
  }
  return {
    id,
    model: 'gpt-5.4',
    created_at: 1,
    output: items.map((item) => ({ ...item, status: 'completed' })),
    usage: {
      input_tokens: TOKENS.input,
      output_tokens: TOKENS.output,
      total_tokens: TOKENS.input + TOKENS.output,
      output_tokens_details: { reasoning_tokens: 0 },
      input_tokens_details: { cached_tokens: TOKENS.cache_read },
    },
  };
}

function toResponseEvents(id: string, output: Output): object[] {
  return [
    ...toTokens(output.text).map((delta) => ({ type: 'response.output_text.delta', delta })),
    { type: 'response.completed', response: toResponse(id, output) },
  ];
}

function toChatChunks(id: string, { text, order, tool }: Output): object[] {
  const deltas: object[] = toTokens(text).map((content) => ({ content }));
  if (order !== undefined) {
    deltas.push({
      tool_calls: [{ index: 0, type: 'function', id, function: toCall(order, tool) }],
    });
  }
  const usage = {
    prompt_tokens: TOKENS.input,
    completion_tokens: TOKENS.output,
    prompt_tokens_details: { cached_tokens: TOKENS.cache_read },
  };
  const choices = deltas.map((delta) => ({ index: 0, delta: { role: 'assistant', ...delta } }));
  return [...choices.map((choice) => ({ id, choices: [choice] })), { id, choices: [], usage }];
}

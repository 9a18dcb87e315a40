// A stand-in for the Chat Completions API. It calls the tool `weather`, then answers.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

const CALL = {
  index: 0,
  id: 'call-1',
  type: 'function',
  function: { name: 'weather', arguments: '{"city":"Oslo"}' },
};
const usage = { prompt_tokens: 150, completion_tokens: 15, total_tokens: 165 };

const server = createServer(async (request, response) => {
  const { model, messages, stream } = await json(request);
  const [message, reason] =
    messages.at(-1).role === 'tool'
      ? [{ role: 'assistant', content: 'Yes, it is cold.' }, 'stop']
      : [{ role: 'assistant', content: null, tool_calls: [CALL] }, 'tool_calls'];
  const reply = (members) => JSON.stringify({ id: 'reply', model, ...members });
  if (stream) {
    const chunks = [
      reply({ choices: [{ index: 0, delta: message }] }),
      reply({ choices: [{ index: 0, delta: {}, finish_reason: reason }] }),
      reply({ choices: [], usage }),
      '[DONE]',
    ];
    response.writeHead(200, { 'content-type': 'text/event-stream' });
    response.end(chunks.map((chunk) => `data: ${chunk}\n\n`).join(''));
  } else {
    response.writeHead(200, { 'content-type': 'application/json' });
    response.end(reply({ choices: [{ index: 0, message, finish_reason: reason }], usage }));
  }
});
await once(server.listen(0, '127.0.0.1').unref(), 'listening');

export const baseURL = `http://127.0.0.1:${server.address().port}`;

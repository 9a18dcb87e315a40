// An agent on the OpenAI SDK, traced by OpenLLMetry.
import * as traceloop from '@traceloop/node-server-sdk';
import { OpenAI } from 'openai';

import { baseURL } from './mock-model.mjs';

traceloop.initialize({
  appName: process.env.OTEL_SERVICE_NAME,
  baseUrl: process.env.OTEL_EXPORTER_OTLP_ENDPOINT,
  // Without this or an `apiKey`, it sends `Bearer undefined`, which is a wrong token.
  headers: {},
  instrumentModules: { openAI: OpenAI },
  silenceInitializationMessage: true,
});
const { completions } = new OpenAI({ baseURL, apiKey: 'none' }).chat;
const weather = async ({ city }) => `minus two in ${city}`;

async function answer(question) {
  const messages = [{ role: 'user', content: question }];
  for (;;) {
    const [{ message }] = (await completions.create({ model: 'gpt-4o', messages })).choices;
    if (message.tool_calls === undefined) return message.content;
    messages.push(message);
    for (const { id, function: call } of message.tool_calls) {
      const args = JSON.parse(call.arguments);
      const content = await traceloop.withTool({ name: call.name }, weather, args);
      messages.push({ role: 'tool', tool_call_id: id, content });
    }
  }
}

await traceloop.withWorkflow({ name: 'chat', conversationId: 'chat-1' }, () =>
  traceloop.withAgent({ name: 'helper' }, answer, 'Is it cold?'),
);
await traceloop.forceFlush();

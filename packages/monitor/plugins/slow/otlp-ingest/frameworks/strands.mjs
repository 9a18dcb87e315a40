// An agent of Strands. OTEL_* variables say where its traces go, and in which conventions.
import { Agent, tool } from '@strands-agents/sdk';
import { OpenAIModel } from '@strands-agents/sdk/models/openai';
import { setupTracer } from '@strands-agents/sdk/telemetry';
import { z } from 'zod';

import { baseURL } from './mock-model.mjs';

const provider = setupTracer({ exporters: { otlp: true } });
const weather = tool({
  name: 'weather',
  description: 'The temperature in a city.',
  inputSchema: z.object({ city: z.string() }),
  callback: ({ city }) => `minus two in ${city}`,
});
const agent = new Agent({
  model: new OpenAIModel({
    api: 'chat',
    modelId: 'gpt-4o',
    apiKey: 'none',
    clientConfig: { baseURL },
  }),
  tools: [weather],
  traceAttributes: { 'session.id': 'chat-1' },
  printer: false,
});

await agent.invoke('Is it cold?');
await provider.shutdown();

// The model and tools that the examples in this folder share. It needs OPENAI_API_KEY.
import { openai } from '@ai-sdk/openai';
import { tool } from 'ai';
import { z } from 'zod';

export const model = openai('gpt-5-mini');
export const tools = {
  refund: tool({
    inputSchema: z.object({ order: z.number(), amount: z.number() }),
    execute: ({ order }) => `Refunded order ${order}`,
  }),
};

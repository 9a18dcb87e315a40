import { isStepCount, tool } from 'ai';
import { z } from 'zod';

import { scriptedModel } from './scripted-model.js';

const refund = tool({
  description: 'Refunds an order, and sends the receipt by email.',
  inputSchema: z.object({ order: z.number(), email: z.string() }),
  execute({ order }) {
    console.log(`Refunded order ${order}`);
    return 'refunded';
  },
});

export const agent = {
  model: scriptedModel, // or 'anthropic/claude-sonnet-4.5', with AI_GATEWAY_API_KEY set
  instructions: 'You are the support agent of a tea shop.',
  tools: { refund },
  stopWhen: isStepCount(5),
};

// Returns the question for each call that needs approval.
export const ask = ({ toolName, input }) =>
  toolName === 'refund' && { prompt: `Refund order ${input.order} to ${input.email}?` };

// The browser sends the chat so far, so accept nothing but text.
export const History = z
  .array(z.object({ role: z.enum(['user', 'assistant']), content: z.string() }))
  .nonempty();

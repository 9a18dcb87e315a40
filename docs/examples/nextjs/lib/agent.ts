// Stands in for your agent. The scripted model offers more than it can do, which is only to cancel
// orders.
import { isStepCount, tool } from 'ai';
import { z } from 'zod';

import { scriptedModel } from './scripted-model';

const owners: Record<number, string> = { 1042: 'kim', 2077: 'ada' };

export const agentFor = (user: string) => ({
  model: scriptedModel, // or 'anthropic/claude-sonnet-4.5', with AI_GATEWAY_API_KEY set
  instructions: 'You are the support agent of a tea shop.',
  stopWhen: isStepCount(5),
  tools: {
    cancelOrder: tool({
      inputSchema: z.object({ order: z.number() }),
      execute: async ({ order }) => (owners[order] === user ? 'Cancelled.' : 'No such order.'),
    }),
  },
});

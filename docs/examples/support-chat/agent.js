import { isStepCount, tool } from 'ai';
import { z } from 'zod';

import { model } from './model.js';
import { requestRefund } from './refunds.js';
import { cancelOrder, listOrders } from './shop.js';

const ROLE = 'You are the support agent of a tea shop.';

/** A customer can talk the model into any call, so the model never says who the customer is. */
export const createAgent = (turn) => ({
  model,
  // A customer could imitate any message, so the shop's news goes into the instructions.
  instructions: turn.author === 'shop' ? `${ROLE} Pass on this news: ${turn.prompt}` : ROLE,
  tools: {
    listOrders: tool({
      description: "Lists the customer's orders.",
      inputSchema: z.object({}),
      execute: () => listOrders(turn.customer).catch(hideError),
    }),
    cancelOrder: tool({
      description: "Cancels an order that's still being packed.",
      inputSchema: z.object({ order: z.int32() }),
      execute: ({ order }) => cancelOrder(turn.customer, order).catch(hideError),
    }),
    requestRefund: tool({
      description: 'Asks a manager to refund a delivered order in full.',
      inputSchema: z.object({ order: z.int32(), reason: z.string().max(200) }),
      execute: (input) => requestRefund(turn, input).catch(hideError),
    }),
  },
  // A turn that reports a denied refund mustn't ask for it again.
  toolChoice: turn.author === 'shop' ? 'none' : 'auto',
  stopWhen: isStepCount(5),
  maxOutputTokens: 2000,
  timeout: 10 * 60_000,
});

/** Returns the question for each call that the customer has to confirm. */
export const ask = ({ toolName, input }) =>
  toolName === 'cancelOrder' && { prompt: `Cancel order ${input.order}?` };

/** The model reads a tool's error, and would repeat it to a customer who asks. */
function hideError(error) {
  console.error(error);
  throw new Error("That didn't work. Please try again later.");
}

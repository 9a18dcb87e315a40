// One `ToolLoopAgent` that serves all users. In TypeScript, write
// `new ToolLoopAgent<ObserveSettings, typeof tools>` and `observe<typeof tools>`.
import { observe } from '@aepkit/ai-sdk';
import { ToolLoopAgent } from 'ai';

import { model, tools } from './agent.mjs';

const agent = new ToolLoopAgent({
  model,
  tools,
  toolApproval: {
    refund: ({ amount }) => (amount > 500 ? 'denied' : 'not-applicable'),
  },
  prepareCall: ({ options, ...settings }) => ({ ...settings, ...options }),
});

/** Answers one message. `messages` come from `pruneUnanswered`, as in route.mjs. */
export async function answer({ emitter, id, messages, request }) {
  const observed = observe({
    emitter,
    name: id,
    ask: ['refund'],
    // These settings replace the agent's own rules, so pass those on.
    toolApproval: agent.settings.toolApproval,
    abortSignal: request.signal,
  });
  const result = await agent.stream({ messages, options: observed, abortSignal: observed.signal });
  result.consumeStream();
  return result;
}

// Tokens and cost appear when the turn ends. The SDK's own tracing still goes to OpenAI, unless you
// set OPENAI_AGENTS_DISABLE_TRACING=1.
import { EmitterError } from '@aepkit/emitter';
import { createLocalEmitter } from '@aepkit/emitter/local';
import { Agent, run, RunContext, tool } from '@openai/agents';
import { z } from 'zod';

function refund({ order }) {
  if (order !== 7) throw new Error(`there is no order ${order}`);
  console.log('Paying back $40');
  return 'refunded';
}

const model = 'gpt-5.4';
const explain = (error) =>
  error instanceof EmitterError && error.code === 'denied' ? error.message : 'The tool failed.';
const refundTool = tool({
  name: 'refund',
  description: 'Refunds an order',
  parameters: z.object({ order: z.number() }),
  execute: (args, { context }) =>
    context.turn.tool('refund', args, refund, { ask: true }).catch(explain),
});
const agent = new Agent({ name: 'Support', model, tools: [refundTool] });

const prompt = 'Refund order 7';
const emitter = createLocalEmitter({ agent: 'support', ceiling: 'redacted' });
const session = await emitter.session();
const turn = session.startRun(prompt);
const context = new RunContext({ turn });
try {
  const { finalOutput } = await run(agent, prompt, { context, signal: turn.signal }).finally(() => {
    for (const usage of context.usage.requestUsageEntries ?? []) {
      turn.usage({ ...usage, model, cacheReadTokens: usage.inputTokensDetails.cached_tokens });
    }
  });
  turn.finish(finalOutput);
  console.log(finalOutput);
} catch (error) {
  const wasStopped = turn.signal.aborted;
  turn.fail(error);
  if (!wasStopped) throw error;
} finally {
  session.end();
  await emitter.close();
}

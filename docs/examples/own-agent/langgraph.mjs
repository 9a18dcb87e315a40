// A LangGraph agent that streams its answer, and asks before a refund.
// LangGraph's packages need Node.js 22 or later.
import { EmitterError } from '@aepkit/emitter';
import { createLocalEmitter } from '@aepkit/emitter/local';
import { tool } from '@langchain/core/tools';
import { MessagesAnnotation, START, StateGraph } from '@langchain/langgraph';
import { ToolNode, toolsCondition } from '@langchain/langgraph/prebuilt';
import { ChatOpenAI } from '@langchain/openai';
import { z } from 'zod';

function refund({ order }) {
  if (order !== 7) throw new Error(`there is no order ${order}`);
  console.log('Paying back $40');
  return 'refunded';
}

const model = 'gpt-5.4';
const explain = (error) =>
  error instanceof EmitterError && error.code === 'denied' ? error.message : 'The tool failed.';
const refundTool = tool(
  (args, { context }) => context.turn.tool('refund', args, refund, { ask: true }).catch(explain),
  { name: 'refund', description: 'Refunds an order', schema: z.object({ order: z.number() }) },
);
const chat = new ChatOpenAI({ model }).bindTools([refundTool]);

async function callModel({ messages }, { context, signal }) {
  let message;
  for await (const chunk of await chat.stream(messages, { signal })) {
    context.turn.text(chunk.text);
    message = message?.concat(chunk) ?? chunk;
  }
  context.turn.text('', { end: true });
  const usage = message.usage_metadata;
  context.turn.usage({
    model,
    inputTokens: usage?.input_tokens,
    outputTokens: usage?.output_tokens,
    cacheReadTokens: usage?.input_token_details?.cache_read,
  });
  return { messages: [message] };
}

const graph = new StateGraph(MessagesAnnotation)
  .addNode('model', callModel)
  .addNode('tools', new ToolNode([refundTool]))
  .addEdge(START, 'model')
  .addConditionalEdges('model', toolsCondition)
  .addEdge('tools', 'model')
  .compile();

const prompt = 'Refund order 7';
const emitter = createLocalEmitter({ agent: 'support', ceiling: 'redacted' });
const session = await emitter.session();
const turn = session.startRun(prompt);
try {
  const config = { context: { turn }, signal: turn.signal };
  const { text } = (await graph.invoke({ messages: [prompt] }, config)).messages.at(-1);
  turn.finish(text);
  console.log(text);
} catch (error) {
  const wasStopped = turn.signal.aborted;
  turn.fail(error);
  if (!wasStopped) throw error;
} finally {
  session.end();
  await emitter.close();
}
